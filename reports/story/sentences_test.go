package story

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
)

func TestEveryFactHasASentence(t *testing.T) {
	files, _ := filepath.Glob("../../checker/explain/cause/*.go")
	declared := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(` Fact = "(.+?)"`).FindAllStringSubmatch(string(source), -1) {
			declared++
			if fact := cause.Fact(m[1]); sentences[fact].say == nil && fact != cause.Aborted {
				t.Errorf("the fact %s of %s has no row in sentences.go", fact, file)
			}
		}
	}
	if declared <= len(sentences) {
		t.Errorf("only %d facts are declared", declared)
	}
}
