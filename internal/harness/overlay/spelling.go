package overlay

import (
	"go/ast"
	"go/scanner"
	"go/token"
)

// This file stands in for types.ExprString. Package go/types would cost every importer seconds of compiling, twice.

// typeName spells a named type, or a pointer to one without its star; "" for any other.
func typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return canonicalName(e)
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.SelectorExpr:
		return typeName(e.X) + "." + e.Sel.Name
	case *ast.IndexExpr:
		return typeName(e.X) + "[" + typeName(e.Index) + "]"
	}
	return ""
}

// typeText is the source of a type. That of a function has neither its receiver nor its name.
func typeText(file *ast.File, text []byte, e ast.Expr) string {
	start, keyword := e.Pos(), ""
	if f, is := e.(*ast.FuncType); is {
		start, keyword = f.Params.Pos(), "func"
	}
	return keyword + string(text[start-file.FileStart:e.End()-file.FileStart])
}

// tokens splits source code, and leaves out its comments and semicolons.
func tokens(source string) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if kind != token.SEMICOLON {
			all = append(all, kind.String()+literal)
		}
	}
	return all
}
