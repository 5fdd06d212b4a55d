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

// noteIfSlow logs a note unless done is called soon.
func (tr *trial) noteIfSlow(text string) (done func()) {
	noted := make(chan struct{})
	timer := time.AfterFunc(live.FirstGap, func() {
		defer close(noted)
		tr.note("%s", text)
	})
	return func() {
		if !timer.Stop() {
			<-noted
		}
	}
}

// follow saves and prints each defect when it is first seen and, with -v, how many seeds have run.
func (tr *trial) follow() func(campaign.Progress) {
	began := time.Now()
	printed := began
	return func(now campaign.Progress) {
		switch {
		case now.Sighted != nil:
			tr.announce(tr.firstSeen.Save(now.Sighted))
			tr.announce(live.Sighting(now.Sighted))
		case live.Due(time.Since(began), time.Since(printed)):
			printed = time.Now()
			count := fmt.Sprintf("%d of %s", now.Done, quantity.Plural(now.All, "seed"))
			if tr.budget > 0 { // it decides how many run
				count = quantity.Plural(now.Done, "seed")
			}
			tr.note("%s after %v", count, printed.Sub(began).Round(time.Second))
		}
	}
}
