package corpus

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestEveryRuleHasARow(t *testing.T) {
	var limitations, warnings []string
	for _, l := range checker.Limitations() {
		limitations = append(limitations, l.Name)
	}
	for _, w := range scenarios.Warnings() {
		warnings = append(warnings, string(w))
	}
	// No twin avoids these, which are the server's doing. The tests of built-in locks in package runner have their cases.
	defects := slices.DeleteFunc(cause.Names(), func(name string) bool {
		return cause.AnyOf(cause.Family("errors/lost"), cause.StuckLostServer).Includes(name)
	})
	for _, table := range []struct {
		kind  string
		names []string
		of    func(row) string
	}{
		{"defect", defects, func(r row) string { return r.defect }},
		{"limitation", limitations, func(r row) string { return r.limitation }},
		{"allowance", historyConstants(t, "Allow"), func(r row) string { return r.allowance }},
		{"probe", historyConstants(t, "Probe"), func(r row) string { return r.probe }},
		{"warning", warnings, func(r row) string { return string(r.warning) }},
	} {
		for _, name := range table.names {
			if !slices.ContainsFunc(allRows(), func(r row) bool { return table.of(r) == name }) {
				t.Errorf("the %s %s has no row", table.kind, name)
			}
		}
	}
}

// historyConstants returns the values of package history's constants such as AllowTimeout. The checker's tables of
// allowances and probes are not exported.
func historyConstants(t *testing.T, prefix string) (values []string) {
	t.Helper()
	files, _ := filepath.Glob("../../../../checker/history/*.go")
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			spec, is := node.(*ast.ValueSpec)
			if !is || len(spec.Values) != 1 {
				continue
			}
			rest, prefixed := strings.CutPrefix(spec.Names[0].Name, prefix)
			if literal, is := spec.Values[0].(*ast.BasicLit); is && prefixed && token.IsExported(rest) {
				value, _ := strconv.Unquote(literal.Value)
				values = append(values, value)
			}
		}
	}
	if len(values) == 0 {
		t.Fatalf("package history has no constants that begin with %s", prefix)
	}
	return values
}

func TestRowsAndFilesMatch(t *testing.T) {
	tests, pinned, unpinned := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, r := range allRows() {
		if tests[r.name()] {
			t.Errorf("two rows are named %s: give one a label", r.name())
		}
		tests[r.name()], pinned[r.file()] = true, r.scenario == ""
		for _, bug := range r.design.bugs {
			unpinned[r.lockName(bug)] = true
		}
		if r.bug != "" && r.defect == "" && r.warning == "" && r.limitation == "" && r.missed == "" {
			t.Errorf("%s expects nothing of its bug: state a defect or a warning, or why it is missed", r.name())
		}
	}
	for _, r := range allRows() {
		delete(unpinned, r.lockName(r.bug))
	}
	for _, name := range slices.Sorted(maps.Keys(unpinned)) {
		t.Errorf("the bug %s has no row", name)
	}
	files, _ := filepath.Glob("testdata/*/*.txt")
	for _, file := range files {
		if !pinned[file] {
			t.Errorf("%s is the case of no row", file)
		}
	}
}
