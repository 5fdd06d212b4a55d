package lua51

import (
	"errors"

	lua "github.com/yuin/gopher-lua"
)

// protector runs protected calls on threads of their own. On an error gopher-lua closes all upvalues of the thread,
// which would detach the caller's closures from its local variables.
type protector struct {
	threads []*lua.LState // by depth
	depth   int
}

const maxProtectedDepth = 200

// call calls the first of n arguments with the others. It returns true and the results, or false and the error.
func (p *protector) call(L *lua.LState, n int) []lua.LValue {
	if L.CheckAny(1); p.depth == maxProtectedDepth {
		L.RaiseError("C stack overflow")
	}
	if p.depth == len(p.threads) {
		ctx := L.RemoveContext() // a derived context would not count instructions
		thread, _ := L.NewThread()
		L.SetContext(ctx)
		thread.SetContext(ctx)
		p.threads = append(p.threads, thread)
	}
	thread := p.threads[p.depth]
	p.depth++
	defer func() { p.depth-- }()
	defer thread.SetTop(0)
	for i := 1; i <= n; i++ {
		thread.Push(L.Get(i))
	}
	if raised, failed := errors.AsType[*lua.ApiError](thread.PCall(n-1, lua.MultRet, nil)); failed {
		return []lua.LValue{lua.LFalse, raised.Object}
	}
	results := []lua.LValue{lua.LTrue}
	for i := 1; i <= thread.GetTop(); i++ {
		results = append(results, thread.Get(i))
	}
	return results
}

func (p *protector) pcall(L *lua.LState) int { return push(L, p.call(L, L.GetTop())...) }

func (p *protector) xpcall(L *lua.LState) int {
	handler, results := L.CheckAny(2), p.call(L, 1)
	if results[0] == lua.LTrue {
		return push(L, results...)
	}
	L.SetTop(0)
	return push(L, lua.LFalse, append(p.call(L, push(L, handler, results[1])), lua.LNil)[1])
}
