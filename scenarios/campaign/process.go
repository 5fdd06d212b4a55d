package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/internal/base/pipe"
)

// workerProcess is a process that performs one task after the other, and then another one in its place if it dies.
type workerProcess struct {
	start func(ctx context.Context) *exec.Cmd
	*process
	stop  func()
	loops []string // that have hung earlier processes
	// announced is the seed that it runs, if that is of user code.
	announced atomic.Pointer[uint64]
}

// process is a program that reads tasks and writes answers, both as JSON lines.
type process struct {
	command *exec.Cmd
	errors  lastWords // of what it prints
	in      io.WriteCloser
	out     io.ReadCloser
	tasks   *json.Encoder
	answers *json.Decoder
	// unconfirmed says that it has run seeds without repeating their failures in a new process.
	unconfirmed bool
}

// starter starts a command and returns its answers.
type starter func(*exec.Cmd) (io.ReadCloser, error)

// startWorker takes the standard output for a part of the standard error.
func startWorker(command *exec.Cmd) (io.ReadCloser, error) {
	command.Stdout = command.Stderr
	return pipe.Start(command)
}

func startProcess(command *exec.Cmd, start starter, announced *atomic.Pointer[uint64]) (*process, error) {
	p := &process{command: command, errors: lastWords{announced: announced}}
	command.Stderr = &p.errors
	in, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	if command.Cancel != nil { // it has a context, whose end ends its input
		command.Cancel, command.WaitDelay = in.Close, max(command.WaitDelay, grace)
	}
	p.out, err = start(command)
	if err != nil {
		return nil, err
	}
	p.in, p.tasks, p.answers = in, json.NewEncoder(in), json.NewDecoder(p.out)
	return p, nil
}

// errNoWorker says that there is no process to perform anything.
var errNoWorker = errors.New("a worker process cannot be started")

// block has the process run a block of seeds. After a crash that is a defect of its seed, a new process goes on.
func (p *workerProcess) block(ctx context.Context, t task) (answer, error) {
	if t.isSingle() {
		return p.single(ctx, t), nil
	}
	a, err := p.untilCrash(ctx, t)
	for n := t.Seeds.Len(); err == nil && a.Crash != nil; {
		if a.Halt, a.Crash = false, nil; a.Ran < n {
			var rest answer
			rest, err = p.untilCrash(ctx, t.part(a.Ran, n))
			a.append(rest)
		}
	}
	return a, err
}

// single has the process perform one operation. Its death is the error of that operation.
func (p *workerProcess) single(ctx context.Context, t task) answer {
	a, err := p.performDespiteKill(ctx, t)
	if err != nil {
		a.Place, a.Reply = t.Place, &reply{died: err}
	}
	return a
}

// append adds the answer for the seeds that follow.
func (a *answer) append(rest answer) {
	a.join(&rest.Tally)
	a.Catch, a.Halt, a.Crash = rest.Catch, rest.Halt, rest.Crash
}

// untilCrash has the process run a block up to the first seed in which the lock costs it. A seed of which it dies for
// another reason has failed, and costs no other seed its result: it is found by halving the block.
func (p *workerProcess) untilCrash(ctx context.Context, t task) (a answer, err error) {
	n, perform := t.Seeds.Len(), p.perform
	if n == 1 {
		perform = p.performDespiteKill
	}
	a, err = perform(ctx, t)
	if died, is := errors.AsType[*death](err); is && ctx.Err() == nil {
		return p.upTo(ctx, t, died)
	}
	if err == nil && a.Catch == nil && !a.Halt && a.Ran != n {
		err = fmt.Errorf("a worker process ran %d of %d seeds", a.Ran, n)
	}
	if err == nil || errors.Is(err, errNoWorker) || ctx.Err() != nil {
		return a, err
	}
	if n == 1 {
		return answer{block: block{t.Row, t.Place, failed(t.Seeds.At(0), err.Error())}}, nil
	}
	a, err = p.untilCrash(ctx, t.part(0, n/2))
	if err != nil || a.Catch != nil || a.Halt {
		return a, err
	}
	rest, err := p.untilCrash(ctx, t.part(n/2, n))
	a.append(rest)
	return a, err
}

// upTo answers a block up to the seed that a process died in. The results before it were lost, and are made again.
func (p *workerProcess) upTo(ctx context.Context, t task, died *death) (a answer, err error) {
	a.Row, a.Place = t.Row, t.Place
	before := max(t.Seeds.Place(died.seed)-1, 0)
	if before > 0 {
		if a, err = p.block(ctx, t.part(0, before)); err != nil || a.Catch != nil || a.Halt {
			return a, err
		}
	}
	a.addCrash(t, t.Seeds.At(before), died.Crash)
	a.Halt = true
	return a, nil
}

// performDespiteKill repeats a task whose process has died, since somebody may have killed that. A crash of the user's
// code counts at once: a data race may not show a second time.
func (p *workerProcess) performDespiteKill(ctx context.Context, t task) (answer, error) {
	a, err := p.perform(ctx, t)
	_, hasCrashed := errors.AsType[*death](err)
	if err == nil || hasCrashed || errors.Is(err, errNoWorker) {
		return a, err
	}
	return p.perform(ctx, t)
}

// perform has the process perform a task. Any other error than errNoWorker says why it died.
func (p *workerProcess) perform(ctx context.Context, t task) (result answer, err error) {
	t.Loops = p.loops
	if err := p.exchange(ctx, &t, &result); err != nil {
		return result, err
	}
	crash := result.Crash
	if result.Reply != nil {
		crash = result.Reply.Crash
	}
	if crash != nil && crash.Loop != "" && !slices.Contains(p.loops, crash.Loop) {
		p.loops = append(p.loops, crash.Loop)
	}
	if p.unconfirmed = p.unconfirmed || !t.isSingle() && !result.Confirmed; result.Spent {
		p.end()
	}
	result.Spent, result.Confirmed = false, false
	return result, nil
}

// exchange sends a task, unless that is nil, and reads a reply. The end of ctx ends the process only meanwhile, so that
// an idle one outlives its campaign.
func (p *workerProcess) exchange(ctx context.Context, t *task, reply any) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if p.process == nil {
		life, stop := context.WithCancel(context.WithoutCancel(ctx))
		started, err := startProcess(p.start(life), startWorker, &p.announced)
		if err != nil {
			stop()
			return fmt.Errorf("%w: %w", errNoWorker, err)
		}
		p.process, p.stop = started, stop
	}
	spare := context.AfterFunc(ctx, p.stop)
	if t != nil {
		_ = p.tasks.Encode(t) // when that fails, the process is dying and has no answer
	}
	err := p.answers.Decode(reply)
	if !spare() {
		p.end()
		return ctx.Err()
	} else if err != nil {
		return p.whyDied(err)
	}
	return nil
}

// whyDied ends a process whose reply could not be read.
func (p *workerProcess) whyDied(unreadable error) error {
	died := p.process
	why := p.end()
	if d := died.errors.death(died.command.ProcessState); d != nil && errors.Is(unreadable, io.EOF) {
		return d
	}
	if !errors.Is(unreadable, io.EOF) {
		why = fmt.Sprintf("its output is malformed: %v", unreadable)
	}
	if line := died.errors.text(); line != "" {
		why += ": " + line
	}
	return errors.New("the worker process ended: " + why)
}

// grace is how long a process may take to end with its input before it is killed. One that tests a lock may have
// started servers of its own, which it stops then.
const grace = 2 * time.Second

// end makes sure that no process runs, and tells why it ended.
func (p *workerProcess) end() string {
	if p.process == nil {
		return ""
	}
	p.stop()
	_ = p.command.Wait() // how it ended is told by its state
	_ = p.out.Close()
	state := p.command.ProcessState
	p.process = nil
	if state.ExitCode() == 0 {
		return "exit status 0"
	}
	return state.String()
}
