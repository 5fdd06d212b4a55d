package guest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// A member with the name invariant declares that option. A job that is older than the option may have one for a purpose
// of its own. This file evaluates the invariant, and tells the two apart.

// evaluate is the job's invariant.
func (g *Guest) evaluate(ctx context.Context, d *declaration, on *picklock.Machine) error {
	c, err := g.callApplication(ctx, d, on, "invariant")
	if c == nil {
		return err
	}
	m := c.handle.machine
	g.mutex.Lock()
	evaluation, raised, unanswered := m.evaluation, c.raised, c.accesses > 0
	g.mutex.Unlock()
	readsData := m.dataSink().Evaluated(evaluation)
	g.mutex.Lock()
	defer g.mutex.Unlock()
	d.use.Evaluated, d.use.ReadsData = true, d.use.ReadsData || readsData
	switch {
	case raised != nil:
		return raised
	case unanswered:
		m.refuse("the invariant has returned before the store answered it: await each access", "")
	case errors.Is(err, errBusy):
		return errors.New("it returned false")
	}
	return err
}

func (m *machine) dataSink() declared.DataSink {
	return m.standIn.(declared.DataSink)
}

// observe notes what the actions of a step show about the invariant and the store.
func (m *machine) observe(e event, actions []action) {
	if m.declaration == nil {
		return
	}
	use := &m.declaration.use
	if e.verb == "call" && e.fields[1] == "invariant" {
		m.evaluation, m.evaluating = declared.Evaluation{}, e.id
	}
	for i := range actions {
		switch a := &actions[i]; {
		case a.verb == "access":
			use.UsesStore, m.evaluation.Shared = true, m.evaluation.Shared || m.evaluating != 0
		case m.evaluating == 0:
			use.Called = use.Called || a.verb == "called"
		case a.verb == "write" || a.verb == "dial":
			m.evaluation.Shared = true
		case a.verb == "read":
			m.evaluation.Files = append(m.evaluation.Files, declared.FileRead{Path: a.text, Kind: declared.ReadKind(a.word)})
		case a.verb == "refuse":
			use.Refused = true
		case a.verb == "value": // it ends the run, so evaluate may not go on
			use.Evaluated, use.ReadsData = true, use.ReadsData || m.evaluation.Shared || len(m.evaluation.Files) > 0
		case a.verb == "return" && a.id == m.evaluating:
			m.evaluating = 0
		}
	}
}

// InvariantUse is what some runs have shown of a job's member with the name invariant.
type InvariantUse struct {
	Called    bool // by the job itself
	UsesStore bool // the job, in any part
	Evaluated bool
	ReadsData bool // from the store, a server, or a file that a call has changed
	Holds     bool // after calls that do not overlap; known only if the job calls it
	Refused   bool // its evaluation had a programming error, or needed something that is not simulated
}

// whyOwn says why the member is the job's own; "" if it may be the option.
func (u InvariantUse) whyOwn() string {
	switch {
	case u.UsesStore, !u.Called:
		return ""
	case u.Evaluated && !u.ReadsData && !u.Refused:
		return "the job calls it, and it reads neither m.store nor the server"
	case !u.Holds: // such as an assertion that the caller has the lock
		return "the job calls it, and it does not hold after calls that are made one at a time"
	}
	return ""
}

// invariantIsUnclear reports whether only a run can tell the job's member from the option.
func (d *declaration) invariantIsUnclear() bool {
	return d.hasInvariant && d.invariantIsMember && !d.job.Concurrent && !d.job.Fenced && len(d.job.Calls) == 0
}

// HasUnclearInvariants reports whether SettleInvariants is needed.
func (g *Guest) HasUnclearInvariants() bool {
	return slices.ContainsFunc(g.declarations, (*declaration).invariantIsUnclear)
}

// ObserveInvariants makes a short run of each job for which that is so. It needs a worker process.
func (g *Guest) ObserveInvariants() (map[string]InvariantUse, error) {
	uses := map[string]InvariantUse{}
	g.observes = true
	defer func() { g.observes = false }()
	for i, d := range g.declarations {
		if !d.invariantIsUnclear() {
			continue
		}
		if _, err := g.sampleRun(i); err != nil {
			return nil, err
		}
		if d.use.Called && !d.use.UsesStore {
			d.use.Holds = holdsInSerialRuns(g.Locks[i])
		}
		uses[d.name] = d.use
	}
	return uses, nil
}

const serialScenario = "name: serial\nclients: 1\nprogram:\n  c1: [run 1 short]\nheal: 0s\nuntil: 3 leases\n"

// holdsInSerialRuns evaluates a job's invariant after one call. The preliminary runs do so after two, and leave this
// run without a verdict if it fails there.
func holdsInSerialRuns(job Lock) bool {
	setup, err := workloadSetup(job, serialScenario)
	if err != nil {
		return false
	}
	outcome, err := runner.Finish(new(testing.T), setup)
	return err == nil && outcome.Timeline.Unsupported() == "" &&
		slices.ContainsFunc(outcome.Timeline.Events, func(e history.Event) bool {
			return e.F == history.Asserted && e.Error == ""
		})
}

// SettleInvariants takes the result of ObserveInvariants. It updates Locks, Warnings and Launch, also after Close.
func (g *Guest) SettleInvariants(uses map[string]InvariantUse) error {
	own := map[string]string{}
	for _, d := range g.declarations {
		if !d.invariantIsUnclear() {
			continue
		}
		if why := uses[d.name].whyOwn(); why != "" {
			own[d.name] = why
		} else if !uses[d.name].UsesStore {
			g.Warnings = append(g.Warnings,
				d.name+": invariant is checked as the option of that name; if it is a helper of your own, rename it")
		}
	}
	g.launch.OwnInvariants = own
	return g.listLocks()
}

// ignoreInvariant takes the job's member as its own. It may be a wrong declaration too, so there is a warning.
func (g *Guest) ignoreInvariant(d *declaration, why string) {
	if d.ignoredInvariant == "" {
		g.Warnings = append(g.Warnings, fmt.Sprintf("%s: invariant declares nothing, since %s", d.name, why))
	}
	d.hasInvariant, d.ignoredInvariant = false, why
}
