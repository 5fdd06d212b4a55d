package table

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/usage"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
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

// probe finds out which lease each lock needs, and for how many replicas it waits. The user's locks come first.
func (req *Request) probe(ctx context.Context, t *Table, locks []Lock) error {
	for i := range locks {
		l := &locks[i]
		if req.Lease == 0 && l.family != usersLocks {
			l.lease = leaseBeside(locks[:i], *l)
		}
		r, err := t.acquireAlone(ctx, *l)
		if err == nil {
			err = l.learn(r, req.Lease != 0)
		}
		if err != nil {
			return err
		}
		if l.family != usersLocks || !differs(r.TTL, l.lease) {
			continue
		}
		note, err := t.reconcile(ctx, l, r.TTL, l.defaultLease && req.Lease == 0)
		if err != nil {
			return err
		}
		req.Note(note)
	}
	return nil
}

// leaseBeside gives a built-in lock the lease of the user's locks on its server, if they have only one.
func leaseBeside(others []Lock, builtIn Lock) time.Duration {
	var leases []time.Duration
	for _, l := range others {
		if l.family == usersLocks && l.sharesServer(builtIn) && !slices.Contains(leases, l.lease) {
			leases = append(leases, l.lease)
		}
	}
	if len(leases) != 1 || !isValidLease(leases[0]) {
		return builtInLease
	}
	return leases[0]
}

// differs is false for a TTL of 0, which stands for none.
func differs(ttl, lease time.Duration) bool {
	return ttl > 0 && (ttl-lease).Abs() > tolerance.TTL(lease)
}

// reconcile deals with a TTL that is not the lease, and says how. A fault of 1.4 leases would miss the end of a longer
// TTL, and the cell would wrongly be good.
func (t *Table) reconcile(ctx context.Context, l *Lock, ttl time.Duration, mayAdopt bool) (note string, err error) {
	if mayAdopt {
		adopted := *l
		adopted.lease = ttl
		r, err := t.acquireAlone(ctx, adopted)
		if err != nil {
			return "", err
		}
		if r.Failure == "" && !differs(r.TTL, ttl) { // otherwise it derives its TTL from the machine's lease
			l.lease = ttl
			return fmt.Sprintf("%s declares no lease, so it gets the TTL that it sets, %s", l, quantity.Literal(ttl)), nil
		}
	}
	return fmt.Sprintf("%s sets a TTL of %s, but the faults are measured in its lease of %s, so a good cell can be "+
		"wrong; make the two equal", l, quantity.Literal(ttl), quantity.Literal(l.lease)), nil
}

// acquireAlone has two replicas, as the column failover has. A lock may wait for all that it finds.
func (t *Table) acquireAlone(ctx context.Context, l Lock) (result *trial.Result, err error) {
	s, err := l.Parse("", []byte(loneAcquire+"replicas: 2"))
	if err == nil {
		err = runner.Check(t.Setup(l, s, 1))
	}
	if err != nil {
		return nil, fmt.Errorf("%s with a lease of %s: %w", l, quantity.Literal(l.lease), err)
	}
	begun := false
	err = t.runs.Observe(ctx, func() (trial.Trial, bool) {
		first := !begun
		begun = true
		return trial.Trial{Setup: t.Setup(l, s, 1), Then: func(r *trial.Result) { result = r }}, first
	})
	return result, cmp.Or(err, ctx.Err())
}

func (l *Lock) learn(r *trial.Result, leaseIsFlag bool) error {
	l.replicas = r.AwaitedReplicas
	l.Entry.Guarantees.Replicated = l.Entry.Guarantees.Replicated || l.replicas > 0
	switch {
	case l.replicas > mostReplicas:
		return fmt.Errorf("%s waits for %d replicas; want at most %d", l, l.replicas, mostReplicas)
	case !leaseIsFlag || l.lease == cmp.Or(l.declaredLease, builtInLease):
		return nil
	case r.FixedLease && (r.TTL == 0 || differs(r.TTL, l.lease)):
		return usage.Errorf("--lease %s: %s keeps its own lease; have it take the machine's, or leave the flag out",
			quantity.Literal(l.lease), l)
	case r.Failure != "":
		reason, _, _ := strings.Cut(strings.TrimSpace(r.Failure), "\n")
		return usage.Errorf("--lease %s: %s fails with it: %s", quantity.Literal(l.lease), l, reason)
	}
	return nil
}
