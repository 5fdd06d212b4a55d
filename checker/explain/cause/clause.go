package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// Clause is one recorded fact, with the events that show it. Its Fact says which fields are set.
type Clause struct {
	Fact Fact
	// Request is the request or server event that the clause is about, and Role what a request or call was for.
	Request, Other *ledger.Entry
	Role           ledger.Role
	Value          *ledger.Version
	Member         string
	Event          *history.Event
	Stall          *evidence.Stall
	From, To       time.Duration
	Count          int
	// Source is the line of the lock that the clause points at; zero if none is known.
	Source evidence.Frame
}

// Fact is the type of a clause. A new one needs a row in reports/story/sentences.go and a check in
// internal/dev/verify.
type Fact string

// Facts about the servers' data. Value is the version that the change has made.
const (
	Wrote          Fact = "wrote"           // Request wrote Value
	LastWrote      Fact = "last-wrote"      // Request wrote Value, which has no TTL and was not written again before To
	Deleted        Fact = "deleted"         // Request deleted what Other had written; the same on Count more servers
	Changed        Fact = "changed"         // Request changed the data or TTL of what Other had written
	TTLSet         Fact = "ttl-set"         // Request gave Value its TTL
	TTLKept        Fact = "ttl-kept"        // the call that returned success with Event set no TTL of Value's key
	ExpiryAdvanced Fact = "expiry-advanced" // Request moved the expiry of Value, or the score of its Member, earlier
	Expired        Fact = "expired"         // the key reached its TTL; the same on Count more servers
	Lapsed         Fact = "lapsed"          // the lease in the decoded key that Event has set ended at To
	ExpiredAtOnce  Fact = "expired-at-once" // Request set an expiry that left no key
	SessionExpired Fact = "session-expired" // the entry Request ended a session, and with it Value if that is set
	Vanished       Fact = "vanished"        // the key was gone, and neither a client nor its TTL had removed it
	NotReplicated  Fact = "not-replicated"  // the server of Other had never had Value when Other wrote its key
	Present        Fact = "present"         // Value or its Member, which Other had written, existed at To
	Gone           Fact = "gone"            // the key or node ceased to exist
	Stayed         Fact = "stayed"          // Request wrote Value or its Member, and that existed until To; 0 = the end
	Prolonged      Fact = "prolonged"       // Request is the last of Count that postponed the expiry from From to To
	NoTTL          Fact = "no-ttl"          // Value has no TTL, or is persistent; with Other, Request removed the TTL
	AmongEphemeral Fact = "among-ephemeral" // Value is a persistent node, and ephemeral ones existed at To
	Reappeared     Fact = "reappeared"      // no client created Value or its Member, whose original Other had deleted
	Unbalanced     Fact = "unbalanced"      // from Request on up to To, its thread changed Value's size by Count
	OldTimestamp   Fact = "old-timestamp"   // Request wrote Value, a time that its call had first sent with Other
	Revived        Fact = "revived"         // Request created Value with the data that Other had just deleted
	CounterFell    Fact = "counter-fell"    // Request found a counter below what Other had left it at
)

// Facts about tokens.
const (
	SameToken   Fact = "same-token"   // Request and Other, of different threads, both sent the token Member
	ReusedToken Fact = "reused-token" // Request sent the token Member of Value, which Other had sent before that write
	FenceApart  Fact = "fence-apart"  // the fencing token of Event is in the reply to Request, and Other won the lock
	FenceAbsent Fact = "fence-absent" // the fencing token of Event is in no reply to its call
)

// Facts about calls. Event is the return of the call, or its invocation if it has none.
const (
	Returned     Fact = "returned"      // the call returned
	Faulted      Fact = "faulted"       // the same of the call that the violation objects to
	FailedAgain  Fact = "failed-again"  // Count later calls of the thread failed too, up to Event
	Preceded     Fact = "preceded"      // the call had failed before From
	Acquired     Fact = "acquired"      // the rival's acquire returned success
	Interrupted  Fact = "interrupted"   // another thread acquired the lock before that
	Unnoticed    Fact = "unnoticed"     // the acquire returned success after Value, its own node, was gone
	WroteNothing Fact = "wrote-nothing" // the acquire returned success and had left no data
	WroteToFew   Fact = "wrote-to-few"  // the acquire returned success and had left data on Count servers
	Held         Fact = "held"          // the hold that the acquire began lasted until To at least
	Deadline     Fact = "deadline"      // Event has the holder's deadline
	Waited       Fact = "waited"        // the call had been made at From
	WaitsAt      Fact = "waits-at"      // the call, or without Event a goroutine of the lock, waits at Source at To
	Crashed      Fact = "crashed"       // Event is a crash
	LossSignal   Fact = "loss-signal"   // Event is a loss signal
	Aborted      Fact = "aborted"       // Event is a failure of the lock's code, in a call with Role
)

// Facts about requests and replies.
const (
	Replied       Fact = "replied"        // what Request had got by To: a reply, an error or nothing
	Read          Fact = "read"           // Request read Value's key, and the same call then sent Other
	LostRace      Fact = "lost-race"      // the same, but another client wrote in between, and Other won no lock
	Delayed       Fact = "delayed"        // the call that had sent Request went on only at To
	Silent        Fact = "silent"         // from From to To no request followed Request, or the invocation Event
	Listened      Fact = "listened"       // Request began to listen after Value had removed the key or node
	Notified      Fact = "notified"       // Request is a notification for which Other listened, and it arrived
	NotifiedEarly Fact = "notified-early" // the same, but Other published it, and that was before Value's removal
	Watched       Fact = "watched"        // Request set a watch, and its call did not list the queue again
	WatchedLater  Fact = "watched-later"  // Request watched Value, which is not older than the node that Other created
	Repeated      Fact = "repeated"       // Request is the last of Count that its call sent from From to To
	Withdrew      Fact = "withdrew"       // waiters removed their own writes Count times, first by Request
	RetriedLate   Fact = "retried-late"   // Request wrote Value after its acquire had failed; Other had been refused
	Declined      Fact = "declined"       // Request read Value and left it; Member is its token, which Value lacks
	Unsuccessful  Fact = "unsuccessful"   // Request named Value's key, and had got an error or no reply by To
	Wanted        Fact = "wanted"         // the call of Request had Value, and asked for the key Member
)

// Facts about renewals: the requests that a holder's lock sends in the background and that address its key.
const (
	NeverRenewed  Fact = "never-renewed"  // no client sent one for Value's key in the whole run
	NoRenewal     Fact = "no-renewal"     // the holder of Event sent none after From until its hold ended at To
	NextRenewal   Fact = "next-renewal"   // the next one after From was Request
	RenewalPeriod Fact = "renewal-period" // Request was sent at To, after the key's TTL had been set at From
	RenewerEnded  Fact = "renewer-ended"  // no goroutine that the acquire of Event had started was left at To
	Ineffective   Fact = "ineffective"    // Request met Value's key, got its reply, and left the expiry as it was
	Missed        Fact = "missed"         // Request found Value's key gone, got its reply, and the hold lasted until To
	RenewedUnheld Fact = "renewed-unheld" // Request wrote the key while its client had no hold
)

// Facts about faults.
const (
	Fault      Fact = "fault"       // Event was injected, and hit Request if that is set
	NeedsClock Fact = "needs-clock" // Event set a clock, and a run without the clock faults does not show these facts
	Preempted  Fact = "preempted"   // Other happened during Stall, which Event began; a run without stalls passes
)

// of makes a clause about a request.
func (d *Data) of(fact Fact, e *ledger.Entry) Clause {
	c := Clause{Fact: fact, Request: e, Source: d.Source(e)}
	if e.IsRequest() && !e.IsHandshake() {
		c.Role = d.RoleOf(e)
	}
	return c
}

// on makes a clause about a version and what made it.
func (d *Data) on(fact Fact, v *ledger.Version) Clause {
	c := d.of(fact, v.By)
	c.Value = v
	return c
}

// about makes a clause about a call. It points at the call's last request, or at its function if it sent none.
func (d *Data) about(fact Fact, op int) Clause {
	invoke := d.Invocation(op)
	c := Clause{Fact: fact, Event: cmp.Or(d.Result(op), invoke), Source: d.Source(ledger.Last(d.deciding(op)))}
	c.Role, c.Source = ledger.RoleOfCall(c.Event), cmp.Or(c.Source, d.Log.Methods[ledger.Method(invoke, d.Log)])
	return c
}

// deciding are the requests of a call, without those by which it only tidies its connection at the end. Incidental ones
// are left out too, unless they can have failed the call.
func (d *Data) deciding(op int) []*ledger.Entry {
	requests := d.Requests(op)
	if rest := ledger.Filter(requests, func(e *ledger.Entry) bool {
		return !d.Incidental(e) || !d.Succeeded(op) && (e.Arrived == 0 || e.Rejected())
	}); len(rest) > 0 || d.Invocation(op).F == history.Release && d.header.Function() == "" {
		requests = rest
	}
	for len(requests) > 1 &&
		slices.Contains([]string{"UNWATCH", "DISCARD", "UNSUBSCRIBE"}, ledger.Verb(ledger.Last(requests).Args)) {
		requests = requests[:len(requests)-1]
	}
	return requests
}

// replied says what a request had got by an instant.
func (d *Data) replied(e *ledger.Entry, by time.Duration) Clause {
	c := d.of(Replied, e)
	c.To = by
	return c
}

// outcome says how a call ended, and what it had last heard from a server.
func (d *Data) outcome(fact Fact, op int) []Clause {
	return append([]Clause{d.about(fact, op)}, d.lastHeard(op)...)
}

// lastHeard is the fate of the last request or attempt to connect of a call that has returned, or that it made none.
func (d *Data) lastHeard(op int) []Clause {
	invoke, r := d.Invocation(op), d.Result(op)
	requests := d.deciding(op)
	last := ledger.Last(requests)
	if n := len(requests); n > 1 && r.Type != history.OK && requests[n-2].Failed(r.Time) && !requests[n-2].Uncached() &&
		!last.Failed(r.Time) {
		return []Clause{d.replied(requests[n-2], r.Time), d.replied(last, r.Time)} // the last may only clean up
	}
	if dial := ledger.Last(d.FailedConnections(invoke.Node, invoke.Time, r.Time)); last == nil && dial != nil {
		last = dial
	}
	if last != nil {
		return append([]Clause{d.replied(last, r.Time)}, d.faultsOf(last, r.Time)...)
	}
	for _, e := range d.Entries {
		if e.Op == op && !d.Late(e) ||
			e.IsRequest() && e.Op == none && e.Client == invoke.Node && invoke.Time <= e.Sent && e.Sent <= r.Time {
			return nil // it is incidental, or may be the call's
		}
	}
	silent := d.about(Silent, op)
	silent.Event, silent.From, silent.To = invoke, invoke.Time, r.Time
	return []Clause{silent}
}

// faultsOf cites the last fault that had hit a request by an instant.
func (d *Data) faultsOf(e *ledger.Entry, by time.Duration) (clauses []Clause) {
	for _, index := range e.Faults {
		if f := d.Event(index); f != nil && f.Time <= by {
			clauses = []Clause{{Fact: Fault, Event: f, Request: e}}
		}
	}
	return clauses
}

// waitsAt says where a call was waiting when the run ended, if it was.
func (d *Data) waitsAt(op int) []Clause {
	invoke := d.Invocation(op)
	stack := d.Waiting(d.Log.Blocked[invoke.Index])
	if len(stack) == 0 || d.Result(op) != nil {
		return nil
	}
	return []Clause{{Fact: WaitsAt, Event: invoke, Source: stack[0]}}
}
