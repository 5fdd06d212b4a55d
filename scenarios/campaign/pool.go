package campaign

import (
	"context"
	"os/exec"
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

// put takes a process back. A failure must also show apart from the seeds that ran before it, so a process that has
// run seeds and has not checked that itself is ended.
func (p *pool) put(w *workerProcess) {
	if p == nil || w.process != nil && w.unconfirmed {
		w.end()
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if w.process != nil || len(w.loops) > 0 {
		p.idle = append(p.idle, w)
	}
}

// drain ends the idle processes. The pool can be used again.
func (p *pool) drain() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var ending sync.WaitGroup
	for _, w := range p.idle {
		ending.Go(func() { w.end() })
	}
	ending.Wait()
	p.idle = nil
}
