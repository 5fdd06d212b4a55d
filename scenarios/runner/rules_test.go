package runner

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestOnlyTheRulesReadThePurpose(t *testing.T) {
	key := regexp.MustCompile(`\.(AsDeployed|Unexcused|Production|Grants|HasTableResults)\b`)
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	var readers []string
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		code := regexp.MustCompile(`//.*`).ReplaceAll(text, nil)
		if !strings.HasSuffix(name, "_test.go") && key.Match(code) {
			readers = append(readers, name)
		}
	}
	if len(readers) != 1 || readers[0] != "rules.go" {
		t.Errorf("%v read a stored key; add a field to rules instead", readers)
	}
}
