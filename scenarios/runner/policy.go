package runner

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// policy is all that a run does differently for a lock, a job and a loop. It is chosen once.
type policy struct {
	subject *subject.Subject
	options declared.Options
	// callOf finds the call of a job for which a stand-in is entered; nil if there is none.
	callOf func(standIn, context.Context) *functionCall
	// describe adds the subject's declarations to the header.
	describe func(*history.Header)
	// cancel injects a cancellation into a machine, and cancelled is told when it takes effect on a job or a loop.
	cancel    func(r *run, machine string, fault faults.Fault) bool
	cancelled func(c *client)
	// drains says that requests which are on their way at the end of the workload still arrive.
	drains bool
	// abridges says that its runs follow Oversleep.Brief.
	abridges bool
	// ownKeys says that the subject names its keys and nodes itself.
	ownKeys bool
	// oneWaiter says that one waiter that gets through shows recovery, so that the others may oversleep.
	oneWaiter bool
	// sharesHandle says that the threads of a machine use one handle, and asserts that an invariant ends the workload.
	sharesHandle, asserts bool
	// store makes the protected resource, and storeTimeout is that of its clients; 0 = the default.
	store        func(*run) sim.Service
	storeTimeout time.Duration

	// transport replaces that of the setup, unless it is empty.
	transport Transport
	// contain makes the lock's panics and exits verdicts; opaque is history.Header.Opaque.
	contain, opaque bool
	// watch makes what records the lock's state on Redis.
	watch func(r *redises) watcher
	// preliminary says which runs find the lock's footprint.
	preliminary preliminary
	// afterwards goes on when the workload is over.
	afterwards func(r *run)
	// mustReturn selects the open calls that a run waits for then; nil = none.
	mustReturn func(openCall) bool
	// report adds to the outcome what the ended world has left.
	report func(*run, *sim.Result)
	// entered is told of a successful acquire before it is counted, acquired when the engine records it.
	entered, acquired func(c *client)
	// assume is the deadline by which the workload goes where the lock states none; zero = it relies on the hold until
	// the lock signals a loss. granted says that the latest call has begun or extended a lease.
	assume func(c *client, granted bool) time.Time
	// contextEnd is when the context of a successful acquire is cancelled.
	contextEnd contextEnd
	// leasesEnd says that a server can end the lock's holds by itself.
	leasesEnd bool
	// explains reports whether the history shows by which bug pattern the lock broke.
	explains func(s *scenarios.Scenario) bool
}

type preliminary int

const (
	noExperiments preliminary = iota
	lockExperiments
	keyExperiments
)

type contextEnd int

const (
	onReturn      contextEnd = iota
	beforeRelease            // a release must not need it
	afterRelease             // renewals may be tied to it
)

func policyFor(entry *impl.Entry, scenario *scenarios.Scenario, rules rules) policy {
	s := subject.Declared(entry.Guarantees)
	p := subject.Table[func(*impl.Entry) policy]{Lock: forLock, Job: forJob, Loop: forLoop}.For(s)(entry)
	if !scenario.IsBlackBox(*entry) {
		p.decodeRecords(entry)
	}
	if !rules.assumesDeadlines {
		p.assume = assumeNothing
	}
	if p.subject = s; p.store == nil {
		p.store = func(r *run) sim.Service { return &storeService{applied: r.recorder.applied} }
	}
	return p
}

func forLock(entry *impl.Entry) policy {
	p := blackBox(entry)
	p.abridges = true
	return p
}

// decodeRecords has a built-in lock checked by its data on the server, which takes the place of a footprint and shows
// the bug patterns of its design. The workload assumes no deadline, since to state none is one of those bugs.
func (p *policy) decodeRecords(entry *impl.Entry) {
	p.watch, p.preliminary, p.mustReturn = watchRecords, noExperiments, nil
	p.opaque, p.contain, p.abridges, p.leasesEnd = false, false, false, entry.Guarantees.Leased
	p.entered, p.acquired = func(*client) {}, func(*client) {}
	p.assume, p.contextEnd = assumeNothing, onReturn
	p.explains = func(*scenarios.Scenario) bool { return true }
	if entry.Backend == scenarios.RedisMachine {
		p.transport = ""
	}
}

// blackBox is the policy for code of which only the calls and the requests are known.
func blackBox(entry *impl.Entry) policy {
	p := policy{
		describe: func(*history.Header) {}, cancel: (*run).cancelLock, cancelled: func(*client) {}, drains: true,
		transport: Wire, contain: true, opaque: true, leasesEnd: true,
		watch:       watchWrites,
		report:      (*run).reportLeaks,
		preliminary: lockExperiments,
		afterwards:  (*run).checkRecovery,
		mustReturn:  isUnjudged,
		entered:     (*client).noteEndedLevels,
		acquired:    (*client).noteToken,
		assume:      (*client).assumeLease, contextEnd: beforeRelease,
		explains: func(s *scenarios.Scenario) bool { return s.Server == scenarios.RedisMachine && s.Servers <= 1 },
	}
	if entry.Guarantees.Renewed {
		p.assume, p.contextEnd = assumeNothing, afterRelease
		p.acquired = func(c *client) {
			c.noteToken()
			c.run.noteBackground(c)
		}
	}
	return p
}

func endThere(*run) {}
