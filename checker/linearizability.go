package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// linearizer judges the locks of one history.
type linearizer struct {
	tl        *Timeline
	options   Options
	explained refusals
	f         *findings
	by        []string
	steps     int
}

// judgeLinearizability asks for each lock whether its answers are those of one lock object.
func (tl *Timeline) judgeLinearizability(options Options, f *findings) Verdict {
	if tl.observedOnly() {
		return tl.observedLinearizability(f)
	}
	if tl.hasAssumedLeases() {
		return assumedLeaseModel(options.Guarantees).judge(tl, options, f)
	}
	l := &linearizer{tl: tl, options: options, f: f, explained: tl.explainedRefusals()}
	var doubt *Verdict
	grants := 0
	for _, log := range tl.locks {
		grants += len(log.claims)
		if v := l.judge(log); v.Disagreement {
			return v
		} else if v.Result == Unknown {
			doubt = &v
		}
	}
	if f.found > 0 {
		v := f.verdict()
		v.By = l.by
		return v
	}
	if doubt != nil {
		return *doubt
	}
	if otherwise, short := tl.untried(grants); short {
		otherwise.By = l.by
		return otherwise
	}
	v := holds("all %d steps of %s fit one lock that handles one call at a time", l.steps, tl.lockNames())
	if l.steps == 1 {
		v = holds("the only step of %s fits one lock that handles one call at a time", tl.lockNames())
	}
	v.By = l.by
	return v
}

// untried gives the verdict for histories in which at most one client got an answer that says something.
func (tl *Timeline) untried(grants int) (Verdict, bool) {
	if len(tl.locks) == 0 {
		return unknown("no client used a lock"), true
	}
	if grants == 0 {
		return unknown("no client ever acquired %s", tl.lockNames()), true
	}
	for _, log := range tl.locks {
		first := none
		for _, id := range log.operations {
			o := &tl.operations[id]
			switch {
			case o.outcome() == history.Info:
			case first == none:
				first = o.client
			case first != o.client:
				return Verdict{}, false
			}
		}
	}
	return unknown("no lock was used by more than one client, so the property was not exercised"), true
}

// blind reports whether nothing in the history tells when the leases of a lock end.
func (l *linearizer) blind(log *lockLog) bool {
	return l.options.Guarantees.Leased && len(log.facts) == 0 &&
		slices.ContainsFunc(log.operations, func(id int) bool {
			o := &l.tl.operations[id]
			return o.acquires() && o.outcome() == history.OK && l.tl.Events[o.ret].Deadline == 0
		})
}

// judge has Porcupine decide about one lock. The order of the server, where it agrees, or else the search is the
// cross-check; they also name the illegal answer, and decide beyond Porcupine's limits.
func (l *linearizer) judge(log *lockLog) Verdict {
	tl := l.tl
	words := tl.phrase(log, l.options, l.explained)
	steps, served := words.history(), words.witness()
	l.steps += len(steps.Steps)
	misserved := served.usable && served.failing != none && l.tellsEnds(log)
	found, by := linearizability.Answer{Result: linearizability.Legal}, byWitness
	fits := served.usable && served.failing == none
	if !fits && l.blind(log) {
		return unknown("it is unknown when the leases of %s end: record deadlines with the acquires, or events of "+
			"the server", log.key)
	}
	answer := steps.Porcupine()
	if misserved && answer == linearizability.Illegal {
		found.Result = answer
	} else if !fits {
		found, by = steps.Check(), bySearch
	}
	switch {
	case found.Disputed():
		return disagreement(log, by, linearizability.Legal)
	case answer != linearizability.Unknown:
		if found.Result != linearizability.Unknown && found.Result != answer {
			return disagreement(log, by, answer)
		}
		if l.decided(ByPorcupine); found.Result == linearizability.Unknown {
			by = ByPorcupine
		}
	case found.Result != linearizability.Unknown:
		answer = found.Result
	case misserved:
		answer, by = linearizability.Illegal, byWitness
	default:
		return gaveUp("%s: %s", log.key, found.Limit)
	}
	l.decided(by)
	switch x := found.Step; {
	case answer == linearizability.Legal:
		return holds("")
	case misserved:
		o, _ := words.operation(served.failing)
		l.accuse(log, &o, served.failing, tl.Events[served.at].Time, []linearizability.State{served.state}, served.since)
	case x != nil:
		l.accuse(log, &x.Operation, x.ID, tl.Events[x.Return].Time, found.States, tl.since(steps.Steps, x, found.States))
	default:
		l.f.add(Violation{Kind: KindIllegalAcquire, Key: log.key, To: tl.Events[len(tl.Events)-1].Time}, nil, nil,
			"no order of the calls on %s fits their results", log.key)
	}
	return Verdict{Result: Violated}
}

// decided notes what decided, each once.
func (l *linearizer) decided(by string) {
	if !slices.Contains(l.by, by) {
		l.by = append(l.by, by)
	}
}

// tellsEnds says that whatever ends a lease is on record, so that an order that does not fit is an offence.
func (l *linearizer) tellsEnds(log *lockLog) bool {
	return len(log.facts) > 0 || !l.options.Guarantees.Leased && len(log.expiries) == 0
}

// since finds what made the states in which a step is illegal: where those who hold the lock in them had last asked for
// it before.
func (tl *Timeline) since(
	steps []linearizability.Step, failing *linearizability.Step, states []linearizability.State,
) []int {
	var since []int
	for _, holder := range holdersIn(states) {
		for _, x := range slices.Backward(steps) {
			if x.Action == linearizability.Acquire && x.ID != failing.ID && x.Call < failing.Return && int(x.Client) == holder {
				since = append(since, tl.operations[x.ID].call, tl.operations[x.ID].ret)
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
	log *lockLog, x *linearizability.Operation, id int, at time.Duration, states []linearizability.State, since []int,
) {
	tl, client := l.tl, int(x.Client)
	o, who, others := &tl.operations[id], tl.name(client), except(holdersIn(states), client)
	v := Violation{Key: log.key, From: at, To: at}
	text, told := "", tl.Events[o.ret].Time
	switch x.Action {
	case linearizability.Refuse:
		v.Kind = KindIllegalRefusal
		v.From = tl.Events[o.call].Time
		text = sentence("%s was refused %s although nobody else held it %s", who, log.key, quantity.Span(v.From, at))
	case linearizability.Deny:
		v.Kind = KindIllegalDenial
		text = sentence("%s was told at %s that it does not own %s although it held it", who, told, log.key)
	case linearizability.Release:
		v.Kind = KindIllegalRelease
		text = sentence("the release of %s by %s was accepted at %s although %s", log.key, who, told,
			tl.held(others, "it did not hold it any more"))
	default:
		v.Kind = KindIllegalAcquire
		text = sentence("%s was given %s at %s although %s", who, log.key, told,
			tl.held(others, "it held it already and the lock is not reentrant"))
	}
	l.f.add(v, append(since, o.call, o.ret), append([]int{client}, others...), "%s", text)
}

func except(list []int, x int) []int {
	return slices.DeleteFunc(slices.Clone(list), func(y int) bool { return x == y })
}

// held says who had the lock, or what else if nobody had.
func (tl *Timeline) held(by []int, otherwise string) string {
	switch len(by) {
	case 0:
		return otherwise
	case 1:
		return tl.name(by[0]) + " held it"
	}
	return "one of " + quantity.List(tl.names(by)) + " held it"
}
