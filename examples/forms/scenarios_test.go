package forms

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// TestScenarioBugs expects each scenario to find the bug that it was written for within its default seeds, and to pass
// the same lock without that bug.
func TestScenarioBugs(t *testing.T) {
	readWrite := Form{New: newNotifiedReadWrite, Lock: picklock.Lock{ReadWrite: true, Renews: true}}
	mutex := Form{New: newNotifiedMutex}
	queue := Form{New: newTryingQueue, Lock: picklock.Lock{Fair: true, CleansUp: true}}
	// Its waiters poll, so a short lease is much cheaper.
	renewingQueue := Form{New: newRenewingQueue, Lock: picklock.Lock{Fair: true, Renews: true, Lease: time.Second}}
	majority := Form{New: newProbingRedlock, Lock: picklock.Lock{Servers: 3}}
	// go-zookeeper pauses for 1s before it reconnects: with a lease that short the scenario misses the race.
	latch := Form{New: newLatch, Lock: zooKeeper(false)}
	for _, bug := range []struct {
		scenario      string
		form          Form
		without, want string
	}{
		{"readers-threads", readWrite, wakeAll, `held only for reading.* liveness violated`},
		{"readers-crash", readWrite, renewOwnHold, `liveness violated.* c1 crashes.* job = \{read:`},
		{"waiting-threads", mutex, outlivesWinner, `lost-wakeup violated.* but c2\S* Lock \S+ sent no further request`},
		{"leaving-thread", mutex, outlivesLeaver, `lost-wakeup violated.* gives up.* but c2/2's Lock`},
		{"refused", queue, refusedLeaves, `liveness violated.* TryLock: .*\(refused\)`},
		{"fair-long-wait", renewingQueue, keepPlace, `overtaken.* order violated`},
		{"split-servers", majority, keepUnreachable, `mutual-exclusion violated.* only 1 of 3 servers`},
		{"preempted-reconnect", latch, resetOrLead, `mutual-exclusion violated.* stalls.* background: delete`},
	} {
		t.Run(bug.scenario+"/broken", func(t *testing.T) {
			expectInScenario(t, bug.form.Without(bug.without), bug.scenario, true, bug.want)
		})
		t.Run(bug.scenario+"/correct", func(t *testing.T) {
			expectInScenario(t, bug.form.Without(""), bug.scenario, false, `no guarantee broken`)
		})
	}
}

// expectInScenario runs the calling test again in a child process, where it may fail and -short cuts no seeds.
func expectInScenario(t *testing.T, lock picklock.Lock, scenario string, fails bool, want string) {
	t.Helper()
	if os.Getenv(broken) != "" {
		picklock.Test(t, lock)
		return
	}
	if os.Getenv(campaign.DescribeVariable) != "" {
		t.Skip("the command only asks for the locks of this package")
	}
	command := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run="+campaign.TestPattern(t.Name()),
		"-picklock.scenario="+scenario, "-picklock.build=instrumented", "-picklock.shrink=0s",
		"-test.failfast", "-picklock.out="+t.TempDir())
	command.Env = append(os.Environ(), broken+"=1")
	output, err := command.CombinedOutput()
	t.Logf("%s", output)
	text := strings.Join(strings.Fields(string(output)), " ")
	if failed := err != nil; failed != fails || !regexp.MustCompile(want).MatchString(text) {
		t.Errorf("failed = %t (%v), want %t with %q", failed, err, fails, want)
	}
}
