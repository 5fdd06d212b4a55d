package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/tests/programs/mutation/less"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Result is what the suite found in a mutant.
type Result struct {
	Mutant

	Seeds    int                 `json:"seeds"` // run in all
	Kills    []Kill              `json:"kills,omitempty"`
	Warnings []scenarios.Warning `json:"warnings,omitempty"`
	// Defect names the first kill. Unsupported lists the steps and clauses of its counterexample that the record of the
	// run does not support.
	Defect      string `json:"defect,omitempty"`
	Unsupported string `json:"unsupported,omitempty"`
	// Incomplete says why a scenario gave no verdict. It fails a user's test, and is not counted as a kill.
	Incomplete []string `json:"incomplete,omitempty"`
	// Unfinished counts the seeds that gave no verdict.
	Unfinished int `json:"unfinished,omitempty"`
}

// Kill is the first seed of a scenario that shows a violation.
type Kill struct {
	Scenario string           `json:"scenario"`
	Seed     uint64           `json:"seed"`
	Property checker.Property `json:"property"`
}

// bench runs the suite as picklock.Test does, without shrinking.
type bench struct {
	tests   *locktest.Package
	timeout time.Duration
	jobs    int
	seeds   scenarios.Seeds // nil = the default ones
	total   int             // how many of them all scenarios run together; 0 = each runs all
	only    []string        // scenarios; nil = all
	sample  int             // one in so many of them runs
	matrix  bool            // go on with the other scenarios after a kill
}

func (b *bench) test(ctx context.Context, m Mutant) (Result, error) {
	result := Result{Mutant: m}
	limited, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()
	i := slices.IndexFunc(b.tests.Locks, func(d campaign.Description) bool { return d.Name == "TestMutant/"+m.Form })
	if i < 0 {
		return result, fmt.Errorf("mutant %s: there is no form %q", m.ID, m.Form)
	}
	lock := b.tests.Locks[i]
	command := func(ctx context.Context) *exec.Cmd {
		worker := locktest.Worker(ctx, b.tests.Program, generated, []string{lock.Test})
		worker.Env = append(worker.Env, "MUTANT="+m.ID, fmt.Sprint("UNTIL=", *until))
		return worker
	}
	mutated := campaign.TestBinary{Command: command} // the steps are to be the mutant's own
	defer mutated.Close()
	locks := mutated.Add(b.tests.Catalogue, lock)
	for _, part := range b.batches(lock.Suite(), i) {
		c := campaign.Campaign{
			Scenarios: part.scenarios, Implementations: []string{lock.Name}, Seeds: part.seeds, Until: []runner.Wanted{{}},
			Locks: locks, Workers: campaign.Workers{Number: b.jobs, Command: command}, Oversleep: true, Brief: true,
		}
		rows, err := c.Run(limited)
		if limited.Err() != nil {
			result.Incomplete = append(result.Incomplete, "no verdict within "+b.timeout.String())
			break
		} else if err != nil {
			return result, err
		}
		for _, row := range rows {
			if row.Failures.Seeds > 0 && strings.HasSuffix(row.Failures.First[0].Text, less.ErrAbsent.Error()) {
				return result, less.ErrAbsent
			}
		}
		result.add(rows)
		if caught := campaign.FirstCatch(rows); caught != nil && result.Defect == "" {
			if err := result.explain(caught, lock, command); err != nil {
				return result, fmt.Errorf("mutant %s: %w", m.ID, err)
			}
		}
	}
	return result, ctx.Err()
}

// unchanged lists the locks without a mutation.
func (b *bench) unchanged() (all []Mutant) {
	for _, lock := range b.tests.Locks {
		all = append(all, Mutant{Form: strings.TrimPrefix(lock.Name, "TestMutant/")})
	}
	return all
}

// batch is scenarios that run in one campaign, which ends at its first kill.
type batch struct {
	scenarios []*scenarios.Scenario
	seeds     scenarios.Seeds
}

// batches divides the suite of the n-th lock.
func (b *bench) batches(suite []*scenarios.Scenario, n int) (all []batch) {
	const heaviest = 104 // the seeds of enumerated cases are only a limit
	defaults := 0
	for _, s := range suite {
		defaults += min(s.Seeds, heaviest)
	}
	for place, s := range suite {
		if len(b.only) > 0 && !slices.Contains(b.only, s.Name) || (place+n)%b.sample != 0 {
			continue
		}
		seeds := b.seeds
		if b.total > 0 {
			seeds = seeds.Part(0, (min(s.Seeds, heaviest)*b.total+defaults-1)/defaults)
		}
		i := slices.IndexFunc(all, func(other batch) bool { return !b.matrix && other.seeds.Len() == seeds.Len() })
		if i < 0 {
			i, all = len(all), append(all, batch{seeds: seeds})
		}
		all[i].scenarios = append(all[i].scenarios, s)
	}
	return all
}

// explain reruns a kill with a full trace, names it and verifies its counterexample.
func (r *Result) explain(row *campaign.Row, lock campaign.Description, command func(context.Context) *exec.Cmd) error {
	worker := &campaign.TestBinary{Command: command}
	defer worker.Close()
	setup := row.Setup(row.Catch.Seed)
	setup.Locks, setup.Strategy, setup.Trace = worker.Add(nil, lock), row.Catch.Strategy, sim.Full
	outcome, err := runner.Run(new(testing.T), setup)
	if err != nil || outcome.Err != nil { // a mutant that kills its worker has no counterexample
		return err
	}
	choice, _ := outcome.Defect(nil)
	r.Defect = choice.Defect.Name
	if err := verify.Outcome(outcome); err != nil {
		r.Unsupported = err.Error()
	}
	return nil
}

func (r *Result) add(rows []*campaign.Row) {
	var incomplete []string
	kills := len(r.Kills)
	for _, row := range rows {
		r.Seeds += row.Ran
		r.Unfinished += row.Failures.Seeds + row.Unsupported.Seeds
		for _, reason := range row.Judgement.Reasons {
			if reason.Conclusion == campaign.Violation {
				r.Kills = append(r.Kills, Kill{row.Scenario.Name, reason.Seeds.At(0), reason.Property})
				break
			}
			if reason.Conclusion != campaign.AsExpected && reason.Kind != campaign.KindLeak {
				incomplete = append(incomplete, row.Scenario.Name+": "+reason.Text)
			}
		}
	}
	if len(r.Kills) == kills {
		r.Incomplete = append(r.Incomplete, incomplete...)
	}
	for _, warning := range campaign.Warnings(rows) {
		r.Warnings = append(r.Warnings, warning.Name)
	}
}

// open builds the one binary that has all mutants.
func (b *bench) open(ctx context.Context, lease string, declaresLess bool) error {
	b.tests = &locktest.Package{Name: generated, Clocks: true}
	if err := errors.Join(os.Setenv("LEASE", lease), os.Setenv("DECLARE_LESS", fmt.Sprint(declaresLess))); err != nil {
		return err
	}
	return b.tests.Open(ctx, os.Stderr)
}
