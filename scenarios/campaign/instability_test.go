package campaign

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestKnownInstabilityNeedsTheLockAndThreads(t *testing.T) {
	for _, c := range []struct {
		lock, thread string
		isNamed      bool
	}{{"zk/go-zookeeper", "c1/2", true}, {"zk/go-zookeeper", "c2", false}, {"zk/fair", "c1/2", false}} {
		s := &scenarios.Scenario{Programs: map[string]scenarios.Program{"c1": {}, c.thread: {}}}
		j := &judging{row: &Row{Scenario: s, Implementation: c.lock}}
		if text := j.knownInstability(); strings.Contains(text, "random order") != c.isNamed {
			t.Errorf("%+v gives %q", c, text)
		}
	}
}
