package runner

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// evaluations is how often a machine evaluates an invariant that fails. The first may meet a broken connection.
const evaluations = 2

// assertInvariant records whether the invariant holds once all calls have ended. The data is at rest by then, so one
// machine on which it holds is enough. Nothing is recorded while a call hangs.
func (r *run) assertInvariant() {
	idle := func() bool {
		return !slices.ContainsFunc(r.clients, func(c *client) bool {
			return !c.calls.Dead && c.function != nil && (!c.function.returned || c.function.working > 0)
		})
	}
	if !r.await(idle) {
		return
	}
	if r.asserting = true; r.entered == nil {
		r.entered = map[int64][]evidence.Frame{} // the evidence shares it
	}
	r.finishEvidence() // the invariant's own requests are no part of a counterexample
	by, err := r.evaluate()
	if by == nil || !idle() {
		return
	}
	e, stack := history.Event{Type: history.Info, F: history.Asserted}, []evidence.Frame(nil)
	if err != nil {
		text, at := lockcode.Describe(err)
		if e.Error = cmp.Or(visible.Line(text), "it is false"); at.File != "" {
			stack = []evidence.Frame{{File: at.File, Line: at.Line, Function: at.Function}}
		}
	}
	r.noteEntered(by.add(e), stack)
}

// evaluate returns a machine whose evaluation ended, and its result. It begins with the last, which faults hit least.
// Once a failed evaluation has changed data, a later success proves nothing.
func (r *run) evaluate() (by *client, failure error) {
	changed := false
	for _, c := range slices.Backward(slices.Clone(r.clients)) {
		for range evaluations {
			if c.calls.Dead || !closed(c.constructed) {
				break
			}
			ended, result, before := false, error(nil), r.dataWrites(c)
			c.process.Go("invariant", func() {
				ctx := declared.WithInvocation(c.process.Context(), declared.Invocation{Invariant: true})
				err := c.lock.(declared.Function)(ctx)
				c.do(func() { ended, result = true, err })
			})
			if !r.await(func() bool { return ended }) {
				break
			}
			switch {
			case result != nil:
				if changed = changed || r.dataWrites(c) > before; by == nil || by == c {
					by, failure = c, result
				}
			case !changed:
				return c, nil
			case r.exposed.has(by): // the failure may have been a broken connection
				return nil, nil
			default:
				return by, failure
			}
		}
	}
	return by, failure
}

// dataWrites counts the writes to the store, and those of a machine to keys that are not known as its lock.
func (r *run) dataWrites(c *client) int {
	n, events := len(r.database.writes), r.recorder.history.Events
	for i := range events {
		if e := &events[i]; e.Effect != nil && e.Node == c.node.Name() && (e.Aside || !r.footprint.known()) {
			n++
		}
	}
	return n
}

// await runs the world until a condition holds, for the liveness bound at most.
func (r *run) await(holds func() bool) bool {
	if !holds() {
		r.world.RunUntil(r.world.Now()+r.scenario.Grace, func() bool { return holds() || r.over() })
	}
	return holds() && !r.over()
}

// tryInvariant says why the invariant tells nothing about the lock; "" if it holds for calls that do not overlap.
func (x *keyExperiment) tryInvariant() string {
	r := x.newRun(lockkeys.Setting{})
	if r == nil {
		return ""
	}
	scenario, err := plan.Sequence(x.scenario, x.entry)
	if err != nil {
		x.err = err
		return ""
	}
	r.use(scenario)
	r.policy.asserts = true
	for _, e := range x.execute(r).Events {
		if e.F != history.Asserted || e.Error == "" {
			continue
		}
		if stack := r.entered[e.Index]; stack != nil {
			e.Error += " (" + siteOf(stack[0]) + ")"
		}
		return "the invariant fails when each call is made twice, one at a time and without faults: " + e.Error +
			"; correct the invariant or the job first"
	}
	return ""
}
