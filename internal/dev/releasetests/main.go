// Command releasetests prints a pattern for go test -run. It matches those tests of a directory to which the release
// tier adds something, so that .ci/full does not repeat the others after .ci/run.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"os"
	"regexp"
	"slices"
	"strings"
)

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: releasetests DIRECTORY")
	}
	tests, err := pattern(os.DirFS(os.Args[1]))
	if err != nil {
		log.Fatalf("%s: %v", os.Args[1], err)
	}
	fmt.Println(tests)
}

// pattern follows names and ignores their scopes, so it can match a test too many.
func pattern(dir fs.FS) (string, error) {
	users, err := readUsers(dir)
	if err != nil {
		return "", err
	}
	reached := []string{"ForRelease", "IsRelease", "RunsReleaseTests"}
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
		return "", errors.New("no test depends on the release tier")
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
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		ast.Inspect(file, func(declaration ast.Node) bool {
			names := declaredNames(declaration)
			if names == nil {
				return true
			}
			for node := range ast.Preorder(declaration) {
				if used, isName := node.(*ast.Ident); isName {
					users[used.Name] = append(users[used.Name], names...)
				}
			}
			return false
		})
	}
	return users, nil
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
