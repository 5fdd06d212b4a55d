package sim

import "unsafe"

// task is what some goroutines of one incarnation of a machine work for. A goroutine inherits it from the one that
// started it, also inside of a library, since the runtime hands profiler labels on. So a request can be traced back to
// the call that it was made for, and package time can be asked for the clock of the right machine.
//
// The runtime hands on a pointer to what package pprof keeps labels in. That is the start of the task itself, with the
// machine as its one label, so that a task is found without looking it up.
type task struct {
	labels  labels
	label   [1]label // of labels
	process *Process
	purpose any     // nil = only the machine is known
	origin  *Origin // see SentFrom
	// number counts the goroutines that the engine has started on the machine, up to this one. It orders what several
	// of them ask for in one instant. A goroutine from a go statement has the number of its parent.
	number uint64
}

// labels mirrors what a goroutine's labels are to package pprof; TestLabels sees that the mirror is true.
type (
	labels struct{ list []label }
	label  struct{ key, value string }
)

//go:linkname getProfLabel runtime/pprof.runtime_getProfLabel
func getProfLabel() unsafe.Pointer

//go:linkname setProfLabel runtime/pprof.runtime_setProfLabel
func setProfLabel(unsafe.Pointer)

// currentTask is that of the calling goroutine; nil when it has none, or has labels of its own.
func currentTask() *task { return taskOf((*labels)(getProfLabel())) }

func taskOf(set *labels) *task {
	if set == nil || uintptr(unsafe.Pointer(unsafe.SliceData(set.list))) !=
		uintptr(unsafe.Pointer(set))+unsafe.Offsetof(task{}.label) {
		return nil
	}
	return (*task)(unsafe.Pointer(set))
}

// newTask makes a task of this incarnation.
func (p *Process) newTask(purpose any) *task {
	t := &task{label: [1]label{{"machine", p.node.name}}, process: p, purpose: purpose}
	t.labels.list = t.label[:]
	return t
}

// numbered returns a copy of the task for a new goroutine.
func (t *task) numbered(number uint64) *task {
	copied := t.process.newTask(t.purpose)
	copied.origin, copied.number = t.origin, number
	return copied
}

// goroutineNumber is the number of the calling goroutine's task, or 0.
func goroutineNumber() uint64 {
	if t := currentTask(); t != nil {
		return t.number
	}
	return 0
}

// enter makes the calling goroutine work for the task.
func (t *task) enter() { setProfLabel(unsafe.Pointer(t)) }

// Work makes the calling goroutine, and those that it starts until end is called, work for a purpose: what they send
// has it as Message.Purpose, also after end.
func (p *Process) Work(purpose any) (end func()) {
	before := getProfLabel()
	t := p.newTask(purpose)
	t.number = goroutineNumber()
	t.enter()
	return func() { setProfLabel(before) }
}

// Purpose is what the calling goroutine works for, see Process.Work; nil when nobody has said.
func Purpose() any {
	if t := currentTask(); t != nil {
		return t.purpose
	}
	return nil
}

// inherited is the task that the calling goroutine hands on; nil when it is not one of this incarnation.
func (p *Process) inherited() *task {
	if t := currentTask(); t != nil && t.process == p {
		return t
	}
	return nil
}

// Inherit returns a function that runs f on the calling goroutine's machine, as a go statement would here, whichever
// goroutine calls it.
func Inherit(f func()) func() {
	t := currentTask()
	if t == nil {
		return f
	}
	return func() {
		if t.process.inherited() == nil {
			defer setProfLabel(getProfLabel())
			t.enter()
		}
		f()
	}
}
