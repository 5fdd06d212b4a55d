package scenarios

import "fmt"

// defaultZooKeeperTiming is the value of the key "timing" that sets Scenario.DefaultZooKeeper.
const defaultZooKeeperTiming = "3"

var timingKey = scalar("timing", func(s *Scenario, text string) error {
	switch text {
	case "", "0", "1", "2": // saved runs have these, and they select nothing
	case defaultZooKeeperTiming:
		s.DefaultZooKeeper = true
	default:
		return fmt.Errorf("timing %q: want %s, or remove the key", text, defaultZooKeeperTiming)
	}
	return nil
}, func(s *Scenario) string {
	if !s.DefaultZooKeeper {
		return ""
	}
	return defaultZooKeeperTiming
})
