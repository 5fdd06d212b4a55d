package mistakes

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../../../.."

// original stands for the program without a mistake.
var original = mistake{name: "Original", want: passes("it is correct")}

func (p *program) isGo() bool { return strings.Contains(p.files[0], ".go") }

// sources has the files of a program with a mistake.
func (p *program) sources(t *testing.T, m *mistake) (texts []string) {
	t.Helper()
	for _, file := range p.files {
		texts = append(texts, read(t, file))
	}
	if n := strings.Count(texts[0], m.text); m.text != "" && n != 1 {
		t.Fatalf("%s%s: %s has %q %d times, want once", p.name, m.name, p.files[0], m.text, n)
	}
	texts[0] = strings.Replace(texts[0], m.text, m.with, 1)
	return texts
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// writeGoModule puts all Go programs into one package, since a build for each would cost more than its runs.
func writeGoModule(t *testing.T, directory string) {
	t.Helper()
	const picklock = "github.com/picklock-dev/picklock"
	path, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	module := strings.Replace(read(t, "go.mod"), picklock, "example.com/mistakes", 1)
	write(t, directory+"/go.mod", module+"\nrequire "+picklock+" v0.0.0\nreplace "+picklock+" => "+path+"\n")
	write(t, directory+"/go.sum", read(t, "go.sum"))
	for _, p := range programs {
		if !p.isGo() {
			continue
		}
		for _, m := range append(slices.Clip(p.mistakes), original) {
			name := p.name + m.name
			for i, text := range renamed(t, p.sources(t, &m), name) {
				write(t, filepath.Join(directory, name+strings.TrimSuffix(filepath.Base(p.files[i]), ".txt")), text)
			}
		}
	}
}

// renamed appends a suffix to the names that some files declare. Their test gets the name Test and the suffix.
func renamed(t *testing.T, texts []string, suffix string) []string {
	t.Helper()
	var names []string
	for _, text := range texts {
		names = append(names, declaredNames(t, text)...)
	}
	// A name after a dot, before a colon or in quotes is a field, a method or a key.
	uses := regexp.MustCompile(`([^."\w])(` + strings.Join(names, "|") + `)([^:\w])`)
	test, clause := regexp.MustCompile(`func Test\w+`), regexp.MustCompile(`(?m)^package \w+`)
	for i, text := range texts {
		text = uses.ReplaceAllString(text, "${1}${2}"+suffix+"${3}")
		texts[i] = clause.ReplaceAllString(test.ReplaceAllString(text, "func Test"+suffix), "package mistakes")
	}
	return texts
}

func declaredNames(t *testing.T, text string) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil {
				names = append(names, n.Name.Name)
			}
			return false
		case *ast.TypeSpec:
			names = append(names, n.Name.Name)
		case *ast.ValueSpec:
			names = append(names, n.Names[0].Name)
		}
		return true
	})
	return names
}

func TestEachMistakeFitsItsProgram(t *testing.T) {
	for _, p := range programs {
		for _, m := range p.mistakes {
			if got := p.sources(t, &m)[0]; got == read(t, p.files[0]) {
				t.Errorf("%s%s changes nothing in %s", p.name, m.name, p.files[0])
			}
		}
	}
}
