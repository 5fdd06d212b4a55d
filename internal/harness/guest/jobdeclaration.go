package guest

import (
	"context"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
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

var optionNames = strings.NewReplacer(
	"Lease", "lease", "Longest", "longest", "Every", "every", "Recovery", "recovery", "Within", "within",
	"Restarts", "restarts",
)

// applicationEntry describes a job or a leader loop to the scenarios.
func (g *Guest) applicationEntry(d *declaration, language string) (impl.Entry, error) {
	construct := func(on *picklock.Machine) (func(context.Context) error, error) { return g.newFunction(d, on) }
	describe := func(strict []string, known []picklock.Defect) (impl.Entry, error) {
		if d.kind == leaderKind {
			l := d.leader
			l.New, l.Lease, l.ZooKeeper, l.Strict, l.Known = construct, d.Lease, d.ZooKeeper, strict, known
			return l.Entry(language + "/" + d.name)
		}
		j := d.job
		j.New, j.Lease, j.Recovery, j.ZooKeeper = construct, d.Lease, d.Recovery, d.ZooKeeper
		j.Strict, j.Known = strict, known
		return j.Entry(language + "/" + d.name)
	}
	if _, err := describe(nil, nil); err != nil { // only a time can be wrong then, often through its unit
		unit := map[string]string{"python": "seconds", "node": "milliseconds", "java": "milliseconds"}[language]
		return impl.Entry{}, fmt.Errorf("%s (times are in %s)", optionNames.Replace(err.Error()), unit)
	}
	return describe(d.Strict, d.Known)
}
