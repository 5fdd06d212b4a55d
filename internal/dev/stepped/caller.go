// Package stepped has what the step-by-step tests of the Redis and ZooKeeper locks share: the calls of a script, and
// the requests that wait until the script moves them.
package stepped

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// Caller makes a script's calls on one lock, one at a time, and writes their results into a transcript.
type Caller struct {
	// Cancel ends the context of the latest call. It is nil before the first.
	Cancel context.CancelFunc

	name       string
	lock       impl.Lock
	clock      clockwork.Clock
	transcript io.Writer
	calling    string
	result     chan string
}

// NewCaller takes the clock that the lock reads.
func NewCaller(name string, lock impl.Lock, clock clockwork.Clock, transcript io.Writer) *Caller {
	return &Caller{name: name, lock: lock, clock: clock, transcript: transcript, result: make(chan string, 1)}
}

// Call starts lock, try, try-for DURATION, unlock, held or locked. The call "state" returns at once.
func (c *Caller) Call(args []string) error {
	if c.calling != "" {
		return fmt.Errorf("%s is still in %s", c.name, c.calling)
	}
	what := args[0]
	if what == "state" {
		fmt.Fprintf(c.transcript, "%s: %s\n", c.name, c.state())
		return nil
	}
	var wait time.Duration
	if what == "try-for" {
		var err error
		wait, err = time.ParseDuration(args[1])
		if err != nil {
			return err
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.calling, c.Cancel = strings.Join(args, " "), cancel
	go func() {
		defer cancel()
		c.result <- perform(ctx, c.lock, what, wait)
	}()
	return nil
}

// Collect writes the result of the call, if it has returned.
func (c *Caller) Collect() {
	select {
	case result := <-c.result:
		fmt.Fprintf(c.transcript, "%s: %s = %s\n", c.name, c.calling, strings.ReplaceAll(result, "\n", " "))
		c.calling = ""
	default:
	}
}

// queried is a lock that has the queries of the GETSET lock.
type queried interface {
	Held(ctx context.Context) (bool, error)
	IsLocked(ctx context.Context) (bool, error)
}

func perform(ctx context.Context, lock impl.Lock, what string, wait time.Duration) string {
	var yes bool
	var err error
	switch what {
	case "lock":
		err = lock.Lock(ctx)
		yes = err == nil
	case "try":
		yes, err = lock.TryLock(ctx)
	case "try-for":
		yes, err = lock.TryLockFor(ctx, wait)
	case "unlock":
		err = lock.Unlock(ctx)
		yes = err == nil
	case "held":
		yes, err = lock.(queried).Held(ctx)
	case "locked":
		yes, err = lock.(queried).IsLocked(ctx)
	default:
		err = fmt.Errorf("no such call: %s", what)
	}
	if err != nil {
		return fmt.Sprintf("%v, %v", yes, err)
	}
	return strconv.FormatBool(yes)
}

// state describes what the lock reports without a request.
func (c *Caller) state() string {
	leased, ok := c.lock.(impl.Leased)
	if !ok {
		return "says nothing"
	}
	deadline := leased.Deadline()
	if deadline.IsZero() {
		return "holds nothing"
	}
	token := ""
	if fenced, ok := c.lock.(impl.Fenced); ok {
		token = fmt.Sprintf("token %d, ", fenced.Token())
	}
	return fmt.Sprintf("%s%v left, lost %v", token, c.clock.Until(deadline), IsLost(c.lock))
}

// IsLost reports whether a lock has signalled the loss of its hold.
func IsLost(lock impl.Lock) bool {
	select {
	case <-lock.(impl.LossNotifier).Lost():
		return true
	default:
		return false
	}
}
