// Package formula evaluates arithmetic such as "1 - (1 - 4*latency/100ms)^(clients - 1)". A time counts in seconds,
// and a percentage as a share of 1.
//
// float: the values are only drawn
package formula

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Formula takes a value for each of the names that Parse was given.
type Formula func(values []float64) float64

const longestFormula = 500

var (
	operators = map[string]func(a, b float64) float64{
		"+": func(a, b float64) float64 { return a + b },
		"-": func(a, b float64) float64 { return a - b },
		"*": func(a, b float64) float64 { return a * b },
		"/": func(a, b float64) float64 { return a / b },
		"^": math.Pow,
	}
	unaryFunctions  = map[string]func(float64) float64{"exp": math.Exp, "ln": math.Log, "sqrt": math.Sqrt}
	binaryFunctions = map[string]func(a, b float64) float64{"min": math.Min, "max": math.Max}

	errSyntax = errors.New("want numbers and names joined by + - * / ^, with parentheses, exp(a), ln(a), sqrt(a), " +
		"min(a, b) or max(a, b)")
)

// Number reads a constant or a varied value, such as 3, 1e-3, 100ms or 5%. A range counts as its middle. Leases and
// parts per million count as they are written.
func Number(text string) (float64, bool) {
	amount, numeric := quantity.ParseAmount(text)
	if !numeric {
		return 0, false
	}
	n, _ := amount.Middle().Float64()
	if amount.Unit == quantity.Percent {
		n /= 100
	}
	return n, !math.IsInf(n, 0)
}

// Parse reads a formula. A name may contain spaces and dashes.
func Parse(text string, names []string) (Formula, error) {
	if len(text) > longestFormula {
		return nil, fmt.Errorf("it is longer than the limit of %d characters", longestFormula)
	}
	source, operands, err := replaceOperands(text, names)
	if err != nil {
		return nil, err
	}
	// Lua has the usual precedence of these operators. Only its parser is used.
	statements, err := parse.Parse(strings.NewReader("return "+source), "")
	if err != nil || len(statements) != 1 {
		return nil, errSyntax
	}
	result, isReturn := statements[0].(*ast.ReturnStmt)
	if !isReturn || len(result.Exprs) != 1 {
		return nil, errSyntax
	}
	return operands.compile(result.Exprs[0])
}

// operands has the names and constants of a formula, by the identifiers that replace them.
type operands map[string]Formula

// Explained returns a formula with the meaning of its names, as in "2*x, where x = clock skew". It leaves out a name
// that the formula does not use, or that is its own meaning.
func Explained(text string, names, meanings []string) string {
	var definitions []string
	tokens := tokenize(text, names)
	for i, name := range names {
		if name != meanings[i] && slices.Contains(tokens, name) {
			definitions = append(definitions, name+" = "+meanings[i])
		}
	}
	if len(definitions) == 0 {
		return text
	}
	return text + ", where " + quantity.List(definitions)
}

func tokenize(text string, names []string) []string {
	pattern := `[\d.]+(?:[eE][-+]?\d+)?(?: ?(?:%|(?:[nuµm]?s|m|h|ppm)\b))?|[\pL_][\pL\d_]*|\S`
	for _, name := range names {
		pattern += "|" + regexp.QuoteMeta(name)
	}
	tokenizer := regexp.MustCompile(pattern)
	tokenizer.Longest()
	return tokenizer.FindAllString(text, -1)
}

func replaceOperands(text string, names []string) (source string, all operands, err error) {
	all, tokens := operands{}, tokenize(text, names)
	for i, token := range tokens {
		if operators[token] != nil || unaryFunctions[token] != nil || binaryFunctions[token] != nil ||
			strings.Contains("(,)", token) {
			continue
		}
		tokens[i] = fmt.Sprint("operand", i)
		constant, isConstant := Number(token)
		isConstant = isConstant && !strings.Contains(token, "..") // a formula has no ranges
		switch place := slices.Index(names, token); {
		case place >= 0:
			all[tokens[i]] = func(values []float64) float64 { return values[place] }
		case isConstant:
			all[tokens[i]] = func([]float64) float64 { return constant }
		default:
			return "", nil, fmt.Errorf("%q is unknown; want a number or a varied quantity: %s", token, quantity.Choice(names))
		}
	}
	return strings.Join(tokens, " "), all, nil
}

func (o operands) compile(expression ast.Expr) (Formula, error) {
	switch e := expression.(type) {
	case *ast.IdentExpr:
		if operand := o[e.Value]; operand != nil {
			return operand, nil
		}
	case *ast.UnaryMinusOpExpr:
		return o.compileUnary(func(a float64) float64 { return -a }, e.Expr)
	case *ast.ArithmeticOpExpr:
		return o.compileBinary(operators[e.Operator], e.Lhs, e.Rhs)
	case *ast.FuncCallExpr:
		switch name, named := e.Func.(*ast.IdentExpr); {
		case named && len(e.Args) == 1 && unaryFunctions[name.Value] != nil:
			return o.compileUnary(unaryFunctions[name.Value], e.Args[0])
		case named && len(e.Args) == 2 && binaryFunctions[name.Value] != nil:
			return o.compileBinary(binaryFunctions[name.Value], e.Args[0], e.Args[1])
		}
	}
	return nil, errSyntax
}

func (o operands) compileUnary(apply func(float64) float64, argument ast.Expr) (Formula, error) {
	a, err := o.compile(argument)
	return func(values []float64) float64 { return apply(a(values)) }, err
}

func (o operands) compileBinary(apply func(a, b float64) float64, left, right ast.Expr) (Formula, error) {
	a, leftErr := o.compile(left)
	b, rightErr := o.compile(right)
	return func(values []float64) float64 { return apply(a(values), b(values)) }, cmp.Or(leftErr, rightErr)
}
