package overlay

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// sharedDirective in a variable's comment keeps it shared by all simulated processes.
const sharedDirective = "//picklock:shared"

// variable is a package-level variable and what the package does with it.
type variable struct {
	name  string
	label string // as in "tries (lock.go:12)"
	file  *sourceFile
	spec  *ast.ValueSpec

	declaredShared bool
	declaredOwn    bool // by lockcode.PerProcessDirective
	assigned       bool // while a lock may be running
	stateful       bool // it is a container, or its address or a method of it is used
	compared       bool // with another variable, perhaps by identity
	numbersClients bool // a test's New counts in it, probably to tell machines apart
	aliased        bool // the initializer of another variable refers to it
	// unique says that each real process would start with another value. setBy is the init function that sets it, or nil
	// for its own initializer.
	unique bool
	setBy  *ast.FuncDecl
}

// perProcess reports whether sharing the variable between simulated processes could change a verdict.
func (v *variable) perProcess() bool {
	return !v.declaredShared && (v.unique || v.assigned || v.stateful && !v.compared && !v.madeElsewhere())
}

// isolable reports whether the rewriting keeps what the test meant. An exported variable must ask for it, since a
// package that is not rewritten could use it too.
func (v *variable) isolable() bool {
	return (v.declaredOwn || !token.IsExported(v.name) && !v.numbersClients && (!v.aliased || v.unique)) &&
		v.canBeSetAgain()
}

func (v *variable) canBeSetAgain() bool { return v.setBy == nil || repeatable(v.setBy) }

// madeElsewhere reports whether another package constructs the value, as for errors, scripts, flags and metrics.
func (v *variable) madeElsewhere() bool {
	return slices.ContainsFunc(v.spec.Values, func(e ast.Expr) bool {
		call, is := e.(*ast.CallExpr)
		return is && strings.Contains(callee(call), ".") && !stateConstructor.MatchString(callee(call))
	})
}

var (
	uniqueSource = regexp.MustCompile(
		`^((\w*rand\w*|uuid|xid|ulid|ksuid|\w*nanoid|snowflake)\.|os\.(Getpid|Hostname)$|time\.Now$|sync\.Once)`)
	stateConstructor = regexp.MustCompile(`^(sync|atomic|list|semaphore|xsync|cmap)\.New`)
	harmlessCall     = regexp.MustCompile(`^(\w*rand\w*\.|log\.(Fatal|Panic)|io\.|hex\.|binary\.|panic$|copy$)`)
)

// callee is "f" or "x.f" for the function that a call names, and "" for any other.
func callee(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return canonicalName(f)
	case *ast.SelectorExpr:
		if x := root(f.X); x != nil {
			return canonicalName(x) + "." + f.Sel.Name
		}
	}
	return ""
}

// root is x in x.f[i], *x and the like; nil if the expression is not rooted in a name.
func root(e ast.Expr) *ast.Ident {
	for {
		switch x := e.(type) {
		case *ast.Ident:
			return x
		case *ast.SelectorExpr:
			e = x.X
		case *ast.IndexExpr:
			e = x.X
		case *ast.SliceExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.ParenExpr:
			e = x.X
		default:
			return nil
		}
	}
}

// repeatable reports whether an init function only computes values. One that registers something must run once.
func repeatable(f *ast.FuncDecl) bool {
	for n := range ast.Preorder(f.Body) {
		switch n := n.(type) {
		case *ast.GoStmt:
			return false
		case *ast.CallExpr:
			if strings.Contains(callee(n), "flag.") {
				return false
			}
		case *ast.ExprStmt:
			if call, is := n.X.(*ast.CallExpr); is && !harmlessCall.MatchString(callee(call)) {
				return false
			}
		}
	}
	return true
}

// scope is the package block of one package. The analysis is syntactic, which keeps a warm build fast.
type scope struct {
	variables []*variable
	named     map[string]*variable
	functions map[string]*ast.FuncDecl
	uses      map[*ast.Ident]*variable
}

func analyze(files []*sourceFile) *scope {
	s := &scope{named: map[string]*variable{}, functions: map[string]*ast.FuncDecl{}, uses: map[*ast.Ident]*variable{}}
	for _, pass := range []func(*sourceFile){s.declare, s.resolve, s.classify} {
		for _, file := range files {
			pass(file)
		}
	}
	return s
}

func (s *scope) declare(file *sourceFile) {
	for _, declaration := range file.Decls {
		if f, is := declaration.(*ast.FuncDecl); is && f.Recv == nil && f.Body != nil {
			s.functions[f.Name.Name] = f
		}
		d, is := declaration.(*ast.GenDecl)
		if !is || d.Tok != token.VAR {
			continue
		}
		for _, spec := range d.Specs {
			spec := spec.(*ast.ValueSpec)
			for _, name := range spec.Names {
				if name.Name == "_" {
					continue
				}
				v := &variable{
					name: name.Name, file: file, spec: spec, stateful: slices.ContainsFunc(spec.Values, isContainer),
					declaredShared: says(sharedDirective, d.Doc, spec.Doc, spec.Comment),
				}
				if says(lockcode.PerProcessDirective, d.Doc, spec.Doc, spec.Comment) {
					v.declaredOwn, v.assigned, v.unique = true, true, len(spec.Values) > 0
				}
				s.variables, s.named[v.name] = append(s.variables, v), v
			}
		}
	}
}

func says(directive string, comments ...*ast.CommentGroup) bool {
	return slices.ContainsFunc(comments, func(group *ast.CommentGroup) bool {
		return group != nil &&
			slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, directive) })
	})
}

// isContainer reports whether an initializer makes something that can be changed through a copy of the variable.
func isContainer(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.CallExpr:
		name := strings.ToLower(callee(e))
		return name == "make" || strings.HasPrefix(name, "new")
	case *ast.UnaryExpr:
		return e.Op == token.AND
	case *ast.CompositeLit:
		_, isMap := e.Type.(*ast.MapType)
		return isMap && len(e.Elts) == 0
	}
	return false
}

// resolve finds the uses of the variables. The parser has resolved every name that a function declares.
func (s *scope) resolve(file *sourceFile) {
	free := map[*ast.Ident]bool{}
	for _, name := range file.Unresolved {
		free[name] = true
	}
	fields := map[ast.Expr]bool{}
	for n := range ast.Preorder(file.File) {
		switch n := n.(type) {
		case *ast.CompositeLit: // the parser cannot tell a field's name from a map's key
			_, isMap := n.Type.(*ast.MapType)
			for _, element := range n.Elts {
				if pair, is := element.(*ast.KeyValueExpr); is {
					if key, is := pair.Key.(*ast.Ident); is {
						fields[key], free[key] = !isMap, key.Obj == nil
					}
				}
			}
		case *ast.Ident:
			v := s.named[n.Name]
			if v != nil && !fields[n] && !slices.Contains(v.spec.Names, n) && (free[n] || n.Obj != nil && n.Obj.Decl == v.spec) {
				s.uses[n] = v
			}
		}
	}
}

func (s *scope) classify(file *sourceFile) {
	for _, v := range s.variables {
		if v.file == file {
			v.unique = v.unique || s.differs(v.spec, map[ast.Node]bool{})
		}
	}
	ast.PreorderStack(file.File, nil, func(n ast.Node, stack []ast.Node) bool {
		if len(stack) < 2 {
			return true
		}
		f, inFunction := stack[1].(*ast.FuncDecl)
		deferred := slices.ContainsFunc(stack, func(n ast.Node) bool { _, is := n.(*ast.FuncLit); return is })
		isInit := inFunction && f.Recv == nil && f.Name.Name == "init"
		written, touched, compared := effects(n)
		switch {
		case deferred || inFunction && !isInit && !strings.HasPrefix(f.Name.Name, "Test"):
			s.each(written, func(v *variable) { v.assigned = true })
			s.each(touched, func(v *variable) { v.stateful = true })
			s.each(counter(n), func(v *variable) { v.numbersClients = v.numbersClients || inNew(stack) })
			s.each(compared, func(v *variable) { v.compared = true })
		case isInit && len(written) > 0 && (s.differs(f.Body, map[ast.Node]bool{}) || s.setsOwn(f) && repeatable(f)):
			s.each(written, func(v *variable) { v.unique, v.setBy = true, f })
		case !inFunction:
			if name, is := n.(*ast.Ident); is && s.uses[name] != nil {
				s.uses[name].aliased = true
			}
		}
		return true
	})
}

// setsOwn reports whether a function assigns a variable that is declared to be per process. A copy of a client would
// still use the connections of the original.
func (s *scope) setsOwn(f *ast.FuncDecl) (sets bool) {
	for n := range ast.Preorder(f.Body) {
		written, _, _ := effects(n)
		s.each(written, func(v *variable) { sets = sets || v.declaredOwn })
	}
	return sets
}

// counter is the operand that a node increments; nil if there is none.
func counter(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		if strings.HasSuffix(callee(n), ".Add") {
			return []ast.Expr{n.Fun}
		}
		if strings.HasPrefix(callee(n), "atomic.Add") && len(n.Args) > 0 {
			_, addressed, _ := effects(n.Args[0])
			return addressed
		}
	}
	return nil
}

const mutexType = "picklock.Mutex"

// inNew reports whether the innermost function of a stack is the New of a picklock.Lock.
func inNew(stack []ast.Node) bool {
	var results *ast.FieldList
	for _, n := range stack {
		switch n := n.(type) {
		case *ast.FuncDecl:
			results = n.Type.Results
		case *ast.FuncLit:
			results = n.Type.Results
		}
	}
	return results.NumFields() > 0 && typeName(results.List[0].Type) == mutexType
}

func (s *scope) each(operands []ast.Expr, mark func(*variable)) {
	for _, e := range operands {
		if v := s.uses[root(e)]; v != nil {
			mark(v)
		}
	}
}

// effects lists the operands that a node writes, may write, and compares with another variable.
func effects(n ast.Node) (written, touched, compared []ast.Expr) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		written = n.Lhs
	case *ast.IncDecStmt:
		written = []ast.Expr{n.X}
	case *ast.SendStmt:
		written = []ast.Expr{n.Chan}
	case *ast.UnaryExpr:
		if n.Op == token.AND || n.Op == token.ARROW {
			touched = []ast.Expr{n.X}
		}
	case *ast.CallExpr:
		if method, is := n.Fun.(*ast.SelectorExpr); is {
			touched = []ast.Expr{method.X}
		}
		if slices.Contains([]string{"delete", "clear", "close", "copy", "rand.Read"}, callee(n)) && len(n.Args) > 0 {
			written = n.Args[:1]
		}
	case *ast.BinaryExpr:
		x, y := root(n.X), root(n.Y)
		if (n.Op == token.EQL || n.Op == token.NEQ) && x != nil && y != nil && x.Name != "nil" && y.Name != "nil" {
			compared = slices.DeleteFunc([]ast.Expr{n.X, n.Y}, func(e ast.Expr) bool { return e != ast.Expr(root(e)) })
		}
	}
	return written, touched, compared
}

// differs reports whether evaluating a node depends on the process: on randomness, its identity or its start time.
func (s *scope) differs(node ast.Node, seen map[ast.Node]bool) (found bool) {
	if seen[node] {
		return false
	}
	seen[node] = true
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.Ident:
			found = found || s.uses[n] != nil && s.differs(s.uses[n].spec, seen)
		case *ast.CallExpr:
			literal, _ := n.Fun.(*ast.FuncLit)
			f := s.functions[callee(n)]
			found = found || uniqueSource.MatchString(callee(n)) ||
				literal != nil && s.differs(literal.Body, seen) || f != nil && s.differs(f.Body, seen)
		}
		return !found
	})
	return found
}
