package scenarios

import (
	"errors"
	"fmt"
	"time"
)

// mostSyncTicks is five sessions, which leaves an ensemble time to recover within ZooKeeperBound.
const mostSyncTicks = 20

var syncLimitKey = onZooKeeper(number("sync-limit", func(s *Scenario) *int { return &s.SyncLimit },
	0, 0, mostSyncTicks))

var syncTimeoutKey = onZooKeeper(span("sync-timeout",
	func(s *Scenario) *time.Duration { return &s.SyncTimeout },
	func(*Scenario) time.Duration { return 0 },
)).and(func(s *Scenario) error {
	switch {
	case s.SyncTimeout != 0 && s.SyncLimit != 0:
		return errors.New(`sync-timeout: "sync-limit" sets the same; remove one`)
	case s.SyncTimeout != 0 && s.SyncTimeout < time.Second:
		return errors.New("sync-timeout: want at least 1s")
	}
	return nil
})

var counterSticksKey = onZooKeeper(choice("counter-sticks", func(s *Scenario) *bool { return &s.CounterSticks },
	false, true))

var containerSweepKey = onZooKeeper(span("container-sweep",
	func(s *Scenario) *time.Duration { return &s.ContainerSweep },
	func(*Scenario) time.Duration { return 0 },
))

// onZooKeeper makes a key an error on any other server.
func onZooKeeper(k key) key {
	return k.and(func(s *Scenario) error {
		if s.Server != ZooKeeperMachine && k.write(s) != "" {
			return fmt.Errorf(`%s: it is a setting of ZooKeeper; add "server: zookeeper" or remove the key`, k.name)
		}
		return nil
	})
}
