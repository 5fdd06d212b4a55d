package guest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/base/cputime"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/sim"
)

// exitGrace is how long a guest may take to write its stack before it is killed.
const exitGrace = 5 * time.Second

// process is a running guest. It is started outside of any simulated world, because its watchdog needs the real clock.
type process struct {
	command  *exec.Cmd
	lifeline io.Closer // its standard input
	events   *os.File
	replies  *os.File
	writer   io.Writer
	reader   *bufio.Reader
	output   tail // complete once exited is closed
	exited   chan struct{}
	timeout  atomic.Int64 // of a step, in nanoseconds
	affinity *affinity    // may be nil

	guard                  *confine.Guard // may be nil
	refused, refusedInLoad atomic.Pointer[confine.Access]

	steps    atomic.Int64 // odd during a step
	lines    atomic.Int64 // that the guest has sent
	world    atomic.Pointer[sim.Proxy]
	exceeded atomic.Pointer[string] // the limit, see exceed
	starved  atomic.Pointer[error]
	failure  error

	stall   func(file string, line int64) time.Duration // of the machine whose step it is
	on      *picklock.Machine                           // that machine; nil before the first run
	line    []byte
	actions []action
}

func startProcess(command *exec.Cmd, timeout time.Duration, guarded bool) (*process, error) {
	p := &process{command: command, exited: make(chan struct{}), stall: noStall}
	p.timeout.Store(int64(timeout))
	theirEvents, events, errEvents := os.Pipe()
	replies, theirReplies, errReplies := os.Pipe()
	lifeline, errInput := command.StdinPipe()
	defer theirEvents.Close()
	defer theirReplies.Close()
	command.ExtraFiles = []*os.File{theirEvents, theirReplies}
	command.Stdout, command.Stderr, command.WaitDelay = &p.output, &p.output, time.Second
	err := errors.Join(errEvents, errReplies, errInput, detach(command))
	if err == nil && guarded {
		p.guard, err = confine.Start(command)
	} else if err == nil {
		err = command.Start()
	}
	if err != nil {
		_, _ = events.Close(), replies.Close()
		return nil, err
	}
	p.lifeline, p.events, p.replies = lifeline, events, replies
	p.writer, p.reader = quick(events, nil), bufio.NewReader(quick(replies, p.guard))
	go func() {
		_ = command.Wait() // ProcessState tells
		close(p.exited)
	}()
	go p.watch()
	return p, nil
}

// watch ends a guest that spends too long in one step. Time in which it waits for a processor does not count, so
// neither a busy computer nor a suspended one causes a false alarm.
func (p *process) watch() {
	const period = 250 * time.Millisecond
	tick := time.NewTicker(period)
	defer tick.Stop()
	var meter cputime.Meter
	var queue queueing
	var size uint64 // early in the step
	for last, measured := int64(0), false; ; {
		// ranked: a tick after the exit changes nothing
		select {
		case <-p.exited:
			return
		case <-tick.C:
		}
		step := p.steps.Load()
		if step != last || step%2 == 0 {
			last, measured = step, false
			continue
		}
		if world := p.world.Load(); world != nil {
			world.Busy()
		}
		usage := p.usage(&queue)
		if !measured {
			meter, size, measured = cputime.Start(usage), resident(p.command.Process.Pid), true
		}
		if why := lockcode.Outgrown(size, resident(p.command.Process.Pid)); why != "" {
			if p.exceeded.Load() != nil { // it has not stopped, and has grown as much again
				kill(p.command)
			}
			p.exceed(why)
			size = resident(p.command.Process.Pid)
		}
		meter.Add(period, usage)
		switch timeout := p.limit(); {
		case meter.Spent() >= timeout+exitGrace || p.exceeded.Load() != nil && meter.Starved(timeout+exitGrace):
			kill(p.command)
		case meter.Spent() >= timeout:
			p.exceed(fmt.Sprintf("the code hangs: it ran for %v without waiting for anything simulated (%s sets this limit)",
				timeout, timeoutVariable))
		case meter.Starved(time.Duration(p.timeout.Load())):
			p.starved.Store(new(lockcode.Starved(&meter)))
			kill(p.command)
		}
	}
}

// guestLoop stands for any loop of a guest, whose stack is known only after its end.
const guestLoop = "guest"

// limit is how long a step may take. A lock that has hung before gets a tenth of the time.
func (p *process) limit() time.Duration {
	timeout := time.Duration(p.timeout.Load())
	if slices.Contains(lockcode.ExpectedLoops(), guestLoop) {
		return max(timeout/10, min(timeout, 2*time.Second))
	}
	return timeout
}

// step sends an event and returns the actions that follow, which are valid until the next step. An error is final.
func (p *process) step(at stamp, e event) ([]action, error) {
	if p.failure != nil {
		return nil, p.failure
	}
	if p.affinity != nil {
		p.affinity.step()
	}
	p.steps.Add(1)
	defer p.steps.Add(1)
	p.line, p.actions = e.appendTo(p.line[:0], at), p.actions[:0]
	_, _ = p.writer.Write(p.line) // a dead guest shows in the read
	for size := 0; ; {
		line, err := p.reader.ReadString('\n')
		if err != nil {
			p.failure = p.death()
			return nil, p.failure
		}
		p.lines.Add(1)
		if size += len(line); size > mostStepBytes {
			p.exceed("the code sent or printed over 32 MiB without waiting for anything simulated")
			continue
		}
		a, err := parseAction(line)
		if err != nil {
			p.failure = fmt.Errorf("the guest sent a %w", err)
			return nil, p.failure
		}
		if a.verb == "point" {
			p.line = append(strconv.AppendInt(p.line[:0], p.stall(a.text, a.id).Microseconds(), 10), '\n')
			_, _ = p.writer.Write(p.line)
		} else if a.verb == "parameter" {
			_, _ = fmt.Fprintln(p.writer, parameter(p.on, a.text, time.Duration(a.id)*time.Microsecond))
		} else if p.actions = append(p.actions, a); a.verb == "idle" {
			return p.withRefusal(p.actions), nil
		}
	}
}

// death waits for a guest whose replies have ended, and explains its end.
func (p *process) death() error {
	<-p.exited
	if err := p.starved.Load(); err != nil {
		return *err
	}
	if a := p.refused.Load(); a != nil {
		return errors.New(a.Refusal("writable"))
	}
	headline := fmt.Sprintf("the process died (%v)", p.command.ProcessState)
	crash := &lockcode.Crash{}
	if why := p.exceeded.Load(); why != nil {
		crash.Kind, crash.Loop, headline = lockcode.Spin, guestLoop, *why
	}
	if at := lockcode.Blame(lockcode.Parse(string(p.output))); at.File != "" {
		crash.Source = lockcode.Site(at)
	}
	crash.Report = strings.TrimSpace(headline + "\n" + string(p.output))
	return crash
}

// close ends the guest and returns the CPU time that it has used.
func (p *process) close() time.Duration {
	if p.affinity != nil {
		p.affinity.end()
	}
	select {
	case <-p.exited:
	default:
		kill(p.command)
		<-p.exited
	}
	if p.guard != nil {
		p.guard.Close()
	}
	_, _ = p.events.Close(), p.replies.Close()
	return p.command.ProcessState.UserTime() + p.command.ProcessState.SystemTime()
}

// tail keeps the end of what is written to it.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	const size = 8 << 10
	*t = append(*t, p...)
	*t = (*t)[max(len(*t)-size, 0):]
	return len(p), nil
}
