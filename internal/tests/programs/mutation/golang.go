package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// Off-by-one comparisons, and arithmetic with the wrong operator.
var (
	boundaries = map[token.Token]string{token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">"}
	arithmetic = map[token.Token]string{token.SUB: "+", token.QUO: "*"}
)

// mutateGo applies the Go operators to a node, and reports whether to go on with its children.
func (s *source) mutateGo(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IfStmt:
		if s.lacksOnly(n.Cond) {
			return false
		}
		if !logical(n.Cond) {
			s.condition(n.Cond, "true")
			s.condition(n.Cond, "false")
		}
	case *ast.CaseClause:
		if len(n.List) > 0 && s.lacksOnly(n.List[0]) {
			return false
		}
		s.statements(n.Body)
	case *ast.CommClause:
		s.statements(n.Body)
	case *ast.BlockStmt:
		s.statements(n.List)
	case *ast.BinaryExpr:
		if s.lacksOnly(n) {
			return false
		}
		s.binary(n)
	case *ast.ReturnStmt:
		s.results(n.Results)
	case *ast.CallExpr:
		s.call(n)
	}
	return true
}

func logical(e ast.Expr) bool {
	b, ok := e.(*ast.BinaryExpr)
	return ok && (b.Op == token.LAND || b.Op == token.LOR)
}

// lacksOnly reports whether a condition is false in a lock that has all its safeguards.
func (s *source) lacksOnly(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.CallExpr:
		return strings.HasSuffix(s.textOf(e.Fun), "lacks")
	case *ast.BinaryExpr:
		x, y := s.lacksOnly(e.X), s.lacksOnly(e.Y)
		return e.Op == token.LAND && (x || y) || x && y
	}
	return false
}

// condition replaces a boolean expression. Only one of the two is evaluated.
func (s *source) condition(e ast.Expr, changed string) {
	if original := s.textOf(e); !strings.Contains(original, "lacks(") {
		id := s.add("go", e.Pos(), original, changed)
		s.wrap(e, fmt.Sprintf("(mutant == %q && (%s) || mutant != %[1]q && (", id, changed), "))")
	}
}

// value replaces any expression by one without side effects.
func (s *source) value(e ast.Expr, changed string) {
	s.wrap(e, fmt.Sprintf("mutantValue(%q, %s, ", s.add("go", e.Pos(), s.textOf(e), changed), changed), ")")
}

func (s *source) binary(e *ast.BinaryExpr) {
	with := func(operator string) string { return s.textOf(e.X) + " " + operator + " " + s.textOf(e.Y) }
	switch {
	case logical(e): // drop an operand
		for _, operand := range []ast.Expr{e.X, e.Y} {
			if !logical(operand) {
				s.condition(operand, fmt.Sprint(e.Op == token.LAND))
			}
		}
	case boundaries[e.Op] != "":
		s.condition(e, with(boundaries[e.Op]))
	case arithmetic[e.Op] != "":
		s.value(e, with(arithmetic[e.Op]))
	}
}

// statements deletes each statement that declares nothing. Those of a sync.Mutex are left to the race detector.
func (s *source) statements(list []ast.Stmt) {
	for _, statement := range list {
		switch n := statement.(type) {
		case *ast.ExprStmt, *ast.IncDecStmt, *ast.GoStmt, *ast.BranchStmt:
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				continue
			}
		default:
			continue
		}
		if text := s.textOf(statement); !strings.HasSuffix(text, "mu.Lock()") && !strings.HasSuffix(text, "mu.Unlock()") {
			s.wrap(statement, fmt.Sprintf("if mutant != %q { ", s.add("go", statement.Pos(), text, "")), " }")
		}
	}
}

// results inverts a boolean result, or swallows an error.
func (s *source) results(list []ast.Expr) {
	for _, e := range list {
		switch text := s.textOf(e); text {
		case "true", "false":
			s.condition(e, fmt.Sprint(text == "false"))
		case "err", "errOver", "ctx.Err()":
			s.value(e, "error(nil)")
		}
	}
}

// call makes a unique token constant, or reads the clock too late.
func (s *source) call(call *ast.CallExpr) {
	switch s.textOf(call.Fun) {
	case "rand.Text":
		s.value(call, `"TOKEN"`)
	case "start.Add":
		s.value(call.Fun.(*ast.SelectorExpr).X, "time.Now()")
	}
	for _, argument := range call.Args {
		if s.textOf(argument) == "start" {
			s.value(argument, "time.Now()")
		}
	}
}
