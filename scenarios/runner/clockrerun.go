package runner

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/faults"
)

// rerunWithoutClockFaults repeats a traced case without its clock faults if a cause suspects one, and adds the result
// to the evidence. No cause blames a clock without that result.
func (c *testCase) rerunWithoutClockFaults(t *testing.T, o *Outcome) {
	without := *c
	without.setup.Plan = slices.DeleteFunc(slices.Clone(c.setup.Plan), func(f faults.Fault) bool {
		return f.Kind.SetsClock()
	})
	if len(without.setup.Plan) == len(c.setup.Plan) || c.setup.Explorer != nil || c.setup.BreakAt != nil {
		return
	}
	excused := !o.hasViolation()
	if _, suspected := o.shapes(excused); !suspected {
		return
	}
	without.setup.Exchanges = false
	rec := without.record(t)
	without.check(rec)
	if _, rerun := without.withProbeCalls(t, rec); rerun.Err == nil && rerun.Evidence != nil {
		shapes, _ := rerun.shapes(excused)
		o.Evidence.WithoutClockFaults = &evidence.Rerun{Shapes: shapes}
	}
}

func (o *Outcome) hasViolation() bool {
	return slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool { return len(v.Violations) > 0 })
}

// shapes are those of the violations, and with excused those of the excused overlaps too, which a warning explains.
func (o *Outcome) shapes(excused bool) (shapes []string, clockSuspected bool) {
	verdicts := slices.Clone(o.Verdicts)
	for i, v := range verdicts {
		for _, x := range v.ExcusedOverlaps {
			if excused {
				verdicts[i].Violations = append(slices.Clip(verdicts[i].Violations), x.Overlap)
			}
		}
	}
	if o.Err != nil || o.Evidence == nil || cause.Candidates(verdicts, nil, 1) == nil {
		return nil, false
	}
	return cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence).Shapes(verdicts)
}
