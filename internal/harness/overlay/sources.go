package overlay

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Sources is the instrumentation of the lock's packages. Each simulated process gets its own copy of their mutable
// package-level variables, and their calls of sync/atomic functions become preemption points. Line numbers are kept.
type Sources struct {
	Files    map[string][]byte // the rewritten files, by path
	Isolated []string          // variables that each process has a copy of, as "tries (lock.go:12)"
	Shared   []string          // variables that should have copies and do not
	// Uncopyable are shared too, and lockcode.PerProcessDirective would not change that.
	Uncopyable []string

	// Exports are the exported ones of Isolated. Imports has those of the other packages by import path, for Add.
	Exports Exports
	Imports map[string]Exports
	// ImportPath is that of the package, and Replaced is the user's overlay. Both are for Add.
	ImportPath string
	Replaced   map[string]string

	stamps map[string]string // of Files
}

// hooks is the name under which a rewritten file imports package sync, which has the hooks.
const hooks = "_picklock"

type sourceFile struct {
	*ast.File
	path  string
	text  []byte
	edits []edit
	tail  string // declarations to append
}

// Add instruments the files of one package. language is the version in the go line of its module, such as "1.17".
func (s *Sources) Add(paths []string, language string) error {
	fset := token.NewFileSet()
	var files []*sourceFile
	for _, path := range paths {
		text, err := os.ReadFile(cmp.Or(s.Replaced[path], path))
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(fset, path, text, parser.ParseComments)
		if err != nil {
			return err
		}
		files = append(files, &sourceFile{File: parsed, path: path, text: text})
	}
	resolveImports(files)
	scope := analyze(files)
	isolated := s.sort(scope.variables, fset)
	maps.DeleteFunc(scope.uses, func(_ *ast.Ident, v *variable) bool { return !slices.Contains(isolated, v) })
	if s.Files == nil {
		s.Files = map[string][]byte{}
	}
	served := scope.servedOperations(files)
	for _, file := range files {
		file.hookUses(scope, served)
		file.declareNotices(scope, served)
		file.hookImported(s.Imports)
		for _, v := range isolated {
			file.hookInitializer(v, isolated)
		}
		if len(file.edits) > 0 || file.tail != "" {
			imports := edit{file.Name.End(), file.Name.End(), "; import " + hooks + ` "sync"`}
			edits := append(file.allowGenerics(language), append(file.edits, imports)...)
			text := append(apply(file.FileStart, file.text, edits), file.tail...)
			s.Files[file.path] = append(text, s.stamp(file.path, text)...)
		}
	}
	return nil
}

// sort lists each variable by what becomes of it, and returns those that are isolated.
func (s *Sources) sort(variables []*variable, fset *token.FileSet) (isolated []*variable) {
	for _, v := range variables {
		v.label = fmt.Sprintf("%s (%s:%d)", v.name, filepath.Base(v.file.path), fset.Position(v.spec.Pos()).Line)
		switch {
		case !v.perProcess():
		case v.isolable():
			isolated, s.Isolated = append(isolated, v), append(s.Isolated, v.label)
			s.Exports.add(v)
		case v.canBeSetAgain():
			s.Shared = append(s.Shared, v.label)
		default:
			s.Uncopyable = append(s.Uncopyable, v.label+" (its init has other effects)")
		}
	}
	return isolated
}

// declareNotices adds the code that tells the simulator about the variables of this file.
func (f *sourceFile) declareNotices(s *scope, served map[*ast.Ident]string) {
	isServed := map[*variable]bool{}
	for use := range served { // order-free: it fills a set
		isServed[s.uses[use]] = true
	}
	for _, v := range s.variables {
		if v.file == f && isServed[v] {
			f.declareServed(v)
		}
		if v.file == f && v.declaredOwn {
			const notice = "struct{ Commented interface{} }" // lockcode.CommentedVariable
			f.tail += fmt.Sprintf("\nfunc init() { %s.MachineVariable(&%s{&%s}) }\n", hooks, notice, v.name)
		}
	}
}

// allowGenerics raises the language of a file that is too old for the hooks. Up to Go 1.21 no version has changed the
// meaning of a program. The file is part of the build, so its own constraint is no longer needed.
func (f *sourceFile) allowGenerics(language string) []edit {
	const raised = "//go:build go1.21"
	if f.GoVersion != "" || version.Compare("go"+language, "go1.18") >= 0 { // a file's own version is at least 1.21
		return nil
	}
	for _, group := range f.Comments {
		for _, c := range group.List {
			if c.Pos() < f.Package && constraint.IsGoBuild(c.Text) {
				return []edit{{c.Pos(), c.End(), raised}}
			}
		}
	}
	mark := len(f.text) - len(bytes.TrimPrefix(f.text, []byte("\ufeff")))
	return []edit{{f.FileStart, f.FileStart + token.Pos(mark), raised + "\n\n//line :1:1\n"}}
}

func local(name string) string { return "(*" + hooks + ".MachineVariable(&" + name + "))" }

var atomicFunction = regexp.MustCompile(`^atomic\.(Load|Store|Add|Swap|CompareAndSwap|And|Or)(Int|Uint|Pointer)`)

func (f *sourceFile) hookUses(s *scope, served map[*ast.Ident]string) {
	for n := range ast.Preorder(f.File) {
		switch n := n.(type) {
		case *ast.Ident:
			if operation := served[n]; operation != "" {
				f.hookServed(n, operation)
			} else if s.uses[n] != nil {
				f.hook(n)
			}
		case *ast.CallExpr:
			if atomicFunction.MatchString(callee(n)) && len(n.Args) > 0 {
				from, to := n.Args[0].Pos(), n.Args[0].End()
				f.edits = append(f.edits, edit{from, from, hooks + ".MachinePreempt("}, edit{to, to, ")"})
			}
		}
	}
}

// hookInitializer has each process compute a unique variable again, if this file has the code for that.
func (f *sourceFile) hookInitializer(v *variable, isolated []*variable) {
	var body string
	switch {
	case v.setBy != nil && slices.Contains(f.Decls, ast.Decl(v.setBy)):
		body = f.rewritten(v.setBy.Body.Pos(), v.setBy.Body.End())
	case v.setBy == nil && v.unique && v.file == f:
		targets := slices.Repeat([]string{"_"}, len(v.spec.Names))
		for i, name := range v.spec.Names {
			if slices.ContainsFunc(isolated, func(other *variable) bool { return other.name == name.Name }) {
				targets[i] = local(name.Name)
			}
		}
		body = "{ " + strings.Join(targets, ", ") + " = " + f.rewritten(v.spec.Values[0].Pos(), v.spec.End()) + " }"
	default:
		return
	}
	f.tail += fmt.Sprintf("\nfunc init() { %s.MachineInitializer(&%s, func() %s) }\n", hooks, v.name, body)
}

// rewritten is a part of the file with its edits.
func (f *sourceFile) rewritten(from, to token.Pos) string {
	inside := slices.DeleteFunc(slices.Clone(f.edits), func(e edit) bool { return e.from < from || e.to > to })
	return string(apply(from, slices.Clone(f.text[from-f.FileStart:to-f.FileStart]), inside))
}
