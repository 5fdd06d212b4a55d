package guest

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// kind is what a file declares: the verb of the action that names it.
type kind string

const (
	lockKind   kind = "lock"
	jobKind    kind = "job"
	leaderKind kind = "leader"
)

func (d *declaration) applicationOptions() map[string]any {
	options := map[string]any{"lease": &d.Lease, "zookeeper": &d.ZooKeeper, "strict": &d.Strict, "known": &d.Known}
	if d.kind == leaderKind {
		options["within"], options["restarts"] = &d.leader.Within, &d.leader.Restarts
	} else {
		options["longest"], options["every"], options["recovery"] = &d.job.Longest, &d.job.Every, &d.Recovery
		options["stops"], options["failsopen"] = &d.job.Stops, &d.job.FailsOpen
	}
	return options
}

// applicationEntry describes a job or a leader loop to the scenarios.
func (g *Guest) applicationEntry(d *declaration, language string) (impl.Entry, error) {
	construct := func(on *picklock.Machine) (func(context.Context) error, error) { return g.newFunction(d, on) }
	j, l := d.job, d.leader
	j.New, j.Lease, j.ZooKeeper, j.Strict, j.Known = construct, d.Lease, d.ZooKeeper, d.Strict, d.Known
	l.New, l.Lease, l.ZooKeeper, l.Strict, l.Known = construct, d.Lease, d.ZooKeeper, d.Strict, d.Known
	j.Cluster, j.Servers, j.ServerVersion, j.Recovery = d.Cluster, d.Servers, d.ServerVersion, d.Recovery
	l.Cluster, l.Servers, l.ServerVersion = d.Cluster, d.Servers, d.ServerVersion
	if d.isDraft && j.Longest == 0 {
		j.Longest = d.assumedLongest()
	}
	if d.hasInvariant {
		j.Invariant = func(ctx context.Context, on *picklock.Machine) error { return g.evaluate(ctx, d, on) }
	}
	describe := j.Entry
	if d.kind == leaderKind {
		describe = l.Entry
	}
	entry, err := describe(language + "/" + d.name)
	if wrong, is := errors.AsType[*declared.TimeError](err); is { // often through its unit
		unit := map[string]string{"python": "seconds", "node": "milliseconds", "java": "milliseconds"}[language]
		return entry, fmt.Errorf("%s (times are in %s)", wrong.Spelled(strings.ToLower), unit)
	}
	return entry, err
}
