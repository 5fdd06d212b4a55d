// Package diagnosis says which flaw of a lock a run of "picklock compare" shows. Two runs have one flaw if one repair
// removes both.
//
// The name of a defect, from package cause, says what became of the data. That is not always one flaw. An acquire can
// succeed without a key because its time was up, or because its request failed. And a holder without a deadline can
// lose its key to a TTL, to a rival's GETSET or with its session. The rules here split and join such names by further
// recorded facts. A cause that no rule applies to keeps its name. The names themselves stay, since users accept them.
package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/impact"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// Flaw is the same for all runs with one bug. The zero value says that the facts have no name.
type Flaw struct {
	Headline string
	// OfServer says that the server lost a hold or ended it early, so that no line of the lock is to blame.
	OfServer bool
}

// The flaws of an acquire that succeeds out of turn.
var (
	TimeoutEnters     = Flaw{Headline: "an acquire whose time is up reports success"}
	CancelEnters      = Flaw{Headline: "an acquire that is cancelled or interrupted reports success"}
	ErrorEnters       = Flaw{Headline: "an acquire whose request fails reports success"}
	ThreadEnters      = Flaw{Headline: "a second thread of the holder's process is taken for the holder"}
	PredecessorEnters = Flaw{Headline: "a waiter whose predecessor has left enters without listing the queue again"}
	DisconnectEnters  = Flaw{Headline: "a waiter whose connection breaks reports success"}
	OwnNodeUnchecked  = Flaw{Headline: "an acquire does not check that its node is still queued"}
	MismatchedReply   = Flaw{Headline: "an acquire takes the late reply to an earlier call for its own"}
	ReentryUnchecked  = Flaw{Headline: "a re-acquire succeeds although the lock has passed to another client"}
)

// The flaws of a hold that loses its key or node.
var (
	OutlivesLease = Flaw{
		Headline: "a holder outlives its lease, with neither a deadline nor a loss signal",
	}
	OutlivesSession = Flaw{
		Headline: "a holder outlives its session, with neither a deadline nor a loss signal",
	}
	LateSignal            = Flaw{Headline: "a holder has no deadline, and no loss signal reaches it before a rival enters"}
	LateDeadline          = Flaw{Headline: "a holder's deadline is later than the expiry of its session"}
	ForeignRelease        = named("overlap/deleted/release")
	SkewedClock           = named("overlap/expired/clock")
	DeadlineOutlastsLease = Flaw{Headline: "a holder's deadline is later than the end of its lease"}
	OldTimestamp          = named("overlap/expired/old-timestamp")
	AdoptsOldNode         = Flaw{Headline: "an acquire succeeds through a node of an earlier session, which then expires"}
	ReentryRestarts       = Flaw{
		Headline: "a re-acquire after the lease resets the hold count",
	}
)

// The flaws that leave a lock stuck.
var (
	LostWakeUp     = named("stuck/asleep/notified")
	AbandonedData  = named("stuck/leaked/abandoned")
	OrphanedData   = named("stuck/leaked/lost-reply")
	WedgedHandle   = named("errors/handle/failed-release")
	FailedRelease  = Flaw{Headline: "a failed release is not repeated, and leaves the key or node"}
	DeadConnection = Flaw{Headline: "a client keeps a connection that is broken, so its calls fail for good"}
	AwaitsReplica  = Flaw{Headline: "an acquire needs more replicas than are left"}
)

// The flaws of fencing.
var (
	NoTokens   = Flaw{Headline: "the lock has no fencing tokens, so nothing stops a former holder's late write"}
	TokenFalls = Flaw{Headline: "a later holder's fencing token is not above an earlier holder's"}
)

// What a server can do to any lock.
var (
	ServerLosesHold    = Flaw{"the server loses a holder's key or node", true}
	ReplicaLacksHold   = Flaw{"a promoted replica does not have the holder's key or its renewal", true}
	ServerClockSteps   = Flaw{"the server's clock jumps or runs fast, and ends a lease early", true}
	ServerEndsSession  = Flaw{"the server expires a session before its timeout", true}
	ServerListsOldNode = Flaw{"a lagging server still shows an expired session's node", true}
	ServerLosesTokens  = Flaw{"the server loses the counter of the fencing tokens", true}
	ServerLosesSession = Flaw{"the server loses its data, and no longer serves its clients' sessions", true}
)

// named is the flaw of a defect that no rule splits.
func named(defect string) Flaw {
	table := cause.Table()
	return Flaw{Headline: table[slices.IndexFunc(table, func(k *cause.Kind) bool { return k.Name == defect })].About}
}

// Diagnosis is the flaw of one run.
type Diagnosis struct {
	Flaw

	// Source is the line of the lock to look at; zero if none is to blame.
	Source evidence.Frame
	// Facts are those by which a rule has chosen the flaw. It is "" if the cause's own clauses say it all.
	Facts string
	// Overrules says that the name and the fix of the defect are about something else than this flaw.
	Overrules bool
	// Resent describes a command of the cause that its client sent twice; "" if there is none.
	Resent string

	// cited replaces the requests that the cause cites, if a rule has found that others matter.
	cited []*ledger.Entry
}

// Recording is a traced run.
type Recording struct {
	Data *cause.Data
	// DataLosses are the times at which a server restarted empty, was rolled back, or gave way to a Redis replica.
	DataLosses []time.Duration
}

// run is a violation with its cause.
type run struct {
	cause.Facts

	explained  cause.Cause
	at         time.Duration
	faults     impact.List
	earlyEnds  []impact.EarlyEnd
	dataLosses []time.Duration
}

// rule returns nil if it does not apply.
type rule func() *Diagnosis

func firstOf(rules ...rule) *Diagnosis {
	for _, apply := range rules {
		if d := apply(); d != nil {
			return d
		}
	}
	return nil
}

// Of diagnoses a violation from its cause.
func (rec Recording) Of(v cause.Violated, explained cause.Cause) Diagnosis {
	r := &run{
		Facts: rec.Data.Facts(v, explained), explained: explained, at: cause.StateTime(v.Violation),
		dataLosses: rec.DataLosses,
	}
	clients := map[string]bool{}
	for op := range r.Calls() {
		clients[r.Invocation(op).Node] = true
	}
	r.faults, r.earlyEnds = impact.Of(r.History, func(machine string) bool { return clients[machine] })
	d := *firstOf(r.ofOverlap, r.ofStuck, r.byName)
	d.Overrules = d.Overrules && d.Flaw != r.byName().Flaw
	if d.OfServer {
		d.Source = evidence.Frame{}
		return d
	}
	if d.cited == nil {
		d.cited = explained.Entries()
	}
	d.Resent = r.resentCommand(d.cited)
	return d
}

func (r *run) byName() *Diagnosis {
	if r.explained.Kind == nil {
		return &Diagnosis{}
	}
	d := &Diagnosis{Flaw: Flaw{Headline: r.explained.Kind.About}, Source: r.explained.Source}
	if function := ledger.FunctionName(d.Source); r.Property == checker.LockCode && function != "" {
		d.Headline += " in " + function // two failures in different functions need two repairs
	}
	return d
}

// isNamed takes the patterns of cause.Matches.
func (r *run) isNamed(patterns string) bool {
	return r.explained.Kind != nil && cause.Matches(patterns, r.explained.Kind.Name)
}

// found words the facts of a flaw. A duration among them is an instant.
func found(flaw Flaw, format string, args ...any) *Diagnosis {
	return &Diagnosis{Flaw: flaw, Facts: sentence(format, args), Overrules: true}
}

func sentence(format string, args []any) string {
	for i, arg := range args {
		if instant, is := arg.(time.Duration); is {
			args[i] = quantity.Seconds(instant)
		}
	}
	return visible.Line(fmt.Sprintf(format, args...))
}

func (d *Diagnosis) blaming(line evidence.Frame) *Diagnosis {
	d.Source = line
	return d
}
