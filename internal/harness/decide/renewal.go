package decide

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/subject"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// checkRenewal returns an error if a lock extends its holds without declaring it. The suite would pass such a lock
// without testing its renewal.
func checkRenewal(t *testing.T, locks *runner.Locks, lock campaign.Description) error {
	if g := lock.Guarantees; g.Renewed || subject.Declared(g) != subject.Lock ||
		lock.Backend == scenarios.ZooKeeperMachine {
		return nil
	}
	const text = "name: held\nservers: %d\nlock: {lease: %v}\nclients: 1\nprogram: {c1: [lock, work 3 leases, unlock]}\n" +
		"until: 4 leases\n"
	held, err := scenarios.Parse("held.yaml", fmt.Appendf(nil, text, max(lock.Servers, 1), lock.Lease))
	var outcome *runner.Outcome
	if err == nil {
		outcome, err = runner.Finish(t, runner.Setup{
			Scenario: held, Implementation: lock.Name, Locks: locks, Seed: 1, Exchanges: true,
		})
	}
	if err != nil {
		return fmt.Errorf("a single long hold could not be finished: %w", err)
	}
	if keys := outcome.Timeline.Header.LockKeys; keys != nil { // a heartbeat on another key is no renewal
		for _, x := range outcome.Exchanges {
			maps.DeleteFunc(x.Left, func(key string, _ time.Duration) bool { return !slices.Contains(keys, key) })
		}
	}
	renewal, found := runner.Renewal(outcome.Exchanges)
	if !found {
		return nil
	}
	option := "Renews"
	if lock.Test == "" { // not a Go test
		option = "the option renews"
	}
	return fmt.Errorf("the lock renews its holds (%s): set %s, or only the first lease of each hold is checked",
		strings.ToUpper(renewal.Args[0]), option)
}
