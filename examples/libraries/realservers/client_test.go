//go:build linux

package realservers

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/realhistory"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// client is the application of one contender. It relies on a hold until its library says otherwise.
type client struct {
	id       int
	recorder *realhistory.Recorder
	node     *realserver.Node
	gateways []*realserver.Gateway
	command  *exec.Cmd
	input    io.Writer
	replies  chan string
	// exited says that the process has ended, and killed that the test has ended it.
	exited, killed atomic.Bool

	mutex sync.Mutex
	hold  hold
}

// hold is what the library has said of the latest acquire.
type hold struct {
	call, token   int64
	deadline      time.Duration
	granted, lost bool
}

func (c *client) start(t *testing.T, words []string) {
	var stderr bytes.Buffer
	c.command, c.replies = exec.Command(words[0], words[1:]...), make(chan string, 1)
	c.command.Stderr, c.command.SysProcAttr = &stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	output, err := c.command.StdoutPipe()
	check(t, err)
	c.input, err = c.command.StdinPipe()
	check(t, err)
	check(t, c.command.Start())
	go c.listen(output)
	t.Cleanup(func() {
		c.kill()
		_ = c.command.Wait()
		if t.Failed() && stderr.Len() > 0 {
			t.Logf("c%d: %.2000s", c.id, &stderr)
		}
	})
}

func (c *client) kill() {
	c.killed.Store(true)
	_ = c.command.Process.Kill()
}

func (c *client) listen(output io.Reader) {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		switch word, rest, _ := strings.Cut(lines.Text(), " "); word {
		case "token", "until", "lost":
			c.learn(word, rest)
		default:
			c.replies <- lines.Text()
		}
	}
	c.exited.Store(true)
	c.record(history.Event{Type: history.Info, F: history.Crash})
	close(c.replies)
}

func (c *client) learn(word, numbers string) {
	var call, value int64
	_, _ = fmt.Sscan(numbers, &call, &value) // a loss has no value
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if call != c.hold.call {
		return
	}
	e := history.Event{Type: history.Info}
	switch word {
	case "token":
		c.hold.token = value
		return
	case "until":
		c.hold.deadline = max(time.UnixMilli(value).Sub(c.recorder.Start), 1) // 0 would be none
		e.F, e.Deadline = history.Renew, c.hold.deadline
	case "lost":
		c.hold.lost, e.F = true, history.Lost
	}
	if c.hold.granted {
		c.record(e)
	}
}

func (c *client) record(e history.Event) {
	e.Process, e.Node = c.id, fmt.Sprint("c", c.id)
	c.recorder.Add(e)
}

func (c *client) current() hold {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.hold
}

// ask returns the reply to a command, or "" if the process has ended.
func (c *client) ask(command string) string {
	_, _ = fmt.Fprintln(c.input, command, c.current().call)
	return <-c.replies
}

// acquire repeats a call that fails, as the clients of the table do.
func (c *client) acquire() {
	for !c.exited.Load() && !c.tryAcquire() {
		time.Sleep(500 * time.Millisecond)
	}
}

func (c *client) tryAcquire() bool {
	c.mutex.Lock()
	c.hold = hold{call: c.hold.call + 1}
	c.mutex.Unlock()
	c.record(history.Event{Type: history.Invoke, F: history.Acquire})
	reply := c.ask("lock")
	if reply != "ok" {
		c.record(history.Event{Type: history.Fail, F: history.Acquire, Error: reply})
		return false
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.hold.granted = true
	if c.hold.lost { // it never relies on this hold
		c.hold.deadline = 1
	}
	c.record(history.Event{Type: history.OK, F: history.Acquire, Count: 1, Token: c.hold.token, Deadline: c.hold.deadline})
	return true
}

func (c *client) relies() bool {
	h := c.current()
	return h.granted && !h.lost && !c.exited.Load() && (h.deadline == 0 || c.recorder.Now() < h.deadline)
}

// sendWrite checks the hold and sends a write. The returned function makes it arrive.
func (c *client) sendWrite() (arrive func()) {
	if !c.relies() {
		return func() {}
	}
	token := c.current().token
	c.record(history.Event{Type: history.Invoke, F: history.Write, Token: token})
	return func() { c.record(history.Event{Type: history.Info, F: history.Applied, Token: token}) }
}

func (c *client) write() { c.sendWrite()() }

func (c *client) enter() {
	c.acquire()
	c.write()
}

// finish works, writes and releases.
func (c *client) finish(work time.Duration) {
	for end := time.Now().Add(work); c.relies() && time.Now().Before(end); {
		time.Sleep(50 * time.Millisecond)
	}
	c.write()
	if c.exited.Load() {
		return
	}
	c.record(history.Event{Type: history.Invoke, F: history.Release})
	returned := history.Event{Type: history.OK, F: history.Release}
	reply := c.ask("unlock")
	if reply != "ok" {
		returned.Type, returned.Error = history.Fail, reply
	}
	c.record(returned)
}

func (c *client) section(work time.Duration) {
	c.enter()
	c.finish(work)
}
