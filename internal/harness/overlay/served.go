package overlay

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// A channel is served if a goroutine that starts before the simulation uses it, and all other code only receives from
// it or only sends to it:
//
//	func init() { go func() { for { ids <- newID() } }() }
//	func nextID() string { return <-ids }
//
// A process gets a copy of ids, but not of that goroutine. So each operation first tells the simulator, which ends the
// run without a verdict if the operation needs the goroutine.

// startup is the code that runs before the simulation: initializers, init and TestMain, and what they call or start.
type startup struct {
	*scope
	names       map[*ast.Ident]bool
	inGoroutine map[*variable]bool
	goroutines  int
}

// visit is a function's body, as it is reached in a goroutine or outside.
type visit struct {
	body        ast.Node
	inGoroutine bool
}

func (s *startup) walk(node ast.Node, inGoroutine bool, seen map[visit]bool) {
	if seen[visit{node, inGoroutine}] {
		return
	}
	seen[visit{node, inGoroutine}] = true
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			s.goroutines++
			s.walk(n.Call, true, seen)
			return false
		case *ast.FuncLit: // unless it is called here, a process may be its caller
			return false
		case *ast.CallExpr:
			if literal, is := n.Fun.(*ast.FuncLit); is {
				s.walk(literal.Body, inGoroutine, seen)
			} else if f := s.functions[callee(n)]; f != nil {
				s.walk(f.Body, inGoroutine, seen)
			}
		case *ast.Ident:
			if s.names[n] = true; inGoroutine && s.uses[n] != nil {
				s.inGoroutine[s.uses[n]] = true
			}
		}
		return true
	})
}

func (s *scope) startup(files []*sourceFile) *startup {
	code := &startup{scope: s, names: map[*ast.Ident]bool{}, inGoroutine: map[*variable]bool{}}
	repeated := map[*ast.FuncDecl]bool{} // by each process, which then has the goroutines too
	for _, v := range s.variables {
		if repeated[v.setBy] = v.canBeSetAgain(); v.unique && v.setBy == nil {
			continue
		}
		before := code.goroutines
		code.walk(v.spec, false, map[visit]bool{})
		code.inGoroutine[v] = code.inGoroutine[v] || code.goroutines > before // as in: var ids = generate()
	}
	for _, file := range files {
		for _, d := range file.Decls {
			if f, is := d.(*ast.FuncDecl); is && runsAtStartup(f) && !repeated[f] {
				code.walk(f.Body, false, map[visit]bool{})
			}
		}
	}
	seen := map[*ast.FuncDecl]bool{}
	for _, file := range files {
		for n := range ast.Preorder(file.File) {
			if name, is := n.(*ast.Ident); is && !code.names[name] {
				code.exclude(name, seen)
			}
		}
	}
	return code
}

func runsAtStartup(f *ast.FuncDecl) bool {
	return f.Body != nil && (fullName(f) == "init" || fullName(f) == "TestMain")
}

// exclude takes out the function that other code names, and those that it leads to: a process can run them too.
func (s *startup) exclude(name *ast.Ident, seen map[*ast.FuncDecl]bool) {
	f := s.functions[name.Name]
	if f == nil || f.Name == name || seen[f] || name.Name == "init" {
		return
	}
	seen[f] = true
	for n := range ast.Preorder(f.Body) {
		if inner, is := n.(*ast.Ident); is {
			delete(s.names, inner)
			s.exclude(inner, seen)
		}
	}
}

// servedOperations finds the operations on served channels that can need the goroutine.
func (s *scope) servedOperations(files []*sourceFile) map[*ast.Ident]string {
	code, operations := s.startup(files), map[*ast.Ident]string{}
	ends := map[*variable]ast.ChanDir{}
	for _, file := range files {
		ast.PreorderStack(file.File, nil, func(n ast.Node, stack []ast.Node) bool {
			if name, is := n.(*ast.Ident); is && code.inGoroutine[s.uses[name]] && !code.names[name] {
				end, operation := channelOperation(name, stack)
				ends[s.uses[name]] |= end
				operations[name] = operation
			}
			return true
		})
	}
	maps.DeleteFunc(operations, func(name *ast.Ident, operation string) bool {
		return operation == "" || name.IsExported() || ends[s.uses[name]] == ast.SEND|ast.RECV
	})
	return operations
}

// channelOperation tells which end of a channel a use needs; any other use of the variable may lead to both. The
// operation is "" if it is right without the other end, as a select is that need not send.
func channelOperation(name *ast.Ident, stack []ast.Node) (end ast.ChanDir, operation string) {
	inSelect := false
	for _, n := range slices.Backward(stack) {
		if clause, is := n.(*ast.CommClause); is {
			inSelect = clause.Comm != nil && name.Pos() < clause.Comm.End()
			break
		}
	}
	switch parent := stack[len(stack)-1].(type) {
	case *ast.CallExpr:
		if callee(parent) == "len" || callee(parent) == "cap" {
			return 0, ""
		}
	case *ast.SendStmt:
		if parent.Chan == name && inSelect {
			return ast.SEND, ""
		} else if parent.Chan == name {
			return ast.SEND, lockcode.Send
		}
	case *ast.UnaryExpr:
		if parent.Op == token.ARROW {
			_, discards := stack[len(stack)-2].(*ast.ExprStmt)
			return ast.RECV, receiveOperation(inSelect, discards)
		}
	}
	return ast.SEND | ast.RECV, ""
}

func receiveOperation(inSelect, discards bool) string {
	switch {
	case inSelect && discards:
		return ""
	case inSelect:
		return lockcode.SelectReceive
	case discards:
		return lockcode.Await
	}
	return lockcode.Receive
}

// hookServed is hook for an operation on a served channel.
func (f *sourceFile) hookServed(use *ast.Ident, operation string) {
	text := fmt.Sprintf("%sServed_%s(%s, %q)", hooks, use.Name, local(use.Name), operation)
	f.edits = append(f.edits, edit{use.Pos(), use.End(), text})
}

// declareServed adds the function that hookServed calls.
func (f *sourceFile) declareServed(v *variable) {
	const notice = "struct{ Channel interface{}; Name, Operation string }" // lockcode.ServedChannelUse
	f.tail += fmt.Sprintf("\nfunc %[1]sServed_%[2]s[C interface{}](c C, operation string) C { "+
		"%[1]s.MachineVariable(&%[3]s{c, %[4]q, operation}); return c }\n", hooks, v.name, notice, v.label)
}
