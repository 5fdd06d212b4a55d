package runner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

func runZooKeeperSuite(t *testing.T, scenario, lock, acl string, seed uint64) *Outcome {
	t.Helper()
	suite := scenarios.Suite(impl.Entry{Backend: "zookeeper"}, 1, time.Second)
	s := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == scenario })]
	s.Implementations = []scenarios.Expectation{{Implementation: lock, Knobs: map[string]string{"acl": acl}}}
	return mustRun(t, Setup{Scenario: s, Implementation: lock, Seed: seed})
}

func TestZooKeeperPairs(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		scenario, lock, acl string
		want                checker.Property // "" = none is violated
	}{
		{"contention", "zk/go-zookeeper", "world:anyone:cdr", ""},
		{"contention", "zk/go-zookeeper", "world:anyone:cr", checker.Errors},
		{"short-session", "zk/fair-repaired", "world:anyone:cdr", ""},
		{"short-session", "zk/fair-repaired!requested-timeout", "world:anyone:cdr", checker.MutualExclusion},
	} {
		var violated []checker.Property
		for seed := range uint64(5) {
			for _, v := range runZooKeeperSuite(t, test.scenario, test.lock, test.acl, seed+1).Verdicts {
				if len(v.Violations) > 0 {
					violated = append(violated, v.Property)
				}
			}
		}
		if test.want == "" && len(violated) > 0 || test.want != "" && !slices.Contains(violated, test.want) {
			t.Errorf("%+v: violated %v", test, violated)
		}
	}
}

// zk/fair ignores the errors of its requests, so only the server can know that a feature was missing.
func TestUnsupportedZooKeeperFeature(t *testing.T) {
	o := runZooKeeperSuite(t, "contention", "zk/fair", "sasl:bob:cdrwa", 1)
	if got := o.Timeline.Unsupported(); !strings.Contains(got, "ZooKeeper does not support SASL") {
		t.Errorf("unsupported: %q", got)
	}
}
