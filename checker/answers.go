package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// answer is a result that states something about the lock: a refusal, a query or an extension.
type answer struct {
	*operation
	// mine says that it is about its caller's hold. Otherwise it is about whether the lock is taken.
	mine, yes bool
	access
	from, to time.Duration
}

// judgeResults checks acquires and releases, and then the answers that the hold model leaves out.
func (tl *Timeline) judgeResults(options Options, f *findings) Verdict {
	v := tl.judgeLinearizability(options, f)
	if v.Result == Violated || v.GaveUp || !tl.recordedCalls() && len(tl.queries) == 0 {
		return v
	}
	for _, log := range tl.locks {
		tl.withoutGrant(log, f)
	}
	if f.found > 0 {
		return f.verdict()
	}
	for _, log := range tl.locks {
		answers := tl.answersOf(log)
		if len(answers) == 0 {
			continue
		}
		u, given := tl.uncertaintyOf(log, options), len(answers)
		answers = slices.DeleteFunc(answers, u.evident)
		excused := len(answers)
		answers = slices.DeleteFunc(answers, u.excuses)
		excused -= len(answers)
		v.Answers, v.Excused = v.Answers+given-excused, v.Excused+excused
		slices.SortStableFunc(answers, func(x, y answer) int { return x.ret - y.ret })
		wrong, result := tl.firstIllegal(u.grants(options), answers)
		by := []string{ByPorcupine}
		if k := slices.IndexFunc(answers, u.unfounded); k >= 0 && result != linearizability.Illegal {
			wrong, result, by = &answers[k], linearizability.Illegal, []string{byKeys}
		}
		switch result {
		case linearizability.Illegal:
			tl.wrongAnswer(log, wrong, f)
			violated := f.verdict()
			violated.By, violated.Answers, violated.Excused = by, v.Answers, v.Excused
			return violated
		case linearizability.Unknown:
			return gaveUp("%s: its %s are beyond Porcupine's limits; shorten the run", log.key,
				quantity.Plural(len(answers), "answer"))
		}
	}
	if given := v.Answers + v.Excused; given > 0 && v.Result == Holds {
		v.Why += sentence("; %d of its %d refusals, queries and extensions could be checked", v.Answers, given)
	}
	return v
}

// recordedCalls reports whether a run of a user-supplied lock recorded the history, with its faults and writes.
func (tl *Timeline) recordedCalls() bool { return tl.Header.Opaque && tl.Header.Checks != nil }

func (tl *Timeline) answersOf(log *lockLog) (all []answer) {
	add := func(o *operation, mine, yes bool) {
		a := answer{o, mine, yes, tl.accessOf(o), tl.Events[o.call].Time, tl.Events[o.ret].Time}
		if !mine {
			a.from -= tolerance.StaleAnswer
		}
		if tl.end == none || o.ret < tl.end { // the recovery check has rules of its own
			all = append(all, a)
		}
	}
	for _, id := range tl.queries {
		if o := &tl.operations[id]; o.outcome() == history.OK && tl.Events[o.call].Key == log.key {
			add(o, o.f() == history.IsHeld, tl.Events[o.ret].Answer)
		}
	}
	if !tl.recordedCalls() {
		return all
	}
	for _, id := range log.operations {
		if o := &tl.operations[id]; o.refusedAtOnce() && o.before == 0 && o.stale == 0 {
			add(o, false, true)
		}
	}
	for _, x := range log.extensions {
		if o := &tl.operations[x.operation]; o.outcome() == history.OK {
			add(o, true, true)
		}
	}
	return all
}

// refusedAtOnce reports whether a single attempt was refused. A wait that times out says nothing of one instant.
func (o *operation) refusedAtOnce() bool {
	return o.f() == history.TryAcquire && !o.timed && o.outcome() == history.Fail
}

func (tl *Timeline) wrongAnswer(log *lockLog, a *answer, f *findings) {
	who, what := tl.name(a.client), tl.wanted(log, a.operation)
	v := Violation{Kind: KindIllegalQuery, Key: log.key, From: tl.Events[a.call].Time, To: a.to}
	events, clients := []int{a.call, a.ret}, []int{a.client}
	var latest *claim // the hold that the answer overlooked, or the last one before it
	for k := range log.claims {
		c := &log.claims[k]
		if c.start.time <= a.to && c.keys&a.keys != 0 && !c.empty() && (a.yes || c.end.time > a.to) {
			latest = c
		}
	}
	if latest != nil {
		events, clients = append(events, tl.operations[latest.acquire].ret), append(clients, latest.client)
	}
	text := "%s was told at %s that %s was free, although it was held during the whole call"
	switch {
	case a.f() == history.Extend:
		v.Kind, text = KindLostExtended, "%s extended its hold at %s without an error, although its hold of %s was gone"
	case a.acquires():
		v.Kind, text = KindIllegalRefusal, "%s was refused at %s, although no hold of %s can have been in its way"
	case a.mine && a.yes:
		text = "%s was told at %s that it held %s, although its hold was gone"
	case a.mine:
		text = "%s was told at %s that it did not hold %s, although it did"
	case a.yes:
		text = "%s was told at %s that %s was taken, although no hold can have been in its way"
	}
	f.add(v, events, slices.Compact(clients), text, who, a.to, what)
}
