// Package lua51 makes gopher-lua behave as the Lua 5.1 inside Redis, and adds the libraries bit, struct and cmsgpack.
//
// Where gopher-lua compiles or coerces differently, [Compile] rewrites the syntax tree and [Correct] wraps the standard
// library. The differential tests of the parent package compare the result with real servers.
package lua51

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// Globals that rewritten code calls. Their names are not identifiers, so a script cannot shadow them.
const (
	toText    = "(text)"
	toNumber  = "(number)"
	remainder = "(remainder)"
)

// Compile compiles a chunk. Its globals must include those that [Install] sets.
func Compile(source, name string) (*lua.FunctionProto, error) {
	chunk, err := parse.Parse(strings.NewReader(source), name)
	if err != nil {
		return nil, err
	}
	var r rewriter
	if r.block(chunk); r.jump != nil {
		return nil, fmt.Errorf("%s:%d: Lua 5.1 has no goto and no labels", name, r.jump.Line())
	}
	return lua.Compile(chunk, name)
}

// Install sets the globals that compiled code needs.
func Install(L *lua.LState, globals *lua.LTable) {
	globals.RawSetString(remainder, L.NewFunction(modulo))
	globals.RawSetString(toText, L.NewFunction(func(L *lua.LState) int { return push(L, asText(L.Get(1))) }))
	globals.RawSetString(toNumber, L.NewFunction(func(L *lua.LState) int { return push(L, asNumber(L.Get(1))) }))
}

type rewriter struct{ jump ast.Stmt }

func (r *rewriter) block(statements []ast.Stmt) {
	for i, statement := range statements {
		switch s := statement.(type) {
		case *ast.AssignStmt:
			r.list(s.Lhs)
			r.list(s.Rhs)
			statements[i] = throughTemporaries(s)
		case *ast.LocalAssignStmt:
			r.list(s.Exprs)
		case *ast.FuncCallStmt:
			r.expressions(&s.Expr)
		case *ast.DoBlockStmt:
			r.block(s.Stmts)
		case *ast.WhileStmt:
			r.expressions(&s.Condition)
			r.block(s.Stmts)
		case *ast.RepeatStmt:
			r.expressions(&s.Condition)
			r.block(s.Stmts)
		case *ast.IfStmt:
			r.expressions(&s.Condition)
			r.block(s.Then)
			r.block(s.Else)
		case *ast.NumberForStmt:
			r.expressions(&s.Init, &s.Limit, &s.Step)
			s.Init, s.Limit, s.Step = numeric(s.Init), numeric(s.Limit), numeric(s.Step)
			r.block(s.Stmts)
		case *ast.GenericForStmt:
			r.list(s.Exprs)
			r.block(s.Stmts)
		case *ast.FuncDefStmt:
			r.block(s.Func.Stmts)
		case *ast.ReturnStmt:
			r.list(s.Exprs)
		case *ast.GotoStmt, *ast.LabelStmt:
			r.jump = s
		}
	}
}

func (r *rewriter) list(all []ast.Expr) {
	for i := range all {
		r.expressions(&all[i])
	}
}

func (r *rewriter) expressions(all ...*ast.Expr) {
	for _, expression := range all {
		switch e := (*expression).(type) {
		case *ast.NumberExpr: // gopher-lua reads 010 as octal
			if n, ok := parseNumber(e.Value); ok {
				e.Value = strconv.FormatFloat(n, 'e', -1, 64)
			}
		case *ast.AttrGetExpr:
			r.expressions(&e.Object, &e.Key)
		case *ast.TableExpr:
			for _, field := range e.Fields {
				r.expressions(&field.Key, &field.Value)
			}
		case *ast.FuncCallExpr:
			r.expressions(&e.Func, &e.Receiver)
			r.list(e.Args)
		case *ast.LogicalOpExpr:
			r.expressions(&e.Lhs, &e.Rhs)
		case *ast.RelationalOpExpr:
			r.expressions(&e.Lhs, &e.Rhs)
		case *ast.ArithmeticOpExpr:
			r.expressions(&e.Lhs, &e.Rhs)
			if e.Operator == "%" {
				*expression = call(remainder, e.Lhs, e.Rhs)
			}
		case *ast.StringConcatOpExpr:
			r.expressions(&e.Lhs, &e.Rhs)
			e.Lhs, e.Rhs = textual(e.Lhs), textual(e.Rhs)
		case *ast.UnaryMinusOpExpr:
			r.expressions(&e.Expr)
		case *ast.UnaryNotOpExpr:
			r.expressions(&e.Expr)
		case *ast.UnaryLenOpExpr:
			r.expressions(&e.Expr)
		case *ast.FunctionExpr:
			r.block(e.Stmts)
		}
	}
}

// throughTemporaries evaluates both sides of an assignment before it assigns anything. gopher-lua stores each value as
// soon as it has it, so that a, b = b, a would lose a.
func throughTemporaries(s *ast.AssignStmt) ast.Stmt {
	if len(s.Lhs) == 1 && len(s.Rhs) == 1 {
		return s
	}
	locals := at(s, &ast.LocalAssignStmt{})
	temporary := func() ast.Expr {
		name := "(" + strconv.Itoa(len(locals.Names)) + ")"
		locals.Names = append(locals.Names, name)
		return at(s, &ast.IdentExpr{Value: name})
	}
	for _, target := range s.Lhs {
		if field, ok := target.(*ast.AttrGetExpr); ok {
			locals.Exprs = append(locals.Exprs, field.Object, field.Key)
			field.Object, field.Key = temporary(), temporary()
		}
	}
	locals.Exprs = append(locals.Exprs, s.Rhs...)
	body := []ast.Stmt{locals}
	for _, target := range s.Lhs {
		body = append(body, at(s, &ast.AssignStmt{Lhs: []ast.Expr{target}, Rhs: []ast.Expr{temporary()}}))
	}
	slices.Reverse(body[1:]) // Lua 5.1 assigns from right to left
	return at(s, &ast.DoBlockStmt{Stmts: body})
}

// textual converts an operand of .. with 14 significant digits.
func textual(e ast.Expr) ast.Expr {
	switch e.(type) {
	case *ast.StringExpr, *ast.StringConcatOpExpr:
		return e
	}
	return call(toText, e)
}

// numeric lets a string such as ARGV[1] be a bound of a for loop.
func numeric(e ast.Expr) ast.Expr {
	switch e.(type) {
	case nil, *ast.NumberExpr, *ast.UnaryLenOpExpr:
		return e
	}
	return call(toNumber, e)
}

func call(global string, arguments ...ast.Expr) ast.Expr {
	function := at(arguments[0], &ast.IdentExpr{Value: global})
	return at(arguments[0], &ast.FuncCallExpr{Func: function, Args: arguments, AdjustRet: true})
}

// at gives a new node the position of the code that it stands for.
func at[T ast.PositionHolder](original ast.PositionHolder, node T) T {
	node.SetLine(original.Line())
	node.SetLastLine(original.LastLine())
	return node
}
