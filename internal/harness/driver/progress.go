package driver

import (
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/live"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// note logs what the test is busy with. Without -v it would appear only afterwards, in the failure.
func (tr *trial) note(format string, args ...any) {
	if testing.Verbose() {
		fmt.Fprintf(tr.t.Output(), format+"\n", args...)
	}
}

// progress notes the state of a stage, if a line is due.
func (tr *trial) progress(stage, state string) {
	if now := time.Now(); tr.log.Due(now, stage) {
		tr.note("%v: %s", now.Sub(tr.log.Began).Round(time.Second), state)
	}
}

// while notes a stage until work returns.
func (tr *trial) while(stage string, work func()) {
	live.While(work, func() { tr.progress(stage, stage) })
}

// follow saves and prints each defect when it is first seen and, with -v, how far the campaign has come.
func (tr *trial) follow(now campaign.Progress) {
	switch {
	case now.Preparing != nil:
		tr.progress(live.Preparation(now.Preparing))
	case now.Sighted != nil:
		tr.announce(tr.firstSeen.Save(now.Sighted))
		tr.announce(live.Sighting(now.Sighted))
	case tr.budget > 0: // it decides how many run
		tr.progress("running", "ran "+quantity.Plural(now.Done, "seed"))
	default:
		tr.progress("running", fmt.Sprintf("ran %d of %s", now.Done, quantity.Plural(now.All, "seed")))
	}
}
