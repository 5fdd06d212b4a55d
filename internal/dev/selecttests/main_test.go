package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPattern(t *testing.T) {
	const (
		header  = `package p; import ("dev/long"; real "dev/realserver"); `
		helpers = `package p; import tier "dev/long"
			var deep = tier.IsRelease; func (r row) seeds() { deep() }; func TestQuick() {}`
	)
	for _, test := range []struct{ kind, source, want string }{
		{"release", "func TestA() { run(long.ForRelease) }; func TestB() { long.ForChange(t) }", "^(TestA)$"},
		{"change", "func TestA() { run(long.ForRelease) }; func TestB() { long.ForChange(t) }", "^(TestB)$"},
		{"release", "func TestA() { r.seeds() }; func FuzzB() { TestA() }", "^(TestA|FuzzB)$"},
		{"release", "func TestMain() { deep() }", "."},
		{"release", "func TestA() {}", ""},
		{"release", "func TestA() { deep := 1; _ = deep }; func TestB() { deep := deep(); _ = deep }", "^(TestB)$"},
		{"change", `func TestA() { long.Program(t, "node") }; func TestB() { _ = scenario.Program }`, "^(TestA)$"},
		{"change", "func TestA() { need() }; func need() { t.Skip() }", "^(TestA)$"},
		{"servers", "func TestA() { real.NewNetwork(t) }; func TestB() { long.ForChange(t) }", "^(TestA)$"},
	} {
		got, err := pattern(fstest.MapFS{
			"a_test.go": {Data: []byte(header + test.source)}, "b_test.go": {Data: []byte(helpers)},
		}, marks[test.kind])
		if got != test.want || err != nil {
			t.Errorf("%s of %s: got %q, %v; want %q", test.kind, test.source, got, err, test.want)
		}
	}
}

func TestSyntaxError(t *testing.T) {
	if got, err := pattern(fstest.MapFS{"a_test.go": {Data: []byte("package p; func {")}}, marks["change"]); err == nil {
		t.Errorf("got %q and no error", got)
	}
}

// Names are not followed into other packages, so a test that only such a helper skips would run in no stage.
func TestEachPackageThatSkipsIsMarked(t *testing.T) {
	const module = "github.com/picklock-dev/picklock"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f",
		`{{range .Deps}}{{if eq . "`+module+`/internal/dev/long"}}{{$.Name}}. {{end}}{{end}}`, module+"/...").Output()
	helpers := strings.Fields(string(out))
	if err != nil || len(helpers) == 0 {
		t.Fatalf("go list finds no package that uses package long: %v", err)
	}
	for _, helper := range helpers {
		if !slices.Contains(marks["change"], helper) {
			t.Errorf("add %q to the marks of the change tier: that package uses package long", helper)
		}
	}
}
