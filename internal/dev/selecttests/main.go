// Command selecttests finds the tests that can do something new in another environment, so that the scripts of .ci do
// not repeat the others. It prints each directory that has such tests, with a pattern for go test -run.
//
//	selecttests change DIRECTORY...     what the quick tier may leave out, wholly or in part, with only Go installed
//	selecttests release DIRECTORY...    what the release tier adds to
//	selecttests servers DIRECTORY...    what starts a real server
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"log"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// marks has the names that a test of each kind mentions, directly or through a helper in the test files of its package.
// A name with a dot is that of another package, and one that ends with the dot stands for the whole package.
var marks = map[string][]string{
	"change": {
		"long.ForChange", "long.IsQuick", "long.Missing", "long.Program", "long.Required", "realserver.", "released.",
		"Skip", "Skipf", "SkipNow", "exec.LookPath",
	},
	"release": {"long.ForRelease", "long.IsRelease", "long.RunsReleaseTests"},
	"servers": {"realserver."},
}

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 || marks[os.Args[1]] == nil {
		log.Fatal("usage: selecttests change|release|servers DIRECTORY...")
	}
	kind, found := os.Args[1], false
	for _, dir := range os.Args[2:] {
		tests, err := pattern(os.DirFS(dir), marks[kind])
		if err != nil {
			log.Fatalf("%s: %v", dir, err)
		}
		if tests != "" {
			fmt.Println(dir, tests)
			found = true
		}
	}
	if !found {
		log.Fatalf("no test of the kind %q is in %s", kind, strings.Join(os.Args[2:], " "))
	}
}

// pattern is empty if no test has a mark. It takes methods and fields by their names, so it can match a test too many.
func pattern(dir fs.FS, marks []string) (string, error) {
	users, err := readUsers(dir)
	if err != nil {
		return "", err
	}
	reached := slices.Clone(marks)
	for i := 0; i < len(reached); i++ {
		for _, user := range users[reached[i]] {
			if !slices.Contains(reached, user) {
				reached = append(reached, user)
			}
		}
	}
	if slices.Contains(reached, "TestMain") || slices.Contains(reached, "init") {
		return ".", nil
	}
	tests := slices.DeleteFunc(reached, func(name string) bool { return !testName.MatchString(name) })
	if len(tests) == 0 {
		return "", nil
	}
	return "^(" + strings.Join(tests, "|") + ")$", nil
}

// readUsers maps each name to the top-level functions and variables of the test files that mention it.
func readUsers(dir fs.FS) (map[string][]string, error) {
	users := map[string][]string{}
	paths, _ := fs.Glob(dir, "*_test.go")
	for _, path := range paths {
		text, err := fs.ReadFile(dir, path)
		if err != nil {
			return nil, err
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, path, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		packages, locals := importedPackages(file), localNames(positions, file)
		ast.Inspect(file, func(declaration ast.Node) bool {
			names := declaredNames(declaration)
			if names == nil {
				return true
			}
			for _, used := range mentionedNames(declaration, packages, locals) {
				users[used] = append(users[used], names...)
			}
			return false
		})
	}
	return users, nil
}

// importedPackages maps the name by which a file knows a package to the last element of its path.
func importedPackages(file *ast.File) map[string]string {
	packages := map[string]string{}
	for _, spec := range file.Imports {
		name := path.Base(strings.Trim(spec.Path.Value, "\"`"))
		if spec.Name != nil {
			packages[spec.Name.Name] = name
		} else {
			packages[name] = name
		}
	}
	return packages
}

// localNames finds the identifiers that stand for a local variable or a parameter. The errors of checking a file alone
// do not matter: an identifier that is not resolved counts as not local.
func localNames(positions *token.FileSet, file *ast.File) map[*ast.Ident]bool {
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	checker := types.Config{Error: func(error) {}}
	_, _ = checker.Check("", positions, []*ast.File{file}, info)
	locals := map[*ast.Ident]bool{}
	for node := range ast.Preorder(file) {
		if name, isName := node.(*ast.Ident); isName {
			variable, isVariable := info.ObjectOf(name).(*types.Var)
			locals[name] = isVariable && variable.Kind() != types.PackageVar && !variable.IsField()
		}
	}
	return locals
}

func mentionedNames(declaration ast.Node, packages map[string]string, locals map[*ast.Ident]bool) (names []string) {
	for node := range ast.Preorder(declaration) {
		switch node := node.(type) {
		case *ast.Ident:
			if !locals[node] {
				names = append(names, node.Name)
			}
		case *ast.SelectorExpr:
			if owner, isName := node.X.(*ast.Ident); isName && packages[owner.Name] != "" {
				names = append(names, packages[owner.Name]+".", packages[owner.Name]+"."+node.Sel.Name)
			}
		}
	}
	return names
}

func declaredNames(node ast.Node) (names []string) {
	switch node := node.(type) {
	case *ast.FuncDecl:
		names = append(names, node.Name.Name)
	case *ast.ValueSpec:
		for _, name := range node.Names {
			names = append(names, name.Name)
		}
	}
	return names
}
