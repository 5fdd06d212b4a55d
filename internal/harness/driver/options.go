package driver

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// readOptions turns the flags into the options of a gate, apart from those that depend on the build.
func (tr *trial) readOptions() (o gate.Options, err error) {
	o = gate.Options{
		Locks: []campaign.Description{tr.lock}, Rule: gate.NoDefect, Program: ".", RetryFailures: tr.Options.Seed == "",
		// A seed that ran in two ways broke no guarantee in either.
		Tolerate:   []campaign.Kind{campaign.KindUnstable},
		FewerSeeds: tr.Short, SaveMinor: tr.results.wanted(),
		Out: tr.outFolder(), FirstSeen: tr.outFolder(), Store: store{tr}, Rerun: tr.rerun, Console: tr,
	}
	// A pass from the cache would not say that the last failures are fixed.
	tr.inputs = append(tr.inputs, filepath.Join(o.Out, gate.FailuresFolder))
	if o.ShrinkBudget, err = duration("shrink", tr.Options.Shrink, 0, search.ShrinkTimeCap); err != nil {
		return o, err
	}
	if tr.budget, err = duration("budget", tr.Options.Budget, 1, 0); err != nil {
		return o, err
	}
	if o.Campaign, err = tr.readCampaign(); err != nil {
		return o, err
	}
	o.Records, o.WriteRecord, err = tr.readRecords()
	return o, err
}

func (tr *trial) readCampaign() (c campaign.Campaign, err error) {
	c = campaign.Campaign{
		Scenarios: tr.lock.Suite(), Implementations: []string{tr.lock.Name}, Locks: tr.locks, Strict: tr.strict,
		NameDefects: true, TakeTurns: true, Clock: clockwork.NewRealClock(),
	}
	if level := tr.Options.FailOn; level != "" {
		if c.FailOn, err = severity.ParseLevel(level); err != nil {
			return c, fmt.Errorf("-picklock.failon: %w", err)
		}
	}
	if tr.failFast = tr.Options.FailFast || tr.FailFast; tr.failFast {
		c.Until = []runner.Wanted{{}}
	}
	if err = tr.choose(&c); tr.Short {
		for _, s := range c.Scenarios {
			s.Seeds = min(s.Seeds, shortSeeds)
		}
	}
	return c, err
}

// withBudget starts the budget. It limits the seeds that a flag asks for, and adds to the default ones.
func (tr *trial) withBudget(o gate.Options) gate.Options {
	if tr.budget > 0 && len(o.Campaign.Seeds) > 0 {
		spent := make(chan struct{})
		time.AfterFunc(tr.budget, func() { close(spent) })
		o.Campaign.Enough = spent
	} else if tr.budget > 0 {
		o.SpendUntil = time.Now().Add(tr.budget)
	}
	return o
}

const recordOption = "-picklock.record"

// readRecords returns the cases that must pass or, with -picklock.record, the file to write. A test that replaces the
// records only checks that it can read them.
func (tr *trial) readRecords() (records passing.Records, toWrite string, err error) {
	recording := tr.Options.Record
	if recording && tr.Short {
		return nil, "", fmt.Errorf("%s with -short: %w", recordOption, gate.ErrIncomplete)
	}
	tr.inputs = append(tr.inputs, recordFile())
	if records, err = passing.ReadFile(recordFile()); recording {
		return nil, recordFile(), err
	}
	return records, "", err
}

// recordFile is beside the test, also if the test has changed its directory.
func recordFile() string {
	if here, err := os.Getwd(); err == nil && here == testbuild.StartFolder {
		return passing.FileOfPackage(".")
	}
	return passing.FileOfPackage(testbuild.StartFolder)
}
