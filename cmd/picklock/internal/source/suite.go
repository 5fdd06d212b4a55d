package source

import (
	"bytes"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// A built-in lock declares neither a lease nor a number of servers. It has these in the suite.
const (
	suiteLease   = time.Second
	suiteServers = 5
)

// ServersOf is how many servers a built-in lock gets.
func ServersOf(lock impl.Entry) int {
	if lock.Servers {
		return suiteServers
	}
	return 1
}

// builtInSuite is the suite that a user-supplied lock with the same guarantees would get.
func builtInSuite(lock impl.Entry, lease time.Duration) []*scenarios.Scenario {
	lock.Library = true
	suite := scenarios.Suite(lock, ServersOf(lock), lease)
	for _, s := range suite {
		s.BlackBox = true
		s.Text = s.YAML()
	}
	return suite
}

// loadFromSuite finds a scenario of the suite for the built-in locks of --impl.
func (in *LockSource) loadFromSuite(name string) (first *scenarios.Scenario, err error) {
	if len(in.named) == 0 {
		return nil, cli.Usage("%s is a scenario of the suite, which is fitted to a lock: name a built-in one with --impl, "+
			"or your own with --in", name)
	}
	for _, lock := range in.named {
		entry, err := in.Locks.Lookup(lock.Name)
		if err != nil {
			return nil, err
		}
		suite := builtInSuite(entry, suiteLease)
		switch i := slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == name }); {
		case i < 0:
			return nil, cli.Usage("the suite of %s has no scenario %s, which needs another server, guarantee or lease",
				lock.Name, name)
		case first == nil:
			first = suite[i]
		case !bytes.Equal(first.Text, suite[i].Text):
			return nil, cli.Usage("scenario %s differs for %s and %s; name one lock with --impl", name, in.named[0].Name,
				lock.Name)
		}
	}
	return first, nil
}
