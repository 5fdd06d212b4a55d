package corpus

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

var closureSuffix = regexp.MustCompile(`\.(func)?\d+$`)

// functionOf names the function of a source line without its package, such as "lock.take" or "newLock.func2".
func functionOf(f evidence.Frame) (string, error) {
	if path.Ext(f.File) != ".go" {
		return f.Function, nil
	}
	_, name, _ := strings.Cut(path.Base(f.Function), ".")
	if name = strings.NewReplacer("(*", "", ")", "").Replace(name); !closureSuffix.MatchString(name) {
		return name, nil
	}
	// The compiler's name for a closure depends on what was inlined.
	innermost, err := closureAt(f.File, nil, f.Line)
	if strings.HasPrefix(innermost, name+".") { // the line also begins a closure of its own
		return name, nil
	}
	return innermost, err
}

// closureAt names the innermost function literal at a line as the compiler does without inlining. source is as for
// parser.ParseFile.
func closureAt(file string, source any, line int) (string, error) {
	positions := token.NewFileSet()
	parsed, err := parser.ParseFile(positions, file, source, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	covers := func(n ast.Node) bool {
		return positions.Position(n.Pos()).Line <= line && line <= positions.Position(n.End()).Line
	}
	for node := range ast.Preorder(parsed) {
		if f, is := node.(*ast.FuncDecl); is && covers(f) && f.Recv != nil {
			receiver := strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
			return receiver + "." + f.Name.Name + closurePath(f, ".func", covers), nil
		} else if is && covers(f) {
			return f.Name.Name + closurePath(f, ".func", covers), nil
		} else if v, is := node.(*ast.ValueSpec); is && covers(v) {
			return v.Names[0].Name + closurePath(v, ".func", covers), nil
		}
	}
	return "", fmt.Errorf("%s:%d is in no function", file, line)
}

// closurePath numbers the nested function literals of a node that cover a line.
func closurePath(outer ast.Node, prefix string, covers func(ast.Node) bool) (suffix string) {
	number := 0
	ast.Inspect(outer, func(n ast.Node) bool {
		literal, is := n.(*ast.FuncLit)
		if !is {
			return true
		}
		if number++; suffix == "" && covers(literal) {
			suffix = fmt.Sprint(prefix, number, closurePath(literal.Body, ".", covers))
		}
		return false
	})
	return suffix
}

func TestClosureNames(t *testing.T) {
	const source = `package p
func (l *lock) take() {
	f := func() {}
	g := func() {
		go func() {
			send()
		}()
	}
}
var design = func() { send() }`
	for line, want := range map[int]string{3: "lock.take.func1", 6: "lock.take.func2.1", 10: "design.func1"} {
		if got, err := closureAt("p.go", source, line); got != want {
			t.Errorf("line %d is in %q (%v), want %q", line, got, err, want)
		}
	}
}
