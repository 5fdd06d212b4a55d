// ranked: workers race in real time; their results are counted in the order of seeds

package campaign

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Workers runs seeds in processes of their own, each on one processor. One world gains nothing from a second processor,
// and a world that has got stuck or has leaked goroutines cannot spoil the next one in another process.
//
// A worker reads tasks as JSON lines from its standard input and writes one result line for each to answers.Writer.
// It ends with its input.
type Workers struct {
	// Command makes the command that starts one worker: a program that calls ServeWorker. Without it everything is run in
	// this process, one seed after the other.
	Command func(ctx context.Context) *exec.Cmd
	// Number is how many work at the same time; 1 when it is less.
	Number int
	// Queue makes the command that starts a program which hands tasks to workers on any number of machines, see relay.
	// Where there is one, nothing is run here.
	Queue func() *exec.Cmd

	pool    *pool // nil unless they are those of a TestBinary
	ticks   ticks
	running *runningSeeds
	// resumes says that the campaign goes on afterwards, so that its processes stay whatever they have run.
	resumes bool
}

// local returns the workers for runs by themselves. Only those of a TestBinary are known to have the campaign's locks.
func (w Workers) local(most int) Workers {
	if w.pool == nil {
		return Workers{}
	}
	w.Queue, w.Number = nil, min(w.Number, most)
	return w
}

// WorkerEnvironment is the environment of a worker: it has one processor.
func WorkerEnvironment() []string { return append(os.Environ(), "GOMAXPROCS=1") }

// LeaveSignalsToParent is called by a worker. An interrupt or a hangup reaches all processes of a terminal, and the
// parent would take the worker's death for a failure of its seed.
func LeaveSignalsToParent() { signal.Ignore(os.Interrupt, syscall.SIGHUP) }

// run has the workers perform what next offers and hands every answer to absorb, both from the calling goroutine. next
// is asked again after each answer, since answers can lead to new tasks; when it has none and no answer is missing, run
// returns. An error of absorb, and the end of ctx, end everything at once; errOver is no failure.
func (w Workers) run(
	ctx context.Context, locks *runner.Locks, next func() (task, bool), absorb func(answer) error,
) (err error) {
	if ctx.Err() != nil {
		return ctx.Err()
	} else if w.Command == nil && w.Queue == nil {
		return w.runHere(ctx, locks, next, absorb)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	tasks, answers, failed, wait := w.begin(ctx)
	defer wait()
	defer func() {
		if err == nil {
			cancel(errOver)
		}
		cancel(err)
	}()
	tick, stop := w.ticks.start()
	defer stop()
	missing := 0
	t, some := next()
	for some || missing > 0 {
		var offer chan task
		if some {
			offer = tasks
		}
		select {
		case offer <- t:
			missing++
			t, some = next()
		case a := <-answers:
			if a.Workers == nil {
				missing--
			}
			if err := absorb(a); errors.Is(err, errOver) {
				return nil
			} else if err != nil {
				return err
			}
			if !some {
				t, some = next()
			}
		case <-tick:
			w.ticks.each()
		case err := <-failed:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// errOver says that no more answers are needed.
var errOver = errors.New("all is done")

// begin starts the workers. They take tasks and give answers until ctx ends; wait returns when they have ended.
func (w Workers) begin(ctx context.Context) (tasks chan task, answers chan answer, failed chan error, wait func()) {
	number, work := max(w.Number, 1), w.work
	if w.Queue != nil {
		number, work = 1, w.relay
	}
	tasks, answers, failed = make(chan task), make(chan answer), make(chan error, number)
	var working sync.WaitGroup
	for range number {
		working.Go(func() {
			if err := work(ctx, tasks, answers); err != nil {
				failed <- err
			}
		})
	}
	return tasks, answers, failed, func() {
		if working.Wait(); !w.resumes {
			w.pool.endUnconfirmed()
		}
	}
}

// runHere is run without any process.
func (w Workers) runHere(
	ctx context.Context, locks *runner.Locks, next func() (task, bool), absorb func(answer) error,
) error {
	here := newPerformer()
	for t, some := next(); some; t, some = next() {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		elapsed := w.ticks.stopwatch()
		a := here.perform(locks, t)
		a.took = elapsed()
		if err := absorb(a); errors.Is(err, errOver) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

// work keeps one process at work. It fails when a process cannot be started.
func (w Workers) work(ctx context.Context, tasks <-chan task, answers chan<- answer) error {
	var process *workerProcess
	defer func() {
		if process != nil {
			w.pool.keep(process)
		}
	}()
	for {
		select {
		case t := <-tasks:
			if process == nil { // only now, so that the first task goes to a process that runs already
				process = w.pool.take(w.Command)
				process.loops = nil // the hang that a campaign reports has had its whole time
			}
			elapsed := w.ticks.stopwatch()
			done := w.running.follow(process, t.Row)
			a, err := process.block(ctx, t)
			done()
			if a.took = elapsed(); ctx.Err() != nil {
				return nil
			} else if err != nil {
				return err
			}
			select {
			case answers <- a:
			case <-ctx.Done():
				return nil
			}
		case <-ctx.Done():
			return nil
		}
	}
}
