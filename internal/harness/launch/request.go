package launch

import (
	"flag"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

// Request is all that the gate needs to know of one call of Test.
type Request struct {
	Test    string
	Lock    Lock
	Options Options
	// These are from the flags of go test.
	Verbose, Short, FailFast bool
	Workers                  int
	// WorkerFlags are the test's own. CoverFlags are for the worker that collects coverage.
	WorkerFlags, CoverFlags []string
	// BuildFlags are those that the command for a failure repeats.
	BuildFlags []string
	Build      *testbuild.Self
	// InputLogs is the directory in which the workers list what they read; "" if go test caches no result.
	InputLogs string
	// SeedsEnd and ReportEnd come before go test's -timeout kills the process. Both are zero without one.
	Began, SeedsEnd, ReportEnd time.Time
	Unreported                 []Unreported
}

// Lock is what the gate needs of an impl.Entry. Only workers make the lock itself.
type Lock struct {
	Name, Backend, ServerVersion, Strict string
	Guarantees                           impl.Guarantees
	Known                                []impl.KnownDefect
	Confined                             bool
	Servers                              int
	Lease                                time.Duration
	DefaultLease                         bool
}

// Unreported is a lock whose gate did not run or did not end.
type Unreported struct{ Lock, Reason string }

// Message is a part of the gate's output.
type Message struct {
	Kind Kind
	Text string
	// Inputs are the files and directories that the gate has read, if it is Done.
	Inputs []string
}

// Kind says where a message goes.
type Kind int

// The kinds of messages.
const (
	Lost     Kind = iota // the gate's process has failed
	Log                  // to t.Log
	Error                // to t.Error
	Fail                 // it has no text
	Progress             // to t.Output
	Stdout
	Stderr
	Done // its text is the error that kept the gate from a result, if any
)

func newRequest(t *testing.T, e impl.Entry, servers int, lease time.Duration, options Options) Request {
	r := Request{
		Test: t.Name(), Options: options, Verbose: testing.Verbose(), Short: testing.Short(),
		FailFast: flag.Lookup("test.failfast").Value.String() == "true", Workers: runtime.GOMAXPROCS(0),
		BuildFlags: testbuild.VisibleFlags(), Began: time.Now(),
		Lock: Lock{
			Name: e.Name, Backend: e.Backend, ServerVersion: e.ServerVersion, Strict: e.Strict, Guarantees: e.Guarantees,
			Known: e.Known, Confined: e.Confined, Servers: servers, Lease: e.Lease, DefaultLease: lease == 0,
		},
	}
	flag.Visit(func(f *flag.Flag) {
		word := "-" + f.Name + "=" + f.Value.String()
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			r.WorkerFlags = append(r.WorkerFlags, word)
		} else if f.Name == "test.gocoverdir" && testing.CoverMode() != "" {
			r.CoverFlags = append(r.CoverFlags, word)
		}
	})
	if timeout, limited := t.Deadline(); limited {
		// The report and the rest of the test each get a twentieth of the time, and between 1 and 15 seconds.
		left := time.Until(timeout)
		reserve := min(max(left/20, time.Second), 15*time.Second, left/4)
		r.SeedsEnd, r.ReportEnd = timeout.Add(-2*reserve), timeout.Add(-reserve)
	}
	return r
}
