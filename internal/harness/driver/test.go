// Package driver is the part of picklock.Test that needs the engine: it starts workers, runs the gate and words its
// result. Package launch has the rest.
package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/launch"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// engine answers package launch.
type engine struct{}

func init() { launch.Link(engine{}) }

func (engine) Answer(t *testing.T, entry impl.Entry, r launch.Request) error {
	if r.Options.IgnoreKnown {
		entry.Known = nil
	}
	if os.Getenv(campaign.DescribeVariable) != "" {
		return campaign.Describe(describe(entry, &r))
	}
	return serveConfined(t, entry)
}

func (engine) Gate(r launch.Request, send func(launch.Message)) {
	tr := &trial{Request: r, send: send, plain: r.Options.Build == testbuild.Plain}
	done := launch.Message{Kind: launch.Done}
	if err := tr.run(); err != nil {
		done.Text = err.Error()
	}
	done.Inputs = tr.inputs
	send(done)
}

// describe is not for a worker, which must confine itself before it calls confine.Available.
func describe(entry impl.Entry, r *launch.Request) campaign.Description {
	d := campaign.DescriptionOf(entry, r.Lock.Servers, r.Lock.Lease)
	d.Version, d.Test, d.DefaultLease = artifact.Version(), r.Test, r.Lock.DefaultLease
	d.RacesUnchecked, d.Unconfinable = !sim.DetectsRaces, entry.Confined && confine.Available() != nil
	return d
}

// trial is the gate of one call of picklock.Test.
type trial struct {
	launch.Request

	send  func(launch.Message)
	lock  campaign.Description
	locks *runner.Locks // run the lock in a worker
	// plain says that the workers' binary is not instrumented.
	plain bool
	// inputs are the files and directories that decide the result, beside those that the workers read.
	inputs  []string
	workers atomic.Int64 // started so far
	// scratch is the workers' temporary directory.
	scratch string

	strict   []scenarios.Warning
	budget   time.Duration
	failFast bool
	results  results
	pace     pace.Log
}

// run fails the test for what it finds. An error says that it could not look.
func (tr *trial) run() (err error) {
	if tr.results, err = readFormats(tr.Options.Format, tr.writer(launch.Stdout)); err != nil {
		return err
	}
	if err = tr.checkOutputs(); err != nil {
		return err
	}
	for _, u := range tr.Unreported {
		if err = tr.results.addError(u.Lock, errors.New(u.Reason)); err != nil {
			return err
		}
	}
	s, text, err := tr.test()
	if err != nil {
		return errors.Join(err, tr.results.addError(tr.Lock.Name, err))
	}
	return tr.results.add(s, text)
}

// readLock describes the lock, with the options that change what fails it.
func (tr *trial) readLock() (err error) {
	l := tr.Lock
	entry := impl.Entry{
		Name: l.Name, Backend: l.Backend, ServerVersion: l.ServerVersion, Guarantees: l.Guarantees, Strict: l.Strict,
		Known: l.Known, Confined: l.Confined,
	}
	if err = (runner.Simulator{}).CheckNames(entry); err != nil {
		return err
	}
	if tr.strict, err = scenarios.ParseWarnings(tr.Options.Strict); err != nil {
		return fmt.Errorf("-picklock.strict: %w", err)
	}
	if tr.Options.IgnoreKnown {
		entry.Known = nil
	}
	if tr.lock = describe(entry, &tr.Request); tr.lock.Unconfinable {
		tr.tell(confine.Warning(confine.Available()))
	}
	return nil
}

// test starts the workers, runs the gate and logs its result. It also returns the text of that.
func (tr *trial) test() (s summary.Summary, text string, err error) {
	if err = tr.readLock(); err != nil {
		return s, "", err
	}
	binary := &campaign.TestBinary{}
	tr.locks = binary.Add(nil, tr.lock)
	o, err := tr.readOptions()
	if err != nil {
		return s, "", err
	}
	seeding, endSeeding := until(tr.SeedsEnd)
	defer endSeeding()
	reporting, endReporting := until(tr.ReportEnd)
	defer endReporting()
	tr.pace = pace.NewLog(tr.Began)
	tr.pace.Printed = time.Now()
	tr.scratch, err = os.MkdirTemp(os.Getenv("GOTMPDIR"), "") // a short path leaves room for the names of Unix sockets
	if err != nil {
		return s, "", err
	}
	defer os.RemoveAll(tr.scratch)
	binary.Command = tr.worker(tr.Build.Program)
	defer binary.Close()
	o.Campaign.Workers, o.PlainBuild, o.Deadline = binary.Workers(tr.Workers), tr.plain, tr.SeedsEnd
	if o.RegressionCases, err = tr.regressionCases(); err != nil {
		return s, "", err
	}

	result, err := gate.Run(reporting, tr.withBudget(o))
	if _, isOption := errors.AsType[*gate.WriteError](err); isOption {
		return s, "", fmt.Errorf("-picklock.%w", err)
	} else if err != nil {
		return s, "", errors.New(artifact.Lines(err.Error()))
	}
	text = tr.report(&result)
	if err = tr.writeIndex(&result); err == nil && result.Conclusion == campaign.AsExpected {
		err = tr.collectCoverage(seeding, o.Campaign)
	}
	return result.Summary, text, err
}

// until returns a context that is cancelled at a time, unless that is zero. A campaign takes only a cancellation for an
// interrupt.
func until(end time.Time) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	if !end.IsZero() {
		time.AfterFunc(time.Until(end), cancel)
	}
	return ctx, cancel
}

// collectCoverage runs the suite once more, if that takes a binary of its own.
func (tr *trial) collectCoverage(ctx context.Context, suite campaign.Campaign) error {
	if tr.Build.Covering == "" {
		return nil
	}
	suite.Workers = campaign.Workers{Number: suite.Workers.Number, Command: tr.worker(tr.Build.Covering)}
	suite.Progress = tr.Progress
	_, err := suite.Run(ctx)
	return err
}
