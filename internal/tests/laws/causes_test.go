package laws

import (
	"cmp"
	"testing"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/sim"
)

// These locks have deadlines, so only the server's clock can give them an overlap here. The published one has bugs too.
func TestCauseAgreesWithTheSecondVerdict(t *testing.T) {
	blamed := 0
	forEachSeed(t, func(g *generator) {
		g.drawWorkload("redis/getset", "redis/getset-repaired", "redis/setnx-px", "redis/pubsub", "redis/locker")
		change := g.oneOf("step SIGNSPAN", "step +SPAN", "offset +SPAN", "drift +PPM", "jitter SHORT")
		s := g.scenario(g.fill("clock " + g.oneOf("redis", "redis", "timeserver") + " " + change + " AT"))
		setup := g.setup(withTableClients(s))
		setup.Trace = sim.Full
		outcome := g.finish(setup)
		report := anomaly.Check(outcome.Timeline.History)
		illegal := report.Linearizability().Violation
		overlap := cmp.Or(illegal, report.Find(anomaly.Overlap))
		if overlap == nil {
			return
		}
		whole := outcome.Timeline.Unexcused()
		data := cause.Join(whole, whole.Header.Lock, outcome.Evidence)
		flaw := data.Explain(verdict.Violation(whole, *overlap)).Flaw
		if flaw == cause.ServerClockSteps {
			blamed++
		}
		if flaw == cause.ServerClockSteps && illegal != nil || flaw != cause.ServerClockSteps && g.lock != "redis/getset" {
			g.violation(s, "the flaw is %+v, and the grant that no expiry explains is %+v", flaw, illegal)
		}
	})
	if blamed == 0 {
		t.Error("no run was blamed on the server's clock")
	}
}
