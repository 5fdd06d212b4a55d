package corpus

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/picklock-dev/picklock"
)

// withStatistics adds statistics to the string lock. Its bugs are failures of the code, whatever the server does.
var withStatistics = &design{
	name: "statistics",
	bugs: []string{
		// Each of these four counts in a nil map.
		"acquire-panics", "release-panics", "extend-panics", "reporter-panics",

		"miscounts",     // releases are counted twice, which the test's assertion notices
		"unguarded",     // a release has the counts checked at once, without the mutex
		"relocks",       // a release locks the mutex twice
		"exits",         // a failed acquire exits the process
		"unlocks-twice", // a failed acquire unlocks the free mutex, which is a fatal error
		"spins",         // the reporter does not sleep
		"never-stops",   // each hold starts another reporter, which nothing ends
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{Extends: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			s := &statistics{bug: bug, machine: m, key: newStringLock(m, ""), counts: map[string]int{}}
			go s.report(processContext(m))
			return picklock.Mutex{Lock: s.lock, Unlock: s.unlock, Extend: s.extend, Until: s.key.mutex().Until}, nil
		}}
	},
}

type statistics struct {
	bug     string
	machine *picklock.Machine
	key     *stringLock
	held    bool

	mu     sync.Mutex
	counts map[string]int
}

func (s *statistics) lock(ctx context.Context) error {
	err := s.key.lock(ctx)
	switch {
	case err == nil:
		s.held = true
		s.count("acquire")
		if s.bug == "never-stops" {
			go s.report(context.Background())
		}
	case s.bug == "exits":
		os.Exit(1)
	case s.bug == "unlocks-twice":
		s.mu.Unlock()
	}
	return err
}

func (s *statistics) unlock(ctx context.Context) error {
	if !s.held { // a repeated release
		return s.key.unlock(ctx)
	}
	switch s.held = false; s.bug {
	case "miscounts":
		s.count("release")
	case "unguarded":
		go s.check() // the detector sees only races within one instant
	case "relocks":
		s.mu.Lock()
		defer s.mu.Unlock()
	}
	s.count("release")
	return s.key.unlock(ctx)
}

func (s *statistics) extend(ctx context.Context) error {
	s.count("extend")
	return s.key.extend(ctx)
}

func (s *statistics) count(event string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts := s.counts
	if s.bug == event+"-panics" {
		counts = nil
	}
	counts[event]++
}

func (s *statistics) report(ctx context.Context) {
	for s.bug == "spins" || sleepUnlessDone(ctx, time.Second) {
		s.count("reporter")
		s.check()
	}
}

func (s *statistics) check() {
	if s.bug != "unguarded" {
		s.mu.Lock()
		defer s.mu.Unlock()
	}
	if s.counts["release"] > s.counts["acquire"] {
		s.machine.Failf("%d releases follow %d acquires", s.counts["release"], s.counts["acquire"])
	}
}
