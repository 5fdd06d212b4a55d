package runner

import (
	"errors"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Run runs a scenario once and judges what was recorded. The error tells why it could not be set up.
//
// t is only what testing/synctest asks for; new(testing.T) serves outside of tests.
func Run(t *testing.T, setup Setup) (*Outcome, error) {
	if !setup.isSurvey() {
		setup.Scenario = Enumerate(t, setup)
	}
	c, err := newCase(setup)
	if err != nil {
		return nil, err
	}
	if remote := setup.Locks.remote(c.entry.Name); remote != nil {
		return remote(setup)
	}
	c.keepAcceptedName(t)
	if err := c.policy.learn(c, t); err != nil {
		return &Outcome{Err: err}, nil
	}
	c.aim()
	if err := c.complete(t); err != nil {
		return nil, err
	}
	if setup.isSurvey() {
		return c.survey(t), nil
	}
	if setup.Route != nil {
		return c.followRoute(t), nil
	}
	if setup.Unchecked {
		return c.recordUnchecked(t), nil
	}
	rec, outcome := c.decide(t)
	outcome.Case = c.enumerated(rec)
	c.warnOfCallErrors(t, rec)
	c.warnOfOldState(t, rec)
	c.citeWarnings(t, rec)
	c.rerunWithoutClockFaults(t, outcome)
	c.rerunWithoutStalls(t, outcome)
	return outcome, nil
}

// record executes the case. It has the calls of the recovery check only if that fails, and the setup expects so.
func (c *testCase) record(t *testing.T) *recording {
	rec := c.recordOnce(t, c.setup.Unrecovered)
	if c.setup.Unrecovered && !rec.outcome.Unrecovered {
		return c.recordOnce(t, false)
	}
	return rec
}

func (c *testCase) recordOnce(t *testing.T, recordsRecovery bool) *recording {
	c.recordsRecovery = recordsRecovery
	rec := c.executeUpToViolation(t)
	if rec.doubtsLockKeys {
		c.footprint.keys, c.footprint.locks.Locks = nil, nil
		rec = c.executeUpToViolation(t)
	}
	rec.outcome.Unrecovered = rec.failedRecovery()
	return rec
}

// withProbeCalls repeats a checked run whose recovery check has failed without a record of its calls. A lock that is
// not deterministic may pass the second time. Its failure stands, without the calls.
func (c *testCase) withProbeCalls(t *testing.T, rec *recording) (*recording, *Outcome) {
	if rec.outcome.Unrecovered && !rec.recovery.recorded {
		if again := c.recordOnce(t, true); again.outcome.Unrecovered {
			return again, c.check(again)
		}
	}
	return rec, rec.outcome
}

func (rec *recording) failedRecovery() bool {
	_, aborted := errors.AsType[*lockcode.Abort](rec.outcome.Err)
	return rec.recovery.failure != nil || aborted && rec.recovery.begun
}

// Finish is Run for who has no use for a run that could not be finished: that is an error too.
func Finish(t *testing.T, setup Setup) (*Outcome, error) {
	outcome, err := Run(t, setup)
	if err != nil {
		return nil, err
	}
	return outcome, outcome.Err
}

// Check reports why a run cannot be set up.
func Check(setup Setup) error {
	_, err := newCase(setup)
	return err
}
