package picklock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/launch"
)

// Job is a function of an application that does some work under a lock. The application keeps its own lock, key and
// lease, and [Machine.Work] stands in for the work. See docs/guides/jobs.md.
type Job struct {
	// New prepares the job as a program on machine m would, and returns the function to call. It may connect. A call that
	// returns without having entered the work is a skip, whatever its error.
	New func(m *Machine) (func(context.Context) error, error)
	// Lease is the TTL that the application gives its lock; on ZooKeeper it is the session's timeout. Required.
	Lease time.Duration
	// Longest is how long one piece of work can take in production. Required.
	Longest time.Duration
	// Every is the period of a job that is meant to run only once in that time, and keeps its lock or a marker until then.
	Every time.Duration
	// Stops promises that the job cancels the context of its work before its lease can have ended.
	Stops bool
	// FailsOpen says that the job works without the lock, on purpose, when a request fails or times out.
	FailsOpen bool

	// Concurrent says that calls of one process may overlap, as in a web server. Work that belongs to no call, such as
	// that of the application's own timer, then counts as a call of its own.
	Concurrent bool
	// Calls are the ways in which the function is called, see [CallOf]. Work must not overlap other work on one of its
	// inputs, whichever entry point does it.
	Calls []Call
	// Invariant says what must be true of the data when all calls have ended. The data is on the simulated server or in
	// [Machine.Store]. It must only read.
	Invariant func(ctx context.Context, m *Machine) error
	// Fenced promises that the invariant also holds when a fault costs a call its lease.
	Fenced bool

	// These are as in [Lock].
	Recovery      time.Duration
	ZooKeeper     bool
	Cluster       bool
	Servers       int
	ServerVersion string
	Strict        []string
	Known         []Defect
	Unconfined    bool
	Confined      bool
	Writable      []string
}

// Leader is a loop that runs on every machine, and does a duty again and again on the one that it has elected.
// [Machine.Duty] stands in for the duty. See docs/guides/jobs.md.
type Leader struct {
	// New prepares the loop as a program on machine m would, and returns it. It may connect. The loop runs until its
	// context ends, and must have stopped doing the duty when it then returns.
	New func(m *Machine) (func(context.Context) error, error)
	// Lease is the TTL that the application gives its lock; on ZooKeeper it is the session's timeout. Required.
	Lease time.Duration
	// Within promises that, once all faults are over, some machine does the duty in every period of this length. Required.
	Within time.Duration
	// Restarts declares a supervisor, which starts a new process this long after the loop has ended or crashed.
	Restarts time.Duration

	// These are as in [Lock].
	ZooKeeper     bool
	Cluster       bool
	Servers       int
	ServerVersion string
	Strict        []string
	Known         []Defect
	Unconfined    bool
	Confined      bool
	Writable      []string
}

// TestJob calls a job from several machines, with and without faults. It fails the test if pieces of work overlap, if
// work runs without the lock, if the lock is left behind, or if nobody works once the faults are over. In all else it
// is like [Test].
func TestJob(t *testing.T, job Job) {
	t.Helper()
	entry, err := job.Entry(launch.LockName(t))
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
	launch.Test(t, entry, job.Servers, job.Lease)
}

// TestLeader runs a leader loop on several machines, with and without faults. It fails the test if nobody does the
// duty, if two machines take turns, if the leader changes without a fault, or if a loop that was stopped does the duty.
// In all else it is like [Test].
func TestLeader(t *testing.T, leader Leader) {
	t.Helper()
	entry, err := leader.Entry(launch.LockName(t))
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
	launch.Test(t, entry, leader.Servers, leader.Lease)
}

// ErrWork is what [Machine.Work] returns when the scenario has the work fail.
var ErrWork = declared.ErrWork

// Work stands in for the work that a [Job] protects. It takes up to Longest, and returns nil or [ErrWork]. When ctx
// ends, the work stops at once and Work returns ctx.Err(). A call of the job may enter it often, and in parallel.
func (m *Machine) Work(ctx context.Context) error { return m.standIn("Work", "Job").Work(ctx) }

// Duty stands in for what the machine does that a [Leader] has elected. It takes no time. If ctx has ended, the duty is
// not done and Duty returns ctx.Err().
func (m *Machine) Duty(ctx context.Context) error { return m.standIn("Duty", "Leader").Duty(ctx) }

// LockKeys declares which keys of Redis, or nodes of ZooKeeper, are the lock of a [Job] or a [Leader]. Call it in New.
// In a pattern, * stands for any text and ? for one byte. All other keys are the application's data.
//
// Without a declaration picklock finds the keys by experiment, and warns if it cannot.
func (m *Machine) LockKeys(patterns ...string) {
	if m.subject != "Job" && m.subject != "Leader" {
		panic("Machine.LockKeys is for the test of a picklock.Job or a picklock.Leader")
	}
	declared.StandInOf(m.env.Context).LockKeys(patterns)
}

func (m *Machine) standIn(method, subject string) declared.StandIn {
	if m.subject != subject {
		panic(fmt.Sprintf("Machine.%s is for the test of a picklock.%s", method, subject))
	}
	return declared.StandInOf(m.env.Context)
}

// A run needs room for dozens of leases, or a few of the other spans.
const (
	leastLease = 100 * time.Millisecond
	mostLease  = quantity.LongestLease
	mostSpan   = 4 * quantity.LongestLease
	mostEvery  = 366 * 24 * time.Hour
)

// Entry validates the job and gives it a name, like [Lock.Entry]. A test needs only [TestJob].
func (j Job) Entry(name string) (impl.Entry, error) {
	f := function{"Job", j.prepare(), Lock{
		Lease: j.Lease, Recovery: j.Recovery, ZooKeeper: j.ZooKeeper, ServerVersion: j.ServerVersion,
		Cluster: j.Cluster, Servers: j.Servers,
		Strict: j.Strict, Known: j.Known, Unconfined: j.Unconfined, Confined: j.Confined, Writable: j.Writable,
	}}
	job, err := j.guarantees()
	return f.entry(name, impl.Guarantees{Job: job}, err,
		f.requires("Longest", j.Longest, time.Millisecond, mostSpan, "how long one piece of work can take"),
		f.allows("Every", j.Every, 0, mostEvery), f.allows("Recovery", j.Recovery, 0, time.Hour))
}

// Entry validates the loop and gives it a name, like [Lock.Entry]. A test needs only [TestLeader].
func (l Leader) Entry(name string) (impl.Entry, error) {
	f := function{"Leader", l.New, Lock{
		Lease: l.Lease, ZooKeeper: l.ZooKeeper, ServerVersion: l.ServerVersion, Strict: l.Strict, Known: l.Known,
		Cluster: l.Cluster, Servers: l.Servers, Unconfined: l.Unconfined, Confined: l.Confined, Writable: l.Writable,
	}}
	var tooSoon, restarts error
	if l.Within <= l.Lease {
		tooSoon = declared.BadTime("the Leader has a %s of %v, but a leader that crashes keeps the others out for its %s "+
			"of %v: want more, such as three leases", declared.Option("Within"), l.Within, declared.Option("Lease"), l.Lease)
	}
	if l.Restarts != 0 {
		restarts = f.allows("Restarts", l.Restarts, 10*time.Millisecond, mostSpan)
	}
	return f.entry(name, impl.Guarantees{Loop: impl.Loop{Within: l.Within, Restarts: l.Restarts}},
		f.requires("Within", l.Within, leastLease, mostSpan, "for how long the duty may be left undone"), tooSoon, restarts)
}

// function is what a Job and a Leader have in common.
type function struct {
	subject string
	prepare func(*Machine) (func(context.Context) error, error)
	shared  Lock
}

func (f function) requires(field declared.Option, d, least, most time.Duration, meaning string) error {
	if d == 0 {
		return declared.BadTime("the %s has no %s: state %s", f.subject, field, meaning)
	}
	return f.allows(field, d, least, most)
}

func (f function) allows(field declared.Option, d, least, most time.Duration) error {
	if d < least || d > most {
		return declared.BadTime("the %s's %s is %v: want %v to %v", f.subject, field, d, least, most)
	}
	return nil
}

// entry describes the function to the scenarios, unless one of the checks of its own fields has failed.
func (f function) entry(name string, g impl.Guarantees, checks ...error) (impl.Entry, error) {
	if f.prepare == nil {
		return impl.Entry{}, fmt.Errorf("the %s has no New, which prepares it on a machine", f.subject)
	}
	lease := f.requires("Lease", f.shared.Lease, leastLease, mostLease, "the TTL that the application gives its lock")
	if err := cmp.Or(lease, cmp.Or(checks...), f.shared.checkRedis(f.subject)); err != nil {
		return impl.Entry{}, err
	}
	e := f.shared.entry(name)
	e.Guarantees.Job, e.Guarantees.Loop = g.Job, g.Loop
	e.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		run, err := f.prepare(&Machine{env: env, settings: settings, leaseRead: new(atomic.Bool), subject: f.subject})
		if err != nil {
			return nil, err
		} else if run == nil {
			return nil, errors.New("the " + f.subject + "'s New returned no function")
		}
		return declared.Function(run), nil
	}
	return f.shared.withGate(*e)
}
