package overlay

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
)

// Exports lists the exported variables of a package that each process has a copy of.
type Exports struct {
	Package string // its name
	Names   []string
}

func (e *Exports) add(v *variable) {
	if token.IsExported(v.name) {
		e.Package, e.Names = v.file.Name.Name, append(e.Names, v.name)
	}
}

// hookImported rewrites the uses of other packages' per-process variables.
func (f *sourceFile) hookImported(imports map[string]Exports) {
	names := map[string][]string{} // by the name of the import
	for _, spec := range f.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		as := imports[path].Package
		if spec.Name != nil {
			as = spec.Name.Name
		}
		names[as] = append(names[as], imports[path].Names...)
	}
	for n := range ast.Preorder(f.File) {
		if use, is := n.(*ast.SelectorExpr); is {
			x, is := use.X.(*ast.Ident)
			if is && (x.Obj == nil || isImported(x)) && slices.Contains(names[x.Name], use.Sel.Name) {
				f.hook(use)
			}
		}
	}
	for _, use := range f.Unresolved {
		if slices.Contains(names["."], use.Name) {
			f.hook(use)
		}
	}
}

func (f *sourceFile) hook(use ast.Expr) {
	from, to := use.Pos(), use.End()
	f.edits = append(f.edits, edit{from, to, local(string(f.text[from-f.FileStart : to-f.FileStart]))})
}
