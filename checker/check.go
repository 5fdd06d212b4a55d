package checker

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Guarantees says what a lock claims to do, as far as it changes what is judged.
type Guarantees struct {
	Reentrant    bool // the owner may lock again; as many releases free the lock
	Fenced       bool // holds carry a fencing token
	Leased       bool // a hold ends by itself and states its deadline
	Fair         bool // order of entry is order of asking
	Renewed      bool // a hold is extended until its unlock
	NotifiesLoss bool // whoever releases a hold that another has taken over since is told so
}

// Options are the choices of one Check. The zero value judges all properties of a plain lock.
type Options struct {
	// Properties are the ones to judge, groups included; nil means all. The order of verdicts is always that of
	// Properties().
	Properties []Property
	Guarantees Guarantees
	// LivenessBound is how long a lock that is waited for may stay without a holder after the heal. It has no
	// default: without it liveness is unknown.
	LivenessBound time.Duration
	// Overtakes is how often others may enter while one waits longer than LivenessBound; 0 means 100.
	Overtakes int
	// Margin is by how much a lease may end before its time without being called early; 0 means 1 ms, which is as exactly
	// as records tell it.
	Margin time.Duration
	// MaxViolations caps the violations that a verdict lists for one lock; 0 means 20. All are counted.
	MaxViolations int
}

func (o Options) withDefaults() Options {
	if o.Overtakes <= 0 {
		o.Overtakes = 100
	}
	if o.Margin <= 0 {
		o.Margin = time.Millisecond
	}
	if o.MaxViolations <= 0 {
		o.MaxViolations = 20
	}
	return o
}

// Check judges a history, one verdict for each property, in the order of Properties().
//
// A history that is not well-formed (see History.Validate) gets no other verdict than unknown.
func Check(h *history.History, options Options) []Verdict { return NewTimeline(h).Check(options) }

// Check judges the history, see the function of the same name.
func (tl *Timeline) Check(options Options) []Verdict {
	if verdicts := tl.aborted(); verdicts != nil {
		return verdicts
	}
	options = options.withDefaults()
	chosen := tl.rules.judges
	if options.Properties != nil {
		var wanted []Property
		for _, p := range options.Properties {
			wanted = append(wanted, p.Members()...)
		}
		chosen = slices.DeleteFunc(slices.Clone(chosen), func(j propertyJudge) bool {
			return !slices.Contains(wanted, j.property)
		})
	}
	verdicts, found := make([]Verdict, len(chosen)), make([]findings, len(chosen))
	inParallel(len(chosen), len(tl.Events), func(i int) {
		verdicts[i] = tl.judge(&chosen[i], options, &found[i])
		verdicts[i].Property = chosen[i].property
	})
	for i, p := range options.Properties {
		if len(p.Members()) == 0 && !slices.Contains(options.Properties[:i], p) {
			v := unknown("there is no property %q: want one of %s", string(p), quantity.List(propertyNames()))
			v.Property = p
			verdicts = append(verdicts, v)
		}
	}
	return verdicts
}

// judge judges one property and gathers its violations in f. Where the judge found some it need not make a verdict of
// them.
func (tl *Timeline) judge(p *propertyJudge, options Options, f *findings) Verdict {
	if tl.Err != nil {
		return gaveUp("the history is not well-formed: %v", tl.Err)
	}
	if tl.Header.ServerOnly && !slices.Contains(ServerProperties(), p.property) {
		return unknown("only the server was recorded, not the clients' calls")
	}
	*f = findings{tl: tl, cap: options.MaxViolations}
	var v Verdict
	why := tl.rules.undefined(tl, p.property, options.Guarantees)
	if why == "" {
		v = p.judge(tl, options, f)
	} else {
		v = skipped(why)
	}
	if passed := tl.judgeProbes(p.property, f); passed != "" && why != "" {
		v = holds("%s", passed)
	} else if left := tl.unprobed(); left != "" && p.property == Recovery && v.Result == Holds {
		v.Why += "; the recovery check was left out, since " + left
	}
	if f.found > 0 && v.Result != Violated && !v.Disagreement {
		return f.verdict()
	}
	v.ByExcuse = v.Result == Holds && (v.Exempted > 0 || f.excused)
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

// findings gathers the violations of one property and turns them into a verdict.
type findings struct {
	tl         *Timeline
	cap        int
	violations []Violation
	found      int
	perKey     map[string]int
	longest    time.Duration
	sum        time.Duration
	// excused says that a limitation has kept something from being a violation.
	excused bool
}

// hasRoom reports whether another violation of key would be listed.
func (f *findings) hasRoom(key string) bool { return f.perKey[key] < f.cap }

// full reports whether there is no room for another violation of key, and then counts it.
func (f *findings) full(key string) bool {
	if f.hasRoom(key) {
		return false
	}
	f.found++
	return true
}

// add counts a violation and, as long as there is room, lists it with the events that show it, the clients that took
// part, the offender first, and a sentence. What is none among them is left out.
func (f *findings) add(v Violation, events, clients []int, format string, args ...any) {
	if f.full(v.Key) {
		return
	}
	if f.found++; f.perKey == nil {
		f.perKey = make(map[string]int)
	}
	f.perKey[v.Key]++
	v.Events, v.Text = f.tl.indices(events...), sentence(format, args...)
	v.Processes, v.Nodes = make([]int, 0, len(clients)), make([]string, 0, len(clients))
	for _, c := range clients {
		if c != none {
			v.Processes = append(v.Processes, f.tl.clients[c].process)
			v.Nodes = append(v.Nodes, f.tl.clients[c].node)
		}
	}
	f.violations = append(f.violations, v)
}

// verdict says what was found.
func (f *findings) verdict() Verdict {
	sortViolations(f.violations)
	why := f.violations[0].Text
	if f.found > 1 {
		why = fmt.Sprintf("%s (%d in all)", why, f.found)
	}
	return Verdict{
		Result: Violated, Why: why, Violations: f.violations, Found: f.found, Longest: f.longest, Sum: f.sum,
	}
}
