package runner

import (
	"errors"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
)

// driver decides which executions a case needs. Each is one call of run.execute, which returns a recording. A run has
// the case but no driver, so an execution cannot start another.
//
// This file has the executions in their order. The operations take these steps:
//
//	Run      learn, complete, conclude, addEvidence
//	Record   learn, complete, and one execution without a check
//	Survey   learn, complete, and the base runs of one request (baserun.go)
//	Explore  learn, complete, and record for a Route or conclude for an Explorer
type driver struct {
	testCase

	t *testing.T
}

func newDriver(t *testing.T, setup Setup) (*driver, error) {
	c, err := newCase(setup)
	if err != nil {
		return nil, err
	}
	return &driver{*c, t}, nil
}

// remote is nil if this program has the lock.
func (c *driver) remote() Remote { return c.setup.Locks.remote(c.entry.Name) }

// prepare makes all executions that come before the workload.
func (c *driver) prepare() error {
	err := c.learn()
	if err != nil {
		return err
	}
	return c.complete()
}

// learn finds out what the case must know about its lock. The preliminary runs are cached, so later seeds skip them.
func (c *driver) learn() (err error) {
	c.keepAcceptedName() // a dry run, if the lock may refuse the case's unusual name
	switch c.policy.preliminary {
	case lockExperiments:
		err = c.learnLock() // a run for each experiment, to find the lock keys, the TTL and what warnings need
	case keyExperiments:
		err = c.learnApplication() // runs that tell the lock keys of a job or a loop from its data
	}
	if err != nil {
		return err
	}
	c.aim()
	return nil
}

// complete gives the case what only dry runs of its own workload can show.
func (c *driver) complete() (err error) {
	c.keepFixedLease()
	if c.entry.Guarantees.Cluster {
		c.lockSlot, err = c.findLockSlot() // one, so that the faults hit the shard that has the lock
		if err != nil {
			return err
		}
	}
	return c.numberWinners() // one for each winning request that a fault waits for
}

// conclude gives the case its verdicts and finds its warnings.
func (c *driver) conclude() *recording {
	rec := c.decide()
	rec.Outcome.Case = c.enumerated(rec)
	c.warnOfCallErrors(rec) // dry runs of a job's calls in plain orders, to see whether an error needs a race
	c.warnOfOldState(rec)   // a rerun on a new server, to see whether a violation needs the old state
	return rec
}

// addEvidence makes the reruns that explain a result. They change no verdict.
func (c *driver) addEvidence(rec *recording) {
	c.citeWarnings(rec) // a traced one for each warning that names a source line
	c.reportWarnings(rec)
	c.rerunWithoutClockFaults(rec.Outcome) // before a cause may blame a clock
	c.rerunWithoutStalls(rec.Outcome)      // before a cause may blame a stall
	c.rerunWithLiveContexts(rec.Outcome)   // before a cause may blame the end of a context
}

// decide records and checks the case. A violation that a late waiter can have caused does not count: the case is run
// again, sparingly for the time in which the property is checked.
func (c *driver) decide() *recording {
	for {
		rec := c.record()
		c.setup.Unrecovered = c.check(rec).Unrecovered
		sparing := c.oversleepToConfirm(rec)
		if sparing == c.setup.Oversleep {
			return c.withProbeCalls(rec)
		}
		c.setup.Oversleep = sparing
	}
}

// oversleepToConfirm is how a run must oversleep for its violations to count. For liveness that keeps the run up to
// the heal.
func (c *testCase) oversleepToConfirm(rec *recording) Oversleep {
	o, used := rec.Outcome, c.setup.Oversleep
	switch {
	case o.Oversleep.After == 0 || used == used.Sparing():
	case c.rules.keepsOverlaps && o.Violates(checker.MutualExclusion): // the table's counterexample must keep its overlap
	case o.Violates(checker.Errors) || o.Violates(checker.Order):
		return used.Sparing()
	case rec.oversleptAt >= c.scenario.Heal && o.Violates(checker.Liveness):
		used.UntilHeal = true
	}
	return used
}

// withProbeCalls repeats a checked run whose recovery check has failed without a record of its calls. A lock that is
// not deterministic may pass the second time. Its failure stands, without the calls.
func (c *driver) withProbeCalls(rec *recording) *recording {
	if !rec.Outcome.Unrecovered || rec.Recovery.Recorded {
		return rec
	}
	again := c.recordOnce(true)
	if !again.Outcome.Unrecovered {
		return rec
	}
	c.check(again)
	return again
}

// record executes the case. It has the calls of the recovery check only if that fails, and the setup expects so.
func (c *driver) record() *recording {
	rec := c.recordOnce(c.setup.Unrecovered)
	if c.setup.Unrecovered && !rec.Outcome.Unrecovered {
		return c.recordOnce(false)
	}
	return rec
}

// recordOnce executes the case again, without lock keys, if it has shown that those may be wrong.
func (c *driver) recordOnce(recordsRecovery bool) *recording {
	c.recordsRecovery = recordsRecovery
	rec := c.executeUpToViolation()
	if rec.doubtsLockKeys {
		c.footprint.keys = nil
		c.footprint.locks.Locks = nil
		rec = c.executeUpToViolation()
	}
	rec.Outcome.Unrecovered = rec.failedRecovery()
	return rec
}

// executeUpToViolation executes the case, usually once. A gate's run that floods after a violation is made again, and
// ends with the violation (flood.go). The checker runs between the executions, so that it cannot change a trace.
func (c *driver) executeUpToViolation() *recording {
	endsAtFlood := c.policy.contain && c.rules.endsAtFlood
	if endsAtFlood && !c.mayPassWithViolation() {
		return c.executeWithinShare()
	}
	rec := newRun(&c.testCase).execute(c.t)
	// A run that exceeds the limit cannot pass, and its violation must not be lost. A saved run stays as it was.
	if endsAtFlood && errors.Is(rec.Outcome.Err, ErrTooLong) && !c.setup.FixedPlan {
		if _, violated := judge.EndOfFirstViolations(rec.History); violated {
			return c.executeWithinShare()
		}
	}
	return rec
}

func (rec *recording) failedRecovery() bool {
	_, aborted := errors.AsType[*lockcode.Abort](rec.Outcome.Err)
	return rec.failure != nil || aborted && rec.Recovery.Begun
}
