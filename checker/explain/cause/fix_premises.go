package cause

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// These premises are about what the code does anywhere in the run, and not only in the clauses of its violation.
var (
	hasRenewer         = &sign{"renewer", "the code was seen to renew", renewsInRun}
	renewsInline       = &sign{"inline", "the call renewed between pieces of work, and none of that failed", renewedInline}
	plainKey           = &sign{"plain-key", "a SET created the key without a TTL", setWithoutTTL}
	promptRenewal      = &sign{"prompt-renewal", "faults kept a timely renewal from the server", renewedPromptly}
	longWork           = &sign{"long-work", "the work was longer than the TTL", workOutlastedTTL}
	earlierFailure     = &sign{"earlier-failure", "an earlier renewal of the process had failed", renewalFailedBefore}
	membership         = &sign{"membership", "a machine read the key of the other", readKeyOfOther}
	separateKeys       = membership.not()
	refusedWrite       = &sign{"refused-write", "the refused request could have written", refusalCouldWrite}
	workFollows        = &sign{"work-follows", "the call went on to more work", wentOnWorking}
	unknownScript      = &sign{"unknown-script", "the server did not know a script", metUnknownScript}
	abortedTransaction = &sign{"aborted", "a transaction was aborted", metAbortedTransaction}
	ownKeyInTheWay     = cites(RefusedByOwnKey, "the acquire was refused by the key that it had written")
	goesOn             = cites(WentOn, "the call went on by itself after the run")
)

// not is for headlines, whose premises need no words.
func (s *sign) not() *sign { return &sign{holds: func(f Facts) bool { return !s.holds(f) }} }

// isRenewal reports whether a machine gave a new TTL to a lock key that it had written, and that had one.
func (d *Data) isRenewal(v *ledger.Version) bool {
	old := v.Previous
	return v.Exists() && v.TTLSet == v && v.By.IsRequest() && old.Exists() && old.Value.Deadline != 0 &&
		old.Writer.Client == v.By.Client && d.MayBeLock(old)
}

// renewsInRun does not count a failed attempt to connect or to write, since any request may have needed that.
func renewsInRun(f Facts) bool {
	sent := f.Find(Replied)
	return f.header.Renews || anyVersion(f, f.isRenewal) ||
		sent != nil && f.Has(Working) && !sent.Request.IsHandshake() && !sent.Request.OnlyReads()
}

func renewedInline(f Facts) bool {
	c := f.Find(Renewed)
	return c != nil && f.Has(Working) && !f.Has(Replied, Ineffective) && c.Value.Created.By.IsRequest() &&
		outermost(c.Request) != "" && outermost(c.Request) == outermost(c.Value.Created.By) && !f.wasWorking(c.Request)
}

// wasWorking reports whether the call of a request was in a piece of its work when that was sent.
func (d *Data) wasWorking(e *ledger.Entry) bool {
	last := d.LastEvent(e.Sent, func(x *history.Event) bool {
		return x.Process == e.Process && x.Index <= e.SentAfter && (isWork(x) || endsWork(x))
	})
	return last != nil && isWork(last)
}

// renewedPromptly is true if a pause took half the lease, or if the holder's timer was on time by what it knew.
func renewedPromptly(f Facts) bool {
	set, next, fault := f.Find(TTLSet), f.Find(NextRenewal), f.Find(Fault)
	if set != nil && next != nil && set.Request.Arrived != 0 &&
		next.Request.Sent-set.Request.Arrived <= f.header.Lease*2/5 {
		return true
	}
	return fault != nil && f.LastFault(fault.Event.Time, func(i impact.Impact) bool {
		return i.Effect == impact.Freezes && i.From == fault.Event.Time && i.To-i.From >= f.header.Lease/2
	}) != nil
}

// workOutlastedTTL counts from the first piece of work of the call to the violation.
func workOutlastedTTL(f Facts) bool {
	set, work := f.Find(TTLSet), f.Find(Working)
	return !f.Has(Expired) || f.header.Job == nil || f.header.Job.Longest > set.Value.Value.TTL ||
		work.Event.Time-set.Request.Sent <= set.Value.Value.TTL/10 || f.workedBetween(work.Event, set.Request.Sent)
}

// workedBetween reports whether a call had begun another piece of work between an instant and a later piece.
func (d *Data) workedBetween(piece *history.Event, since time.Duration) bool {
	return d.LastEvent(piece.Time, func(e *history.Event) bool {
		return isWork(e) && e.CallID == piece.CallID && e.Index < piece.Index && e.Time >= since
	}) != nil
}

func isWork(e *history.Event) bool { return e.F == history.Acquire && e.Type == history.OK }

func renewalFailedBefore(f Facts) bool { return f.failedRenewalBefore(f.Find(NoRenewal)) != nil }

// failedRenewalBefore is the last background request of the silent holder's process, if that failed in an earlier hold.
// One thread that renews all holds may have died of it.
func (d *Data) failedRenewalBefore(silence *Clause) *ledger.Entry {
	if silence == nil {
		return nil
	}
	last := ledger.Last(ledger.Filter(d.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == silence.Event.Node && e.Sent <= silence.From && e.Addresses(silence.Value.Key) &&
			d.InBackground(e) && d.RoleOf(e) == ledger.Renewal && !e.Uncached()
	}))
	if last == nil || last.Answered(silence.To) && last.Error == "" || d.Crash(last.Process, silence.To) != nil {
		return nil
	}
	return last
}

// readKeyOfOther is true of an election in which each member has a key, and compares it with the others.
func readKeyOfOther(f Facts) bool {
	c := f.Find(OtherKey)
	return c != nil && !c.Value.IsNode() && anyRequest(f, func(e *ledger.Entry) bool {
		return e.Client == c.Request.Client && e.Written(c.Member) == nil && (e.Mentions(c.Member) && e.OnlyReads() ||
			slices.Contains(e.Items, c.Member))
	})
}

// refusalCouldWrite is false if the request that found the lock taken was a read, which is never refused.
func refusalCouldWrite(f Facts) bool {
	c := has(Replied, refusal).find(f.header, f.Clauses)
	return c == nil || !c.Request.OnlyReads()
}

func wentOnWorking(f Facts) bool {
	c := f.Find(Changed)
	if c == nil || c.Request.Op == none || f.header.Job == nil {
		return false
	}
	call := f.Invocation(c.Request.Op).CallID
	return slices.ContainsFunc(f.History.Events[c.Request.SentAfter:], func(e history.Event) bool {
		return isWork(&e) && e.CallID == call
	})
}

func setWithoutTTL(f Facts) bool {
	c := f.Find(NoTTL)
	return c != nil && c.Other == nil && ledger.Verb(c.Request.Args) == "SET"
}

func metUnknownScript(f Facts) bool { return anyRequest(f, (*ledger.Entry).Uncached) }

func metAbortedTransaction(f Facts) bool {
	return anyRequest(f, func(e *ledger.Entry) bool { return ledger.Verb(e.Args) == "EXEC" && e.Reply == "nil" })
}

var (
	digitGroups  = regexp.MustCompile(`\d+(\D\d\d?\D\d+)?`)
	nonDigits    = regexp.MustCompile(`\D`)
	numberInName = regexp.MustCompile(`\d{5,19}`)
)

// timeIn finds the part of a key's name that is the date or the time of a clock's reading; "" if there is none. A time
// can be in any decimal unit, or count periods that divide a day.
func timeIn(name string, now time.Time) string {
	const day = 24 * time.Hour
	for _, at := range digitGroups.FindAllStringIndex(name, -1) {
		digits := nonDigits.ReplaceAllString(name[at[0]:at[1]], "")
		for _, layout := range []string{"20060102", "060102", "02012006", "01022006"} {
			date, err := time.Parse(layout, digits[:min(len(digits), len(layout))])
			if err == nil && now.Sub(date).Abs() < 2*day {
				return name[at[0]:]
			}
		}
	}
	for _, digits := range numberInName.FindAllString(name, -1) {
		n, _ := strconv.ParseFloat(digits, 64) // digits always parse
		unit := float64(now.Unix()) / max(n, 1)
		if unit < 0.5 {
			unit = math.Pow(10, math.Round(math.Log10(unit)))
		} else {
			unit = math.Round(day.Seconds() / max(math.Round(day.Seconds()/unit), 1))
		}
		if math.Abs(n*unit-float64(now.Unix())) < unit+time.Hour.Seconds() {
			return digits
		}
	}
	return ""
}
