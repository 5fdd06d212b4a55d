package guest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// withMaven starts a guest that has the libraries of examples/guests/maven.
func withMaven(t *testing.T, path string) subject {
	return start(t, prepare(t, File{Path: path, Classpath: filepath.Join(needLibraries(t), "maven/lib/*")}))
}

func TestNettyTimers(t *testing.T) {
	s := withMaven(t, "testdata/Wheels.java")
	// A wheel runs a task at the end of the tick in which it is due. An event loop rounds its wait up to milliseconds.
	s.testTwice(t, "job", `^global 0\nearly 530\nloop 1001\nlate 3010\n--`)
	if steps := s.process.steps.Load() / 2; steps > 200 {
		t.Errorf("%d steps: idle ticks are not skipped", steps)
	}
}

// Two threads share each client, so only the shim can tell whose request leaves an event loop or a pool.
const sharedClient = `name: case
clients: 2
lock: {lease: 30s}
program:
  c1, c1/2, c2: [wait 1s, lock, work 20ms, unlock]
faults: cut c1-server for 1us reset at 100ms
heal: 2s
until: 3s
`

func TestJavaClients(t *testing.T) {
	scenario, err := scenarios.Parse("case.yaml", []byte(sharedClient))
	if err != nil {
		t.Fatal(err)
	}
	for file, line := range map[string]string{
		"Clients.java": "Clients.java", "RedissonLocks.java": "Redisson", "SpringLocks.java": "RedisLockRegistry.java",
	} {
		s := withMaven(t, filepath.Join(needLibraries(t), "maven", file))
		for _, lock := range s.Locks {
			t.Run(lock.Entry.Name, func(t *testing.T) {
				setup := runner.Setup{
					Scenario: scenario, Implementation: lock.Entry.Name, Locks: (*runner.Locks)(nil).With(lock.Entry), Seed: 1,
					Trace: sim.Full, WorkloadOnly: true,
				}
				first, err := runner.Run(t, setup)
				second, errAgain := runner.Run(t, setup)
				if err != nil || errAgain != nil || first.Err != nil || first.Hash != second.Hash {
					t.Fatalf("%v, %v, or the runs differ:\n%s", err, errAgain, transcript(first))
				}
				if found, is := first.Find(runner.Wanted{}); is || first.Timeline.Unsupported() != "" {
					t.Fatalf("%s is violated:\n%s", found.Property, transcript(first))
				}
				checkOrigins(t, first, line)
			})
		}
	}
}

// checkOrigins wants a script from each release, and a line of the lock for each script.
func checkOrigins(t *testing.T, outcome *runner.Outcome, file string) {
	sent := map[int64]bool{}
	for _, e := range outcome.Evidence.Entries {
		if len(e.Args) == 0 || !strings.HasPrefix(e.Args[0], "EVAL") && e.Args[0] != "DELEX" {
			continue
		}
		if !slices.ContainsFunc(e.Stack, func(f evidence.Frame) bool { return strings.Contains(f.File, file) }) {
			t.Errorf("%.60q comes from %v", e.Args, e.Stack)
		}
		sent[e.Call] = true
	}
	releases := 0
	for _, e := range outcome.Timeline.Events {
		if e.F == history.Release && e.Type == history.Invoke {
			if releases++; !sent[e.Index] {
				t.Errorf("the release of %s at %v has sent no script", e.Node, e.Time)
			}
		}
	}
	// Jedis fails one acquire on its broken connection. Netty only logs what a client's reconnection throws.
	if text := transcript(outcome); releases < 2 || strings.Contains(text, "NullPointerException") {
		t.Errorf("%d releases:\n%s", releases, text)
	}
}
