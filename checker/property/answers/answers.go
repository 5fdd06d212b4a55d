package answers

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// answer is a result that states something about the lock: a refusal, a query or an extension.
type answer struct {
	*timeline.Operation
	// mine says that it is about its caller's hold. Otherwise it is about whether the lock is taken.
	mine, yes bool
	timeline.Access
	from, to time.Duration
}

// Check checks acquires and releases, and then the answers that the hold model leaves out.
func Check(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	v := checkLinearizability(tl, options, f)
	if v.Result == findings.Violated || v.GaveUp || !tl.RecordedCalls() && len(tl.Queries) == 0 {
		return v
	}
	for _, log := range tl.Locks {
		exclusion.WithoutGrant(tl, log, f)
	}
	if f.Found > 0 {
		return f.Verdict()
	}
	for _, log := range tl.Locks {
		answers := answersOf(tl, log)
		if len(answers) == 0 {
			continue
		}
		u, given := uncertaintyOf(tl, log, options), len(answers)
		answers = slices.DeleteFunc(answers, u.evident)
		excused := len(answers)
		answers = slices.DeleteFunc(answers, u.excuses)
		excused -= len(answers)
		v.Answers, v.Excused = v.Answers+given-excused, v.Excused+excused
		slices.SortStableFunc(answers, func(x, y answer) int { return x.Ret - y.Ret })
		wrong, result := firstIllegal(tl, u.grants(options), answers)
		by := []string{findings.ByPorcupine}
		if k := slices.IndexFunc(answers, u.unfounded); k >= 0 && result != linearizability.Illegal {
			wrong, result, by = &answers[k], linearizability.Illegal, []string{findings.ByKeys}
		}
		switch result {
		case linearizability.Illegal:
			wrongAnswer(tl, log, wrong, f)
			violated := f.Verdict()
			violated.By, violated.Answers, violated.Excused = by, v.Answers, v.Excused
			return violated
		case linearizability.Unknown:
			return findings.GiveUp("%s: its %s are beyond Porcupine's limits; shorten the run", log.Key,
				quantity.Plural(len(answers), "answer"))
		}
	}
	if given := v.Answers + v.Excused; given > 0 && v.Result == findings.Holds {
		v.Why += findings.Sentence("; %d of its %d refusals, queries and extensions could be checked", v.Answers, given)
	}
	return v
}

func answersOf(tl *timeline.Timeline, log *timeline.Lock) (all []answer) {
	add := func(o *timeline.Operation, mine, yes bool) {
		a := answer{o, mine, yes, tl.AccessOf(o), tl.Events[o.Call].Time, tl.Events[o.Ret].Time}
		if !mine {
			a.from -= tolerance.StaleAnswer
		}
		if tl.End == none || o.Ret < tl.End { // the recovery check has rules of its own
			all = append(all, a)
		}
	}
	for _, id := range tl.Queries {
		if o := &tl.Operations[id]; o.Outcome() == history.OK && tl.Events[o.Call].Key == log.Key {
			add(o, o.F() == history.IsHeld, tl.Events[o.Ret].Answer)
		}
	}
	if !tl.RecordedCalls() {
		return all
	}
	for _, id := range log.Operations {
		if o := &tl.Operations[id]; o.RefusedAtOnce() && o.Before == 0 && o.Stale == 0 {
			add(o, false, true)
		}
	}
	for _, x := range log.Extensions {
		if o := &tl.Operations[x.Operation]; o.Outcome() == history.OK {
			add(o, true, true)
		}
	}
	return all
}

func wrongAnswer(tl *timeline.Timeline, log *timeline.Lock, a *answer, f *findings.List) {
	who, what := tl.ClientName(a.Client), findings.Wanted(tl, log, a.Operation)
	v := findings.Violation{Kind: findings.KindIllegalQuery, Key: log.Key, From: tl.Events[a.Call].Time, To: a.to}
	events, clients := []int{a.Call, a.Ret}, []int{a.Client}
	var latest *timeline.Claim // the hold that the answer overlooked, or the last one before it
	for k := range log.Claims {
		c := &log.Claims[k]
		if c.Start.Time <= a.to && c.Keys&a.Keys != 0 && !c.Empty() && (a.yes || c.End.Time > a.to) {
			latest = c
		}
	}
	if latest != nil {
		events, clients = append(events, tl.Operations[latest.Acquire].Ret), append(clients, latest.Client)
	}
	text := "%s was told at %s that %s was free, although it was held during the whole call"
	switch {
	case a.F() == history.Extend:
		v.Kind, text = findings.KindLostExtended,
			"%s extended its hold at %s without an error, although its hold of %s was gone"
	case a.Acquires():
		v.Kind, text = findings.KindIllegalRefusal, "%s was refused at %s, although no hold of %s can have been in its way"
	case a.mine && a.yes:
		text = "%s was told at %s that it held %s, although its hold was gone"
	case a.mine:
		text = "%s was told at %s that it did not hold %s, although it did"
	case a.yes:
		text = "%s was told at %s that %s was taken, although no hold can have been in its way"
	}
	f.Add(v, events, slices.Compact(clients), text, who, a.to, what)
}

// observedLinearizability checks acquires and releases against the hold model. Check adds the other results.
func observedLinearizability(tl *timeline.Timeline, f *findings.List) findings.Verdict {
	grants := 0
	decided := exclusion.DecideHolds(tl, func(log *timeline.Lock) bool {
		grants += len(log.Claims)
		for next, open := range exclusion.Conflicts(tl, log.Claims) {
			o := &tl.Operations[next.Acquire]
			events, clients := []int{o.Call, o.Ret}, []int{next.Client}
			for _, c := range open.RivalsOf(next) {
				events, clients = append(events, tl.Operations[c.Acquire].Ret), append(clients, c.Client)
			}
			f.Add(findings.Violation{
				Kind: findings.KindIllegalAcquire, Key: log.Key, From: next.Start.Time, To: next.Start.Time,
			}, events,
				clients, "no order of the calls lets %s hold %s at %s, when %s held it", tl.ClientName(next.Client), log.Key,
				next.Start.Time, quantity.List(tl.ClientNames(clients[1:])))
			return true
		}
		return false
	})
	if decided.Disagreement {
		return decided
	}
	v, short := untried(tl, grants)
	if decided.Result == findings.Violated {
		v = f.Verdict()
	} else if !short {
		v = findings.Pass("the acquires, releases and expiries of %s fit one lock", quantity.Plural(grants, "hold"))
		f.Excused = exclusion.ExcusedOverlaps(tl).Count > 0 // the model has only the claims, which lack the excused time
	}
	v.By = decided.By
	return v
}
