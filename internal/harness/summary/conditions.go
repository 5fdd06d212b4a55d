package summary

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// ConditionLines say what the pass of user-supplied locks rests on, in a few lines for each. Locks share a line
// if they have the same condition. There are none unless the result is a pass.
func (s *Summary) ConditionLines() (lines []string) {
	var texts, all []string
	locks := map[string][]string{} // by text
	for _, lock := range s.Locks {
		for i, text := range s.conditions(lock) {
			if i == 0 {
				all = append(all, lock.Name)
			}
			if locks[text] == nil {
				texts = append(texts, text)
			}
			locks[text] = append(locks[text], lock.Name)
		}
	}
	for _, text := range texts {
		lead := "condition"
		if len(locks[text]) < len(all) {
			lead += " of " + quantity.List(locks[text])
		}
		lines = append(lines, visible.Line(lead+": "+text))
	}
	return lines
}

// conditions are those of one lock. A shard leaves them to the merge.
func (s *Summary) conditions(lock campaign.Description) []string {
	rows := decide.Of(s.Rows, lock.Name)
	if s.Conclusion != campaign.AsExpected || len(rows) == 0 || !rows[0].Shard.Whole() {
		return nil
	}
	p := pass{Summary: s, lock: lock, rows: rows, subject: subject.Declared(lock.Guarantees)}
	p.program = cause.Declared(lock.Name, p.subject, lock.Backend == scenarios.ZooKeeperMachine)
	for _, row := range rows {
		p.leniency.Add(row.Leniency)
	}
	texts := []string{p.timeLimit(), p.remainingOverlaps(), p.unchecked(), p.knownFlaws(), p.warned(), p.unconfined()}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// pass is that of one lock.
type pass struct {
	*Summary

	lock     campaign.Description
	rows     []*campaign.Row
	subject  *subject.Subject
	program  cause.Program
	leniency tally.Leniency
}

// timeLimit says when the work has to end. The test's holders always stop by then.
func (p *pass) timeLimit() string {
	g := p.lock.Guarantees
	switch {
	case p.subject == subject.Job:
		return p.workLimit()
	case p.subject == subject.Loop:
		return "only the calls of the duty count as leading; what a former leader does between them was not checked"
	case p.leniency.AssumedDeadline && p.leniency.Informed:
		return "the caller must stop its work at the lock's loss signal, and in any case within " + p.usableLease()
	case p.leniency.AssumedDeadline && g.Extends:
		return "the work must end or extend the lock within " + p.usableLease() + ", since nothing tells the holder " +
			"that it has expired"
	case p.leniency.AssumedDeadline:
		return "the work must end within " + p.usableLease() + ", since nothing renews the lock or tells its holder " +
			"that it has expired; longer work can have two holders even if nothing fails"
	case p.leniency.Informed:
		return "the caller must stop its work at the lock's deadline or loss signal, as the test's callers do"
	}
	return ""
}

// workLimit names the lease unless the lock is known to outlast it, as a session does.
func (p *pass) workLimit() string {
	longest := p.lock.Guarantees.Job.Longest
	text := fmt.Sprintf("each call of the protected work must end within %s, as %s declares", span(longest),
		p.program.Option("Longest"))
	if p.lock.Backend == scenarios.ZooKeeperMachine || longest > p.lock.Lease {
		return text
	}
	return text + ", and all its calls in one run within the lease of " + span(p.lock.Lease) +
		" unless the job renews its lock"
}

// usableLease has a number only if the lock declares one lease for all its holds.
func (p *pass) usableLease() string {
	if p.lock.DefaultLease || p.lock.Guarantees.LeasePerCall {
		return "the lease"
	}
	usable := p.lock.Lease - tolerance.Clock(p.lock.Lease)
	if usable > time.Second {
		usable = usable.Truncate(100 * time.Millisecond)
	}
	return span(usable) + " after the successful acquire was sent"
}

const aPause = "a pause of the process"

// occasions complete "after ..." for each of checker.Limitations.
var occasions = map[string]string{
	"pause": aPause, "stall": aPause, "no-loss-signal": "a network fault", "stale-session": "a network fault",
	"failover": "a failover", "eviction": "an evicted key", "removal": "a loss of the server's data",
	"empty-restart": "a loss of the server's data", "server-clock": "a jump of the server's clock",
	"session-expiry": "an early end of the session", "fails-open": "a failed request",
}

// remainingOverlaps names the faults that have excused an overlap. It always names a pause, since a real holder can be
// paused after its last look at the lock. Where the fix of a warning prevents the overlap, it names that.
func (p *pass) remainingOverlaps() string {
	after := []string{aPause}
	var avoidable, warnings []string
	for _, name := range p.leniency.Limitations {
		warning := exclusion.WarningOf(findings.Limitation{Name: name})
		if warning == "" || scenarios.Warning(warning).IsCommon() {
			after = appendNew(after, occasions[name])
		} else {
			avoidable, warnings = appendNew(avoidable, occasions[name]), appendNew(warnings, warning)
		}
	}
	overlap := subject.Table[string]{
		Lock: "two holders remain possible", Job: "the work can still run twice at once", Loop: "two leaders remain possible",
	}.For(p.subject)
	if p.lock.Guarantees.Permits > 1 {
		overlap = "more holders than permits remain possible"
	}
	text := overlap + " after faults such as " + quantity.Choice(after) +
		"; only a fencing token or an idempotent write makes that harmless"
	if len(avoidable) > 0 {
		text += "; " + quantity.Choice(avoidable) + " can cause that too, until you fix " + quantity.List(warnings)
	}
	return text
}

func appendNew(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// warned names the warnings that "--strict all" would fail. A passing test lists none without -v.
func (p *pass) warned() string {
	var names []string
	for _, w := range p.Warnings {
		if w.Row.Implementation == p.lock.Name && w.Strength != decide.Common {
			names = appendNew(names, w.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "a warning fails nothing, and the code has " + quantity.List(names) + "; for what to change, run: " +
		"picklock explain " + strings.Join(names, " ")
}

// unchecked lists the questions that were not asked, each with the way to ask it.
func (p *pass) unchecked() string {
	var questions []string
	add := func(applies bool, question string) {
		if applies {
			questions = append(questions, question)
		}
	}
	g, isJob, isLock := p.lock.Guarantees, p.subject == subject.Job, p.subject == subject.Lock
	handler := declared.OptionsOf(g.Job)
	repeats := "whether a second machine repeats the work after the first has finished"
	if !p.lock.MayRepeat {
		repeats += " (if the work must run at most once in a period, declare " + p.program.Option("Every") + ")"
	}
	add(isJob && g.Job.Every == 0 && !handler.MaySkip, repeats)
	add(!handler.Invariant && slices.ContainsFunc(p.rows, hasStubs),
		"stale data, such as a read before the lock is taken, since a draft's stubs store nothing (if one stands "+
			"for a database, keep its data in m.store, and add an invariant)")
	add(g.Job.Every > 0 && !handler.Invariant,
		"whether a fault makes the job repeat its work in one period, for example a crash just after the work")
	add(isJob && handler.MaySkip && !handler.Concurrent,
		"calls that overlap in one process (declare "+p.program.Option("Concurrent")+")")
	add(slices.ContainsFunc(p.GapsOf(p.lock.Name), func(g decide.Gap) bool { return g.Kind == gap.NoLockKey }),
		"the release of the lock, since its key was not found (declare the lock keys)")
	add(isLock && !g.Renewed && p.lock.Backend == scenarios.ZooKeeperMachine,
		"whether a hold lasts longer than a session timeout (declare "+p.program.Option("Renews")+")")
	add(isLock && !g.SharedHandle, "threads that share one lock object (declare "+p.program.Option("SharedHandle")+")")
	add(isLock && g.Renewed && strings.HasPrefix(p.lock.Name, "node/"),
		"an abort of the call's signal after lock has returned")
	add(p.PlainBuild && p.lock.Test != "", "clock skew and preemption (use the instrumented build)")
	add(p.lock.RacesUnchecked, "data races (set GOFLAGS=-race)")
	if len(questions) == 0 {
		return ""
	}
	return "not checked: " + strings.Join(questions, "; ")
}

// mostNamedDefects keeps a condition to one line.
const mostNamedDefects = 3

// knownFlaws has what the runs have shown, and the user's settings tolerate.
func (p *pass) knownFlaws() string {
	var names, flaws []string
	for _, d := range p.Defects {
		if d.Row.Implementation == p.lock.Name && d.Seeds > 0 && !slices.Contains(names, d.Name) {
			names = append(names, d.Name)
		}
	}
	if n := len(names); n > mostNamedDefects {
		names = append(names[:mostNamedDefects], fmt.Sprintf("%d more", n-mostNamedDefects))
	}
	if len(names) > 0 {
		flaws = append(flaws, "the code still has the accepted or waived "+quantity.List(names))
	}
	if expected := Scenarios(p.rows, hasExpectedViolation); len(expected) > 0 {
		flaws = append(flaws, "the code breaks a guarantee in "+expected[0]+", as the scenario or the baseline expects")
	}
	if unstable := Scenarios(p.rows, func(row *campaign.Row) bool { return row.Unstable.Seeds > 0 }); len(unstable) > 0 {
		flaws = append(flaws, "a seed of "+unstable[0]+" did not repeat, so the next run can have another result")
	}
	return strings.Join(flaws, "; ")
}

// unconfined says if nothing refused the code's real accesses, on which the pass may then depend.
func (p *pass) unconfined() string {
	const unnoticed = "a change to a real file or a connection to a real server can have gone unnoticed"
	switch {
	case !p.lock.Confined:
		return "nothing was confined, since the test turns that off; " + unnoticed
	case p.lock.Unconfinable:
		return "nothing was confined, since this system does not allow it; " + unnoticed
	}
	return ""
}

func hasStubs(row *campaign.Row) bool { return row.Calls != nil && row.Calls.Stubs }

func hasExpectedViolation(row *campaign.Row) bool {
	return len(row.Expectation.Find)+len(row.Expectation.Allow)+len(row.Known) > 0 &&
		slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.Violated > 0 })
}
