package overlay

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strconv"
)

var (
	majorVersion = regexp.MustCompile(`[./]v\d+$`)
	goAffix      = regexp.MustCompile(`^go[.-]|[.-]go$|\W`)
)

// packageName is the name that an import path implies, such as "rand" for math/rand/v2 and "uuid" for satori/go.uuid.
func packageName(importPath string) string {
	return goAffix.ReplaceAllString(path.Base(majorVersion.ReplaceAllString(importPath, "")), "")
}

// resolveImports lets the rules recognize a package whatever a file calls it. After
//
//	import stdatomic "sync/atomic"
//	import . "os"
//
// the canonicalName of stdatomic is "atomic", and that of Getpid is "os.Getpid".
func resolveImports(files []*sourceFile) {
	isDeclared := func(name string) bool {
		return slices.ContainsFunc(files, func(f *sourceFile) bool { return f.Scope.Lookup(name) != nil })
	}
	for _, file := range files {
		for _, spec := range file.Imports {
			if spec.Name == nil {
				continue
			}
			importPath, _ := strconv.Unquote(spec.Path.Value)
			name := packageName(importPath)
			for _, use := range file.Unresolved {
				switch {
				case use.Name == spec.Name.Name:
					use.Obj = ast.NewObj(ast.Pkg, name)
				case spec.Name.Name != "." || !use.IsExported() || isDeclared(use.Name):
				case atomicFunction.MatchString(name + "." + use.Name), use.Obj == nil && hasRule(name+"."+use.Name):
					use.Obj = ast.NewObj(ast.Pkg, name+"."+use.Name)
				}
			}
		}
	}
}

// hasRule reports whether a qualified name matters to the analysis of variables. Without types, only that can tell
// which of several dot imports a name is from.
func hasRule(name string) bool {
	return uniqueSource.MatchString(name) || stateConstructor.MatchString(name) || name == mutexType
}

func isImported(name *ast.Ident) bool { return name.Obj != nil && name.Obj.Kind == ast.Pkg }

// canonicalName is an identifier as a file without renamed imports would spell it.
func canonicalName(name *ast.Ident) string {
	if isImported(name) {
		return name.Obj.Name
	}
	return name.Name
}
