// Command lint finds what can make two runs of one seed differ and no stock linter looks for: the order of a map, the
// rounding of floats, a select that tosses a coin, a goroutine that outlives its machine.
//
//	go vet -vettool="$(go -C internal/dev/lint tool -n lint)" ./...
//
// An exception is a comment with its reason, on the line or on the line above. Above the package clause it holds for
// the whole file.
//
//	// order-free: only the sum is used
//
// The module of this command also pins golangci-lint, so that nobody who imports picklock inherits either.
package main

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/unitchecker"
	"golang.org/x/tools/go/ast/inspector"
)

func main() { unitchecker.Main(analyzers()...) }

// rule is an analyzer that looks at each node by itself.
type rule struct {
	name, doc string
	folders   string // where it looks: a pattern of folders of the module
	mark      string // what the comment of an exception begins with
	// check returns what is wrong with the node at the cursor, nothing if it is fine.
	check func(*analysis.Pass, inspector.Cursor) string
}

// predating matches the packages that were written outside the rules' folders, and have moved into them.
var predating = regexp.MustCompile(`/picklock/(checker/(explain|foreign)|scenarios/(envelope|realload))(/|$)`)

func analyzers() []*analysis.Analyzer {
	var all []*analysis.Analyzer
	for _, r := range rules {
		all = append(all, &analysis.Analyzer{Name: r.name, Doc: r.doc, Run: r.run})
	}
	return all
}

// run reports what check finds, but for tests and exceptions.
func (r rule) run(pass *analysis.Pass) (any, error) {
	if !regexp.MustCompile(`^github.com/picklock-dev/picklock/(` + r.folders + `)(/|$)`).MatchString(pass.Pkg.Path()) {
		return nil, nil
	}
	if predating.MatchString(pass.Pkg.Path()) {
		return nil, nil
	}
	exception := regexp.MustCompile(`// ?` + r.mark + ` *\S`)
	for _, file := range pass.Files {
		name := pass.Fset.Position(file.FileStart).Filename
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		content, err := pass.ReadFile(name)
		if err != nil {
			return nil, err
		}
		lines := strings.Split("\n"+string(content), "\n") // the first one is lines[1]
		if slices.ContainsFunc(lines[:pass.Fset.Position(file.Package).Line], exception.MatchString) {
			continue
		}
		for c := range inspector.New([]*ast.File{file}).Root().Preorder() {
			wrong := r.check(pass, c)
			if wrong == "" {
				continue
			}
			line := pass.Fset.Position(c.Node().Pos()).Line
			above := strings.HasPrefix(strings.TrimSpace(lines[line-1]), "//") && exception.MatchString(lines[line-1])
			if !above && !exception.MatchString(lines[line]) {
				pass.Reportf(c.Node().Pos(), "%s, or say why not: // %s why", wrong, r.mark)
			}
		}
	}
	return nil, nil
}
