package sim

import (
	"reflect"
	_ "unsafe" // for go:linkname

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

//go:linkname hookVariable sync.machineVariable
var hookVariable = machineVariable

// Local returns the value that the calling goroutine's process keeps under key; ok is false on no machine. The first
// call makes the value with create, which may block. Other callers wait for it.
func Local(key any, create func() any) (value any, ok bool) {
	t := currentTask()
	if t == nil {
		return nil, false
	}
	type userKey struct{ key any }
	return t.process.local(userKey{key}, create), true
}

// localValue is readable once ready is closed.
type localValue struct {
	ready chan struct{}
	value any
}

func (p *Process) local(key any, create func() any) any {
	found, known := p.locals.Load(key)
	if !known {
		found, known = p.locals.LoadOrStore(key, &localValue{ready: make(chan struct{})})
	}
	l := found.(*localValue)
	if known {
		<-l.ready
		return l.value
	}
	defer close(l.ready)
	l.value = create()
	return l.value
}

// machineVariable returns a pointer to the process's own copy of a package-level variable. It also takes the
// notices of rewritten packages.
func machineVariable(original any, initializers map[any]func()) any {
	if v, is := original.(*lockcode.CommentedVariable); is {
		commented = append(commented, reflect.ValueOf(v.Commented).Pointer())
		return original
	}
	p := contained()
	if p == nil {
		return original
	}
	if use, is := original.(*lockcode.ServedChannelUse); is {
		p.checkServedChannel(use)
		return original
	}
	fresh := false
	local := p.local(original, func() any {
		fresh = true
		return lockcode.Fork(original)
	})
	if fresh && initializers[original] != nil {
		initializers[original]() // it assigns the variable, which exists by now
	}
	return local
}
