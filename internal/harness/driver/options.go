package driver

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// readOptions turns the flags into the options of a gate, apart from those that depend on the build.
func (tr *trial) readOptions() (o gate.Options, err error) {
	o = gate.Options{
		Locks: []campaign.Description{tr.lock}, Rule: gate.NoDefect, Program: ".", RetryFailures: seedFlag.String() == "",
		// A seed that ran in two ways broke no guarantee in either.
		Tolerate:   []campaign.Kind{campaign.KindUnstable},
		FewerSeeds: testing.Short(), SaveMinor: tr.results.wanted(),
		Out: outFolder(), FirstSeen: outFolder(), Store: store{tr}, Rerun: tr.rerun, Console: tr,
	}
	if o.ShrinkBudget, err = duration("shrink", shrinkFlag.String(), 0, search.ShrinkTimeCap); err != nil {
		return o, err
	}
	if tr.budget, err = duration("budget", budgetFlag.String(), 1, 0); err != nil {
		return o, err
	}
	if o.Campaign, err = tr.readCampaign(); err != nil {
		return o, err
	}
	o.Records, o.WriteRecord, err = readRecords()
	return o, err
}

func (tr *trial) readCampaign() (c campaign.Campaign, err error) {
	if tr.failFast, err = truth("failfast", failFastFlag); err != nil {
		return c, err
	}
	c = campaign.Campaign{
		Scenarios: tr.lock.Suite(), Implementations: []string{tr.lock.Name}, Locks: tr.locks, Strict: tr.strict,
		NameDefects: true, TakeTurns: true, Clock: clockwork.NewRealClock(),
	}
	if level := failOnFlag.String(); level != "" {
		if c.FailOn, err = severity.ParseLevel(level); err != nil {
			return c, fmt.Errorf("-picklock.failon: %w", err)
		}
	}
	if tr.failFast = tr.failFast || flag.Lookup("test.failfast").Value.String() == "true"; tr.failFast {
		c.Until = []runner.Wanted{{}}
	}
	if err = choose(&c, tr.lock); testing.Short() {
		for _, s := range c.Scenarios {
			s.Seeds = min(s.Seeds, shortSeeds)
		}
	}
	return c, err
}

// withBudget starts the budget. It limits the seeds that a flag asks for, and adds to the default ones.
func (tr *trial) withBudget(o gate.Options) gate.Options {
	if tr.budget > 0 && len(o.Campaign.Seeds) > 0 {
		spent, cancel := context.WithTimeout(tr.t.Context(), tr.budget)
		tr.t.Cleanup(cancel)
		o.Campaign.Enough = spent.Done()
	} else if tr.budget > 0 {
		o.SpendUntil = time.Now().Add(tr.budget)
	}
	return o
}

const recordOption = "-picklock.record"

// readRecords returns the cases that must pass or, with -picklock.record, the file to write. A test that replaces the
// records only checks that it can read them.
func readRecords() (records passing.Records, toWrite string, err error) {
	recording, err := truth("record", recordFlag)
	if err != nil {
		return nil, "", err
	} else if recording && testing.Short() {
		return nil, "", fmt.Errorf("%s with -short: %w", recordOption, gate.ErrIncomplete)
	}
	if records, err = passing.ReadFile(recordFile()); recording {
		return nil, recordFile(), err
	}
	return records, "", err
}

// recordFile is beside the test, also if the test has changed its directory.
func recordFile() string {
	if here, err := os.Getwd(); err == nil && here == locktest.StartFolder {
		return passing.FileOfPackage(".")
	}
	return passing.FileOfPackage(locktest.StartFolder)
}
