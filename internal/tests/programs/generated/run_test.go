package generated

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/driver"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/program"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// pointVariable names the point that a worker serves.
const pointVariable = "PICKLOCK_GENERATED_POINT"

func TestWorker(t *testing.T) {
	if os.Getenv(campaign.ServeVariable) == "" {
		t.Skip("the other tests start it")
	}
	if err := driver.ServeAll(t, []impl.Entry{entryOf(t, parse(t, os.Getenv(pointVariable)))}); err != nil {
		t.Fatal(err)
	}
}

func parse(t *testing.T, text string) point.Point {
	t.Helper()
	p, err := point.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func entryOf(t *testing.T, p point.Point) impl.Entry {
	t.Helper()
	entry, err := program.Entry(p)
	if err != nil {
		t.Fatalf("%s: %v", p, err)
	}
	return entry
}

// scope is a part of the default suite. The zero value is all of it, up to the first defect.
type scope struct {
	scenario string
	seeds    int // the most of each scenario
	every    bool
	allCases bool // the enumerated cases are exempt from seeds
}

// bench runs programs, and remembers their results.
type bench struct {
	build   func() (*testbuild.Self, error)
	results map[string]Result
}

func newBench(t *testing.T) *bench {
	if os.Getenv(campaign.DescribeVariable) != "" {
		t.Skip("picklock run --in does not list generated programs")
	}
	return &bench{
		build:   sync.OnceValues(func() (*testbuild.Self, error) { return testbuild.BuildSelf(t.Context(), t.TempDir) }),
		results: map[string]Result{},
	}
}

// subject is a program that is ready to run.
type subject struct {
	lock    campaign.Description
	locks   *runner.Locks
	workers campaign.Workers
	close   func()
}

func (b *bench) start(t *testing.T, p point.Point) subject {
	t.Helper()
	if p.Language() != "" {
		return startGuest(t, p)
	}
	self, err := b.build()
	if err != nil {
		t.Fatal(err)
	}
	worker := &campaign.TestBinary{Command: func(ctx context.Context) *exec.Cmd {
		command := locktest.Worker(ctx, self.Program, testbuild.StartFolder, []string{"TestWorker"})
		command.Env = append(command.Env, pointVariable+"="+p.String())
		return command
	}}
	entry := entryOf(t, p)
	lock := campaign.DescriptionOf(entry, program.Servers(p), entry.Lease)
	return subject{lock, worker.Add(nil, lock), worker.Workers(1), worker.Close}
}

func (b *bench) result(t *testing.T, p point.Point, in scope) Result {
	t.Helper()
	key := fmt.Sprint(p, in)
	if _, known := b.results[key]; !known {
		s := b.start(t, p)
		defer s.close()
		r, err := s.test(t, in, baselineOf(p, s.lock.Name))
		if err != nil {
			t.Fatalf("%s: %v", p, err)
		}
		b.results[key] = r
	}
	return b.results[key]
}

// baselineOf accepts the defect of a program's idiom. The entry is for no particular seeds, so it has no count.
func baselineOf(p point.Point, name string) *campaign.Baseline {
	if !p.Overstays() {
		return nil
	}
	return &campaign.Baseline{Defects: []campaign.KnownDefect{{
		KnownDefect:    impl.KnownDefect{Name: "overlap/outlived/no-deadline", Reason: "nothing stops its holder"},
		Implementation: name, In: "any seeds",
	}}}
}

// test does what picklock.Test does, without shrinking.
func (s subject) test(t *testing.T, in scope, baseline *campaign.Baseline) (Result, error) {
	c := campaign.Campaign{
		Implementations: []string{s.lock.Name}, Locks: s.locks, Workers: s.workers,
		NameDefects: true, TakeTurns: true, Oversleep: true, Brief: true, Baseline: baseline,
		Scenarios: slices.DeleteFunc(s.lock.Suite(), func(s *scenarios.Scenario) bool {
			return in.scenario != "" && s.Name != in.scenario
		}),
	}
	if len(c.Scenarios) == 0 {
		return Result{Verdict: Pass}, nil
	}
	if !in.every {
		c.Until = []runner.Wanted{{}}
	}
	for _, scenario := range c.Scenarios {
		if in.seeds > 0 && (scenario.Cases != scenarios.Enumerated || !in.allCases) {
			scenario.Seeds = min(scenario.Seeds, in.seeds)
		}
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		return Result{}, err
	}
	r, err := resultOf(gate.Decide(rows, decide.Options{
		Locks: []campaign.Description{s.lock}, Tolerate: []campaign.Kind{campaign.KindUnstable, campaign.KindLeak},
		OwnSeeds: in.scenario != "" || in.seeds > 0,
	}))
	if err != nil {
		return r, err
	}
	if g := s.lock.Guarantees; g.Job == (impl.Job{}) && g.Loop == (impl.Loop{}) {
		rows = rows[:1] // a library's keys are found before its first run, and it has many scenarios
	}
	for _, row := range rows {
		outcome, err := runner.Run(new(testing.T), row.Setup(1))
		if err != nil {
			return r, err
		} else if outcome.Err == nil {
			r.LockKeys = append(r.LockKeys, outcome.Timeline.Header.LockKeys...)
		}
	}
	r.LockKeys = slices.Compact(slices.Sorted(slices.Values(r.LockKeys)))
	return r, nil
}

func resultOf(decided decide.Result) (r Result, err error) {
	for _, d := range decided.Defects {
		if d.Status == decide.Accepted {
			continue
		}
		if d.Crash != "" {
			return r, fmt.Errorf("the program crashed in seed %d of %s: %s", d.Seed, d.Row.Scenario.Name, d.Crash)
		}
		f, err := artifact.ReproduceDefect(d.Row, d.Defect)
		if err != nil {
			return r, fmt.Errorf("%s in seed %d of %s: %w", d.Name, d.Seed, d.Row.Scenario.Name, err)
		}
		defect := citations(f, d.Fix)
		defect.Name, defect.Scenario = d.Name, d.Row.Scenario.Name
		r.Defects, r.LockKeys = append(r.Defects, defect), append(r.LockKeys, f.Outcome.Timeline.Header.LockKeys...)
		r.Report += fmt.Sprintf("%s in seed %d of %s %s\n%s\n", d.Name, d.Seed, defect.Scenario, d.Row.CaseOf(d.Seed),
			artifact.Story(f.Outcome, f.Choice))
		if defect.Refuted != nil {
			r.Report += defect.Refuted.Error() + "\n"
		}
	}
	switch {
	case len(r.Defects) > 0:
		r.Verdict = Fail
	case decided.Conclusion == campaign.AsExpected:
		r.Verdict = Pass
	default:
		r.Verdict, r.Doubt = Unknown, decided.Conclusion.String()
		for _, p := range slices.Backward(decided.Problems) {
			r.Doubt, r.Report = string(p.Kind), p.Row.Scenario.Name+": "+p.Text+"\n"+r.Report
		}
	}
	return r, nil
}

// citations lists the file that a finding's cause blames, and the stacks and keys of the requests in its facts.
func citations(f artifact.Finding, fix string) (d Defect) {
	tl := f.Outcome.Timeline
	explained := cause.Join(tl, tl.Header.Lock, f.Outcome.Evidence).Explain(f.Choice.Violation)
	d.Files, d.Refuted = []string{explained.Source.File}, verify.Cause(tl, f.Outcome.Evidence, explained.Clauses)
	if d.Refuted == nil {
		d.Refuted = verify.Fix(tl, f.Outcome.Evidence, explained.Clauses, fix)
	}
	for _, c := range explained.Clauses {
		if c.Value != nil {
			d.Keys = append(d.Keys, c.Value.Key)
		}
		for _, request := range []*ledger.Entry{c.Request, c.Other} {
			if request == nil {
				continue
			}
			for _, frame := range request.Stack {
				d.Files = append(d.Files, frame.File)
			}
		}
	}
	return d
}
