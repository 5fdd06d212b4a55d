package repairs

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the excerpts that picklock explain shows")

const excerptsFile = "../../../../checker/explain/repair/excerpts.txt"

// declarationsOf has the text of each function, variable and constant of a model lock, with its comment.
func declarationsOf(t *testing.T, lock string) map[string]string {
	source := sourceOf(t, lock, "lock.go")
	file, err := parser.ParseFile(token.NewFileSet(), "lock.go", source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	add := func(name string, doc *ast.CommentGroup, d ast.Decl) {
		from := d.Pos()
		if doc != nil {
			from = doc.Pos()
		}
		texts[name] = source[from-file.FileStart : d.End()-file.FileStart]
	}
	for _, declaration := range file.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			add(d.Name.Name, d.Doc, d)
		case *ast.GenDecl:
			if value, isValue := d.Specs[0].(*ast.ValueSpec); isValue {
				add(value.Names[0].Name, d.Doc, d)
			}
		}
	}
	return texts
}

func (e excerpt) code(t *testing.T) string {
	texts := declarationsOf(t, e.lock)
	var parts []string
	for _, name := range e.declarations {
		if texts[name] == "" {
			t.Fatalf("the %s lock does not declare %s", e.lock, name)
		}
		parts = append(parts, texts[name])
	}
	return strings.Join(parts, "\n\n")
}

func TestExcerptsAreThoseOfTheModelLocks(t *testing.T) {
	want := "Generated from examples/textbook by: go -C internal/tests/programs test ./repairs -run Excerpts -rewrite\n"
	for _, e := range excerpts {
		want += "\n-- " + e.name + " --\n" + e.code(t) + "\n"
	}
	if *rewrite {
		write(t, excerptsFile, want)
	}
	if read(t, excerptsFile) != want {
		t.Errorf("%s differs from the locks; if that is meant, run with -rewrite", excerptsFile)
	}
}

func TestEachVariantChangesItsExcerpt(t *testing.T) {
	for _, e := range excerpts {
		if len(e.variants) == 0 {
			t.Errorf("%s has no broken variant", e.name)
		}
		for _, v := range e.variants {
			if !strings.Contains(e.code(t), v.changes[0]) {
				t.Errorf("%s changes %q, which is not in the excerpt %s", v.name, v.changes[0], e.name)
			}
		}
	}
}
