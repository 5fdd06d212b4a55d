package impl_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// TestLocksImportNoSimulator lists what a program compiles that uses the built-in locks.
func TestLocksImportNoSimulator(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "./redislock", "./zklock").Output()
	if err != nil {
		t.Fatal(err)
	}
	allowed := regexp.MustCompile(`^(impl(/.*)?|internal/base/(near|quantity|zkreplies))$`)
	own := 0
	for name := range strings.FieldsSeq(string(out)) {
		if inside, is := strings.CutPrefix(name, "github.com/picklock-dev/picklock"); is {
			if own++; !allowed.MatchString(strings.TrimPrefix(inside, "/")) {
				t.Errorf("the locks import %s", name)
			}
		} else if name == "testing" || strings.Contains(name, "miniredis") {
			t.Errorf("the locks import %s", name)
		}
	}
	if own < 3 {
		t.Errorf("only %d packages of this module are listed", own)
	}
}

// TestProductionPage checks that the page's code is what the tests of the locks run against servers.
func TestProductionPage(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	tested := read("redislock/production_test.go") + read("zklock/production_test.go")
	pages := read("../docs/guides/production.md") + read("../docs/reference/lockers.md")
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(pages, -1)
	if len(blocks) == 0 {
		t.Fatal("the page has no code")
	}
	for _, block := range blocks {
		if !strings.Contains(tested, block[1]) {
			t.Errorf("no test has this code of the page:\n%s", block[1])
		}
	}
}
