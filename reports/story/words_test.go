package story

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestEveryKindHasWords reads the kinds of violations from where they are declared: a new one needs a headline.
func TestEveryKindHasWords(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", "..", "checker", "findings", "kinds.go"), nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	kinds := 0
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || !strings.HasPrefix(spec.Names[0].Name, "Kind") || len(spec.Values) != 1 {
			return true
		}
		kind, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
		if err != nil {
			t.Fatal(err)
		}
		kinds++
		if labels[kind] == "" {
			t.Errorf("there is no label for %s: add it to labels", spec.Names[0].Name)
		}
		return true
	})
	if kinds < 17 {
		t.Errorf("found only %d kinds of violations: they are declared elsewhere now", kinds)
	}
}
