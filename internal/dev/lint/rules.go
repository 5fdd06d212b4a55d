package main

import (
	"go/ast"
	"go/types"
	"regexp"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ast/inspector"
	"golang.org/x/tools/go/types/typeutil"
)

var rules = []rule{
	{
		"maporder", "the order of a map decides and prints nothing",
		"sim|impl|checker|faults|scenarios|reports", "order-free:", mapOrder,
	},
	{
		"floats", "what decides is counted in integers, which no machine rounds in a way of its own",
		"sim$|sim/zookeeper|impl|checker|faults|scenarios", "float:", floats, // Redis itself counts in floats
	},
	{
		"ranked", "where several cases of a select are ready, the code and not the runtime says which one wins",
		"impl|scenarios", "ranked:", ranked,
	},
	{
		"goroutines", "a lock starts its goroutines through the environment, so that they end with their machine",
		"impl", "production:", goroutines,
	},
}

var (
	unordered = regexp.MustCompile(
		`^(maps\.(Keys|Values|All)|\(\*sync\.Map\)\.Range|\(reflect\.Value\)\.Map(Range|Keys))$`,
	)
	sorting = regexp.MustCompile(`^slices\.Sorted`)
)

// mapOrder finds loops over maps, and iterators over maps that go anywhere but straight into a sort.
func mapOrder(pass *analysis.Pass, c inspector.Cursor) string {
	switch n := c.Node().(type) {
	case *ast.RangeStmt:
		if isMap(pass.TypesInfo.TypeOf(n.X)) {
			return "range over a map, whose order differs from run to run: sort the keys"
		}
	case *ast.CallExpr:
		parent, _ := c.Parent().Node().(*ast.CallExpr)
		if calls(pass, n, unordered) && (parent == nil || !calls(pass, parent, sorting)) {
			return "the order of a map differs from run to run: sort it (slices.Sorted)"
		}
	}
	return ""
}

// isMap reports whether values of the type are maps; those of a type parameter are if its constraint says so.
func isMap(t types.Type) bool {
	switch u := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Interface:
		for embedded := range u.EmbeddedTypes() {
			if union, ok := embedded.(*types.Union); ok && isMap(union.Term(0).Type()) {
				return true
			}
		}
	}
	return false
}

func calls(pass *analysis.Pass, call *ast.CallExpr, names *regexp.Regexp) bool {
	f := typeutil.StaticCallee(pass.TypesInfo, call)
	return f != nil && names.MatchString(f.Origin().FullName())
}

// floats finds arithmetic and comparisons: a float that is only carried decides nothing, and a constant is exact.
func floats(pass *analysis.Pass, c inspector.Cursor) string {
	operation, ok := c.Node().(*ast.BinaryExpr)
	if !ok || pass.TypesInfo.Types[operation].Value != nil {
		return ""
	}
	for _, operand := range []ast.Expr{operation.X, operation.Y} {
		if t, ok := pass.TypesInfo.TypeOf(operand).Underlying().(*types.Basic); ok && t.Info()&types.IsFloat != 0 {
			return "arithmetic on floats: count in integers (ns, ppm)"
		}
	}
	return ""
}

func ranked(_ *analysis.Pass, c inspector.Cursor) string {
	choice, ok := c.Node().(*ast.SelectStmt)
	if !ok {
		return ""
	}
	cases := 0
	for _, clause := range choice.Body.List {
		if clause.(*ast.CommClause).Comm != nil {
			cases++
		}
	}
	if cases < 2 {
		return ""
	}
	return "where several cases are ready, the runtime tosses a coin: look again at the one that wins"
}

func goroutines(_ *analysis.Pass, c inspector.Cursor) string {
	if _, ok := c.Node().(*ast.GoStmt); ok {
		return "the goroutine would outlive a crash of its machine: use Environment.Go"
	}
	return ""
}
