package compare

import (
	"cmp"
	"context"
	"fmt"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/trial"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const loneAcquire = `name: lone-acquire
clients: 1
program: {c1: [lock, unlock]}
heal: 0s
black-box: true
as-deployed: true
`

// mostReplicas is as many as a scenario can have.
const mostReplicas = 5

// probe finds out from one acquire for how many replicas each lock waits, and whether it takes its lease. A lock that
// waits for all that it finds gets two, as under failover.
func (t *table) probe(ctx context.Context, locks []lock) error {
	var trials []trial.Trial
	refusals := make([]error, len(locks))
	for i, l := range locks {
		s, err := l.parse("", []byte(loneAcquire+"replicas: 2"))
		if err == nil {
			err = runner.Check(t.setup(l, s, 1))
		}
		if err != nil {
			return fmt.Errorf("%s with a lease of %s: %w", l, quantity.Literal(l.lease), err)
		}
		trials = append(trials, trial.Trial{Setup: t.setup(l, s, 1), Then: func(r *trial.Result) {
			refusals[i] = locks[i].learn(r)
		}})
	}
	err := t.runs.Observe(ctx, func() (next trial.Trial, more bool) {
		if len(trials) > 0 {
			next, more, trials = trials[0], true, trials[1:]
		}
		return next, more
	})
	return cmp.Or(err, cmp.Or(refusals...))
}

func (l *lock) learn(r *trial.Result) error {
	l.replicas = r.AwaitedReplicas
	l.entry.Guarantees.Replicated = l.entry.Guarantees.Replicated || l.replicas > 0
	switch {
	case l.replicas > mostReplicas:
		return fmt.Errorf("%s waits for %d replicas; want at most %d", l, l.replicas, mostReplicas)
	case l.lease == cmp.Or(l.declaredLease, builtInLease):
		return nil
	case r.FixedLease:
		return cli.Usage("--lease %s: %s keeps its own lease; have it take the machine's, or leave the flag out",
			quantity.Literal(l.lease), l)
	case r.Failure != "":
		return cli.Usage("--lease %s: %s fails with it: %s", quantity.Literal(l.lease), l, firstLine(r.Failure))
	}
	return nil
}
