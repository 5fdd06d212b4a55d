package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"time"
)

// workerProcess is a process that performs one task after the other, and then another one in its place if it dies.
type workerProcess struct {
	start func(ctx context.Context) *exec.Cmd
	*process
	stop func()
}

// process is a program that reads tasks and writes answers, both as JSON lines.
type process struct {
	command *exec.Cmd
	errors  lastWords // of its standard error
	in      io.WriteCloser
	tasks   *json.Encoder
	answers *json.Decoder
}

func startProcess(command *exec.Cmd) (*process, error) {
	p := &process{command: command}
	command.Stderr = &p.errors
	in, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if command.Cancel != nil { // it has a context, whose end ends its input
		command.Cancel, command.WaitDelay = in.Close, max(command.WaitDelay, grace)
	}
	p.in, p.tasks, p.answers = in, json.NewEncoder(in), json.NewDecoder(out)
	return p, command.Start()
}

// errNoWorker says that there is no process to perform anything.
var errNoWorker = errors.New("a worker process cannot be started")

// block has the process run a block of seeds. A seed of which it dies has failed, and costs no other seed its result:
// it is found by halving the block. It must die of it twice, since somebody may have killed the process.
func (p *workerProcess) block(ctx context.Context, t task) (a answer, err error) {
	n, tries := t.Seeds.Len(), 1
	if n == 1 {
		tries = 2
	}
	for range tries {
		a, err = p.perform(ctx, t)
		if died, is := errors.AsType[*death](err); is && ctx.Err() == nil { // a data race may not show a second time
			return answer{block: block{t.Row, t.Place, crashed(died.seed, died.Crash)}, Halt: true}, nil
		}
		if err == nil && a.Catch == nil && !a.Halt && a.Ran != n {
			err = fmt.Errorf("a worker process ran %d of %d seeds", a.Ran, n)
		}
		if err == nil || errors.Is(err, errNoWorker) || ctx.Err() != nil {
			return a, err
		}
	}
	if n == 1 {
		return answer{block: block{t.Row, t.Place, failed(t.Seeds.At(0), err.Error())}}, nil
	}
	a, err = p.block(ctx, t.part(0, n/2))
	if err != nil || a.Catch != nil || a.Halt {
		return a, err
	}
	rest, err := p.block(ctx, t.part(n/2, n))
	a.join(&rest.Tally)
	a.Catch, a.Halt = rest.Catch, rest.Halt
	return a, err
}

// perform has the process perform a task. Any other error than errNoWorker says why it died.
func (p *workerProcess) perform(ctx context.Context, t task) (result answer, err error) {
	if p.process == nil {
		ctx, stop := context.WithCancel(ctx)
		started, err := startProcess(p.start(ctx))
		if err != nil {
			stop()
			return result, fmt.Errorf("%w: %w", errNoWorker, err)
		}
		p.process, p.stop = started, stop
	}
	_ = p.tasks.Encode(t) // when that fails, the process is dying and has no answer
	if err := p.answers.Decode(&result); err != nil {
		died := p.process
		why := p.end()
		if d := died.errors.death(died.command.ProcessState); d != nil && errors.Is(err, io.EOF) {
			return result, d
		}
		if !errors.Is(err, io.EOF) {
			why = fmt.Sprintf("its output is malformed: %v", err)
		}
		if line := died.errors.text(); line != "" {
			why += ": " + line
		}
		return result, errors.New("the worker process ended: " + why)
	}
	if result.Spent {
		p.end()
		result.Spent = false
	}
	return result, nil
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
	state := p.command.ProcessState
	p.process = nil
	if state.ExitCode() == 0 {
		return "exit status 0"
	}
	return state.String()
}
