package checker

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Check judges a history, one verdict for each property, in the order of Properties().
//
// A history that is not well-formed (see History.Validate) gets no other verdict than unknown, unless it ends with an
// abort; see LockCode.
func Check(h *history.History, options Options) []Verdict {
	return CheckTimeline(NewTimeline(h), options)
}

// NewTimeline takes a history apart, with the excuses of mutual exclusion.
func NewTimeline(h *history.History) *timeline.Timeline { return timeline.New(h, new(exclusion.Rule)) }

// CheckTimeline is Check for a history that has been taken apart.
func CheckTimeline(tl *timeline.Timeline, options Options) []Verdict {
	if verdicts := aborted(tl); verdicts != nil {
		return verdicts
	}
	options = options.WithDefaults()
	var wanted []Property
	for _, p := range options.Properties {
		wanted = append(wanted, Members(p)...)
	}
	chosen := slices.DeleteFunc(slices.Clone(rulesOf(&tl.Header).properties), func(d definition) bool {
		undeclared := d.declared != nil && (tl.Header.Job == nil || !d.declared(tl.Header.Job))
		return undeclared || options.Properties != nil && !slices.Contains(wanted, d.name)
	})
	verdicts := make([]Verdict, len(chosen))
	inParallel(len(chosen), len(tl.Events), func(i int) {
		verdicts[i] = checkProperty(tl, &chosen[i], options)
		verdicts[i].Property = chosen[i].name
	})
	for i, p := range options.Properties {
		if len(Members(p)) == 0 && !slices.Contains(options.Properties[:i], p) {
			v := findings.Undecided("there is no property %q: want one of %s", string(p), quantity.List(propertyNames()))
			v.Property = p
			verdicts = append(verdicts, v)
		}
	}
	return verdicts
}

// checkProperty gives the verdict on one property, with what the recovery check has found of it.
func checkProperty(tl *timeline.Timeline, p *definition, options Options) Verdict {
	if tl.Err != nil {
		return findings.GiveUp("the history is not well-formed: %v", tl.Err)
	}
	if tl.Header.ServerOnly && !find(ofLock, p.name).onServer {
		return findings.Undecided("only the server was recorded, not the clients' calls")
	}
	f := &findings.List{Timeline: tl, Limit: options.MaxViolations}
	var v Verdict
	why := rulesOf(&tl.Header).undefined(tl, p, options.Guarantees)
	if why == "" {
		v = p.check(tl, options, f)
	} else {
		v = findings.Skip(why)
	}
	if passed := checkProbes(tl, p.name, f); passed != "" && why != "" {
		v = findings.Pass("%s", passed)
	} else if left := unprobed(tl); left != "" && p.name == Recovery && v.Result == Holds {
		v.Why += "; the recovery check was left out, since " + left
	}
	if f.Found > 0 && v.Result != Violated && !v.Disagreement {
		return f.Verdict()
	}
	v.ByExcuse = v.Result == Holds && (v.Exempted > 0 || f.Excused)
	return v
}

// parallelEvents is the length of history from which properties are judged in parallel.
const parallelEvents = 20_000

// inParallel does n pieces of work. If the history is long it does two at a time; they share nothing that they change,
// so that what comes out is the same.
func inParallel(n, events int, work func(i int)) {
	const workers = 2
	var next atomic.Int64
	worker := func() {
		for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
			work(i)
		}
	}
	if events < parallelEvents {
		worker()
		return
	}
	var group sync.WaitGroup
	for range workers {
		group.Go(worker)
	}
	group.Wait()
}

func propertyNames() []string {
	var names []string
	for _, p := range Properties() {
		names = append(names, string(p))
	}
	return names
}
