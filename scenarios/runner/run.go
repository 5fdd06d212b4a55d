package runner

import "testing"

// Run runs a scenario once and judges what was recorded. The error tells why it could not be set up.
//
// t is only what testing/synctest asks for; new(testing.T) serves outside of tests.
func Run(t *testing.T, setup Setup) (*Outcome, error) {
	setup.Scenario = Enumerate(t, setup)
	c, err := newDriver(t, setup)
	if err != nil {
		return nil, err
	}
	if remote := c.remote(); remote != nil {
		return remote.Run(setup)
	}
	err = c.learn()
	if err != nil {
		return &Outcome{Err: err}, nil // the lock's failure, and not the setup's
	}
	err = c.complete()
	if err != nil {
		return nil, err
	}
	rec := c.conclude()
	c.addEvidence(rec)
	return rec.Outcome, nil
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
