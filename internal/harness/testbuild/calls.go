package testbuild

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Module is the package that tests import to describe a lock.
const Module = "github.com/picklock-dev/picklock"

// lockTest is the function that describes a lock, as testCalls has it.
const lockTest = "picklock.Test"

// testFunctions all count as lockTest.
var testFunctions = []string{"Test", "TestJob", "TestLeader"}

// TestsOfLocks lists the tests of the package that call picklock.Test, by themselves or through other functions of
// the test files.
func (b Build) TestsOfLocks() ([]string, error) {
	files, err := b.testFiles()
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("it has no tests; %s", howToDescribe)
	}
	mentions := map[string][]string{}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		testCalls(file, mentions)
	}
	leads := []string{lockTest}
	for i := 0; i < len(leads); i++ {
		for function, names := range mentions { // order-free: what is found is sorted below
			if slices.Contains(names, leads[i]) && !slices.Contains(leads, function) {
				leads = append(leads, function)
			}
		}
	}
	tests := slices.DeleteFunc(leads, func(name string) bool { return !strings.HasPrefix(name, "Test") })
	if len(tests) == 0 {
		return nil, fmt.Errorf("no test calls picklock.Test; %s", howToDescribe)
	}
	slices.Sort(tests)
	return tests, nil
}

// testFiles lists the files that have the text of the package's tests, given the user's overlay.
func (b Build) testFiles() (files []string, err error) {
	entries, err := os.ReadDir(b.Folder)
	sources := map[string]string{}
	for _, entry := range entries {
		path := filepath.Join(b.Folder, entry.Name())
		sources[path] = path
	}
	maps.Copy(sources, b.Overlay)
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		if filepath.Dir(path) == filepath.Clean(b.Folder) && strings.HasSuffix(path, "_test.go") && sources[path] != "" {
			files = append(files, sources[path])
		}
	}
	return files, err
}

const howToDescribe = "write one: func TestMyLock(t *testing.T) { picklock.Test(t, picklock.Lock{New: ...}) }"

// testCalls adds to mentions which names each function of a file mentions.
func testCalls(file *ast.File, mentions map[string][]string) {
	imported := ""
	for _, spec := range file.Imports {
		if path, _ := strconv.Unquote(spec.Path.Value); path == Module {
			if imported = "picklock"; spec.Name != nil {
				imported = spec.Name.Name
			}
		}
	}
	for _, declaration := range file.Decls {
		function, is := declaration.(*ast.FuncDecl)
		if !is {
			continue
		}
		names := mentions[function.Name.Name]
		ast.Inspect(function, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if of, is := n.X.(*ast.Ident); is && of.Name == imported && slices.Contains(testFunctions, n.Sel.Name) {
					names = append(names, lockTest)
				}
			case *ast.Ident:
				if imported == "." && slices.Contains(testFunctions, n.Name) {
					names = append(names, lockTest)
				}
				if n != function.Name {
					names = append(names, n.Name)
				}
			}
			return true
		})
		mentions[function.Name.Name] = names
	}
}
