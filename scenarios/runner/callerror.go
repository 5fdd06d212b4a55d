package runner

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// This file warns of the errors of a job that come without a fault. Many are meant: "busy", "timed out", "already
// paid". To tell those apart, the same calls are made again without interleaving. An error that comes then too is
// ordinary.

func (c *driver) warnOfCallErrors(rec *recording) {
	o := rec.Outcome
	if o.Err != nil || o.Calls == nil || o.Calls.Raised == 0 || rec.History.Header.Job == nil {
		return
	}
	afterWork, raced := warning.CallErrors(rec.History)
	if len(afterWork) > 0 {
		rec.warnOf(scenarios.ErrorAfterWork, tally.AfterWork, afterWork[0])
	}
	if i := slices.IndexFunc(raced, func(e warning.CallError) bool { return !c.isOrdinary(e) }); i >= 0 {
		rec.warnOf(scenarios.InterleavingError, tally.InCall, raced[i])
	}
}

func (rec *recording) warnOf(name scenarios.Warning, stage tally.Stage, e warning.CallError) {
	o := rec.Outcome
	incident, line := e.Incident(o.Timeline), ""
	if i := slices.IndexFunc(o.Calls.Errors, func(listed tally.Error) bool {
		return listed.Stage == stage && listed.Kind == lockcode.KindOf(e.Return.Error) && listed.File != ""
	}); i >= 0 {
		line = " (" + lockcode.Site(runtime.Frame{File: o.Calls.Errors[i].File, Line: o.Calls.Errors[i].Line}) + ")"
	}
	if o.WarnedErrors == nil {
		o.WarnedErrors = map[scenarios.Warning]string{}
	}
	o.WarnedErrors[name] = lockcode.KindOf(e.Return.Error) + line
	incident.Text += line
	rec.Raise(name, incident, incident.Text)
}

// isOrdinary reports whether a call also gets its error alone, during the work of a rival, or after the earlier calls.
func (c *driver) isOrdinary(e warning.CallError) bool {
	// The rival works for longer than the call took, so that a waiter times out again. Few lengths keep the cache small.
	hold := plan.Gap(c.scenario, c.entry)
	for hold < 2*e.Took() {
		hold *= 2
	}
	if hold > c.scenario.Lease { // the rival would lose its lock first, so a timeout cannot be ruled out
		return true
	}
	orders := []plan.PlainOrder{{Calls: []string{e.Words(), e.Words()}}}
	for _, rival := range e.Rivals {
		order := plan.PlainOrder{Hold: hold, During: e.Words(), SameProcess: rival.Begin.Node == e.Begin.Node}
		for _, holder := range []string{rival.Words(), e.Earlier[0].Words()} { // a refund works only after a payment
			order.Calls = []string{holder}
			orders = append(orders, order)
		}
	}
	var serial []string
	for _, earlier := range e.Earlier {
		serial = append(serial, earlier.Words())
	}
	before := slices.Clone(serial[:len(serial)-len(e.Rivals)])
	orders = append(orders, plan.PlainOrder{Calls: append(before, e.Words())},
		plan.PlainOrder{Calls: append(serial, e.Words())})
	return slices.ContainsFunc(orders, func(order plan.PlainOrder) bool {
		kinds, known := c.errorsIn(order)
		return !known || slices.Contains(kinds, lockcode.KindOf(e.Return.Error))
	})
}

// plainOrderKey is that of the errors of one order, in the cache of surveys.
type plainOrderKey struct {
	implementation, order string
	servers               int
}

// errorsIn lists the kinds of errors that the calls of an order return. It depends only on the job and its servers.
func (c *driver) errorsIn(order plan.PlainOrder) (kinds []string, known bool) {
	cache := cmp.Or(c.setup.Locks, global).surveys
	key := plainOrderKey{c.entry.Name, fmt.Sprintf("%#v", order), c.scenario.Servers}
	if cached, has := cache.Load(key); has {
		return cached.([]string), true
	}
	scenario, cues, err := order.Scenario(c.scenario, c.entry)
	if err != nil {
		return nil, false
	}
	plain := driver{testCase{entry: c.entry, policy: c.policy, eventLimit: c.eventLimit}, c.t}
	plain.use(scenario)
	plain.setup = Setup{Implementation: c.entry.Name, Transport: Wire, Seed: 1}
	if plain.complete() != nil {
		return nil, false
	}
	rec := plain.dryRun(cues).execute(c.t)
	if rec.Outcome.Err != nil {
		return nil, false
	}
	for i := range rec.History.Events {
		if e := &rec.History.Events[i]; e.F == history.Return && e.Error != "" {
			kinds = append(kinds, lockcode.KindOf(e.Error))
		}
	}
	cache.Store(key, kinds)
	return kinds, true
}
