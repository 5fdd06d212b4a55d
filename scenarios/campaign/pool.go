package campaign

import (
	"context"
	"os/exec"
	"slices"
	"sync"
)

// pool keeps worker processes between their uses, since each has loaded the lock and made its preliminary runs. A nil
// pool keeps none.
type pool struct {
	mutex sync.Mutex
	idle  []*workerProcess
}

// take returns the process that was used last, or one that starts with its first task.
func (p *pool) take(start func(context.Context) *exec.Cmd) *workerProcess {
	w := &workerProcess{}
	if p != nil {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		if last := len(p.idle) - 1; last >= 0 {
			w, p.idle = p.idle[last], p.idle[:last]
		}
	}
	w.start = start
	return w
}

// keep takes a process back.
func (p *pool) keep(w *workerProcess) {
	if p == nil {
		w.end()
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if w.process != nil || len(w.loops) > 0 {
		p.idle = append(p.idle, w)
	}
}

// endUnconfirmed ends the processes that have run seeds and do not check themselves that a failure also shows apart
// from the seeds before it. A rerun must not use those.
func (p *pool) endUnconfirmed() {
	p.endIdle(func(w *workerProcess) bool { return w.process != nil && w.unconfirmed })
}

// drain ends the idle processes. The pool can be used again.
func (p *pool) drain() { p.endIdle(func(*workerProcess) bool { return true }) }

func (p *pool) endIdle(chosen func(*workerProcess) bool) {
	if p == nil {
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var ending sync.WaitGroup
	p.idle = slices.DeleteFunc(p.idle, func(w *workerProcess) bool {
		ends := chosen(w)
		if ends {
			ending.Go(func() { w.end() })
		}
		return ends
	})
	ending.Wait()
}
