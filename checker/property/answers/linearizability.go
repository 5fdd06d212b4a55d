package answers

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// linearizer judges the locks of one history.
type linearizer struct {
	tl        *timeline.Timeline
	options   findings.Options
	explained refusals
	f         *findings.List
	by        []string
	steps     int
}

// checkLinearizability asks for each lock whether its answers are those of one lock object.
func checkLinearizability(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if tl.ObservedOnly() {
		return observedLinearizability(tl, f)
	}
	if hasAssumedLeases(tl) {
		return assumedLeaseModel(options.Guarantees).Check(tl, options, f)
	}
	l := &linearizer{tl: tl, options: options, f: f, explained: explainedRefusals(tl)}
	var doubt *findings.Verdict
	grants := 0
	for _, log := range tl.Locks {
		grants += len(log.Claims)
		if v := l.judge(log); v.Disagreement {
			return v
		} else if v.Result == findings.Unknown {
			doubt = &v
		}
	}
	if f.Found > 0 {
		v := f.Verdict()
		v.By = l.by
		return v
	}
	if doubt != nil {
		return *doubt
	}
	if otherwise, short := untried(tl, grants); short {
		otherwise.By = l.by
		return otherwise
	}
	v := findings.Pass("all %d steps of %s fit one lock that handles one call at a time", l.steps, findings.LockNames(tl))
	if l.steps == 1 {
		v = findings.Pass("the only step of %s fits one lock that handles one call at a time", findings.LockNames(tl))
	}
	v.By = l.by
	return v
}

// untried gives the verdict for histories in which at most one client got an answer that says something.
func untried(tl *timeline.Timeline, grants int) (findings.Verdict, bool) {
	if len(tl.Locks) == 0 {
		return findings.Undecided("no client used a lock"), true
	}
	if grants == 0 {
		return findings.Undecided("no client ever acquired %s", findings.LockNames(tl)), true
	}
	for _, log := range tl.Locks {
		first := none
		for _, id := range log.Operations {
			o := &tl.Operations[id]
			switch {
			case o.Outcome() == history.Info:
			case first == none:
				first = o.Client
			case first != o.Client:
				return findings.Verdict{}, false
			}
		}
	}
	return findings.Undecided("no lock was used by more than one client, so the property was not exercised"), true
}

// blind reports whether nothing in the history tells when the leases of a lock end.
func (l *linearizer) blind(log *timeline.Lock) bool {
	return l.options.Guarantees.Leased && len(log.Facts) == 0 &&
		slices.ContainsFunc(log.Operations, func(id int) bool {
			o := &l.tl.Operations[id]
			return o.Acquires() && o.Outcome() == history.OK && l.tl.Events[o.Ret].Deadline == 0
		})
}

// judge has Porcupine decide about one lock. The order of the server, where it agrees, or else the search is the
// cross-check; they also name the illegal answer, and decide beyond Porcupine's limits.
func (l *linearizer) judge(log *timeline.Lock) findings.Verdict {
	tl := l.tl
	words := phrase(tl, log, l.options, l.explained)
	steps, served := words.history(), words.witness()
	l.steps += len(steps.Steps)
	misserved := served.usable && served.failing != none && l.tellsEnds(log)
	found, by := linearizability.Answer{Result: linearizability.Legal}, findings.ByWitness
	fits := served.usable && served.failing == none
	if !fits && l.blind(log) {
		return findings.Undecided(
			"it is unknown when the leases of %s end: record deadlines with the acquires, or events of "+
				"the server", log.Key)
	}
	answer := steps.Porcupine()
	if misserved && answer == linearizability.Illegal {
		found.Result = answer
	} else if !fits {
		found, by = steps.Check(), findings.BySearch
	}
	switch {
	case found.Disputed():
		return exclusion.Disagreement(log, by, linearizability.Legal)
	case answer != linearizability.Unknown:
		if found.Result != linearizability.Unknown && found.Result != answer {
			return exclusion.Disagreement(log, by, answer)
		}
		if l.decided(findings.ByPorcupine); found.Result == linearizability.Unknown {
			by = findings.ByPorcupine
		}
	case found.Result != linearizability.Unknown:
		answer = found.Result
	case misserved:
		answer, by = linearizability.Illegal, findings.ByWitness
	default:
		return findings.GiveUp("%s: %s", log.Key, found.Limit)
	}
	l.decided(by)
	switch x := found.Step; {
	case answer == linearizability.Legal:
		return findings.Pass("")
	case misserved:
		o, _ := words.operation(served.failing)
		l.accuse(log, &o, served.failing, tl.Events[served.at].Time, []linearizability.State{served.state}, served.since)
	case x != nil:
		l.accuse(log, &x.Operation, x.ID, tl.Events[x.Return].Time, found.States, since(tl, steps.Steps, x, found.States))
	default:
		l.f.Add(findings.Violation{Kind: findings.KindIllegalAcquire, Key: log.Key, To: tl.Events[len(tl.Events)-1].Time},
			nil, nil,
			"no order of the calls on %s fits their results", log.Key)
	}
	return findings.Verdict{Result: findings.Violated}
}

// decided notes what decided, each once.
func (l *linearizer) decided(by string) {
	if !slices.Contains(l.by, by) {
		l.by = append(l.by, by)
	}
}

// tellsEnds says that whatever ends a lease is on record, so that an order that does not fit is an offence.
func (l *linearizer) tellsEnds(log *timeline.Lock) bool {
	return len(log.Facts) > 0 || !l.options.Guarantees.Leased && len(log.Expiries) == 0
}

// since finds what made the states in which a step is illegal: where those who hold the lock in them had last asked for
// it before.
func since(
	tl *timeline.Timeline, steps []linearizability.Step, failing *linearizability.Step, states []linearizability.State,
) []int {
	var since []int
	for _, holder := range holdersIn(states) {
		for _, x := range slices.Backward(steps) {
			if x.Action == linearizability.Acquire && x.ID != failing.ID && x.Call < failing.Return && int(x.Client) == holder {
				since = append(since, tl.Operations[x.ID].Call, tl.Operations[x.ID].Ret)
				break
			}
		}
	}
	return since
}

// holdersIn lists who holds the lock in some states, each once.
func holdersIn(states []linearizability.State) []int {
	var holders []int
	for _, s := range states {
		if c := int(s.Owner); c != linearizability.Nobody && !slices.Contains(holders, c) {
			holders = append(holders, c)
		}
	}
	return holders
}

// accuse describes an operation that the lock object would not have answered so in any of the states in which it may
// have been, since is what had made them.
func (l *linearizer) accuse(
	log *timeline.Lock, x *linearizability.Operation, id int, at time.Duration, states []linearizability.State,
	since []int,
) {
	tl, client := l.tl, int(x.Client)
	o, who, others := &tl.Operations[id], tl.ClientName(client), except(holdersIn(states), client)
	v := findings.Violation{Key: log.Key, From: at, To: at}
	text, told := "", tl.Events[o.Ret].Time
	switch x.Action {
	case linearizability.Refuse:
		v.Kind = findings.KindIllegalRefusal
		v.From = tl.Events[o.Call].Time
		text = findings.Sentence("%s was refused %s although nobody else held it %s", who, log.Key, quantity.Span(v.From, at))
	case linearizability.Deny:
		v.Kind = findings.KindIllegalDenial
		text = findings.Sentence("%s was told at %s that it does not own %s although it held it", who, told, log.Key)
	case linearizability.Release:
		v.Kind = findings.KindIllegalRelease
		text = findings.Sentence("the release of %s by %s was accepted at %s although %s", log.Key, who, told,
			held(tl, others, "it did not hold it any more"))
	default:
		v.Kind = findings.KindIllegalAcquire
		text = findings.Sentence("%s was given %s at %s although %s", who, log.Key, told,
			held(tl, others, "it held it already and the lock is not reentrant"))
	}
	l.f.Add(v, append(since, o.Call, o.Ret), append([]int{client}, others...), "%s", text)
}

func except(list []int, x int) []int {
	return slices.DeleteFunc(slices.Clone(list), func(y int) bool { return x == y })
}

// held says who had the lock, or what else if nobody had.
func held(tl *timeline.Timeline, by []int, otherwise string) string {
	switch len(by) {
	case 0:
		return otherwise
	case 1:
		return tl.ClientName(by[0]) + " held it"
	}
	return "one of " + quantity.List(tl.ClientNames(by)) + " held it"
}
