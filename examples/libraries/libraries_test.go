package libraries

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

// libraries are the locks with what picklock says of them. Those without a flaw pass. Of the others, flaw is what their
// story must say: the guarantee that breaks, and the steps that decide. See docs/reference/track-record.md.
var libraries = []struct {
	name     string
	lock     picklock.Lock
	scenario string // that shows the flaw
	seed     int
	flaw     string
}{
	{name: "redsync", lock: picklock.Lock{New: Redsync}},
	{name: "redsync-3-servers", lock: picklock.Lock{New: Redsync, Servers: 3}},
	{
		name: "redsync-timeouts", lock: picklock.Lock{New: RedsyncTimeouts}, scenario: "swarm", seed: 100,
		flaw: `overlap/identity/reused.* Two holders at once.* before the call returned\) ran GET job -> \S+ ` +
			`DEL job -> 1 .* cause: a client reuses`,
	},
	{
		name: "redsync-clean-up", lock: picklock.Lock{New: Redsync, CleansUp: true}, scenario: "prompt", seed: 5,
		flaw: `stuck/leaked/lost-reply.* The lock is stuck.* the reply is lost`,
	},
	{name: "redislock", lock: picklock.Lock{New: Redislock}},
	{
		name: "rueidislock", lock: picklock.Lock{New: Rueidislock, Renews: true}, scenario: "server-clock", seed: 2,
		flaw: `Two holders at once.* clock jumps forward .* still held by`,
	},
	{
		name: "rueidislock", lock: picklock.Lock{New: Rueidislock, Renews: true}, scenario: "server-away", seed: 4,
		flaw: `stuck/asleep/.* The lock is stuck`,
	},
	{
		name: "rueidislock", lock: picklock.Lock{New: Rueidislock, Renews: true}, scenario: "cut-holding", seed: 10,
		flaw: `Two holders at once.* between c. and redis .* still held by`,
	},
	{
		name: "rueidislock", lock: picklock.Lock{New: Rueidislock, Renews: true}, scenario: "preempted-threads", seed: 1,
		flaw: `stuck/asleep/.* The lock is stuck.* stalls before lock.go:343`,
	},
	{
		name: "zookeeper", lock: picklock.Lock{New: ZooKeeper, ZooKeeper: true}, scenario: "cut-waiting", seed: 1,
		flaw: `stuck/leaked/.* The lock is stuck.* returns the error`,
	},
	{
		name: "zookeeper", lock: picklock.Lock{New: ZooKeeper, ZooKeeper: true}, scenario: "paused", seed: 1,
		flaw: `errors/.* A client gets nothing but errors`,
	},
}

// flawed is set in the environment of a process that is to test a lock with a flaw, and to fail.
const flawed = "FLAWED"

func TestLibraries(t *testing.T) {
	for _, l := range libraries {
		l.lock.Lease = time.Second
		t.Run(strings.TrimSuffix(l.name+"/"+l.scenario, "/"), func(t *testing.T) {
			if l.flaw == "" || os.Getenv(flawed) != "" {
				picklock.Test(t, l.lock)
				return
			}
			story := tell(t, l.scenario, l.seed)
			if !regexp.MustCompile(l.flaw).MatchString(strings.Join(strings.Fields(story), " ")) {
				t.Errorf("the story is not that of the known flaw, %s:\n%s", l.flaw, story)
			}
		})
	}
}

// tell runs the present test in a process of its own, where it must fail, and returns what that says.
func tell(t *testing.T, scenario string, seed int) string {
	test := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	command := exec.Command(os.Args[0], "-test.run="+test, "-picklock.scenario="+scenario,
		fmt.Sprint("-picklock.seed=", seed), "-picklock.oversleep=false", "-picklock.shrink=0s",
		"-picklock.out="+t.TempDir())
	command.Env = append(os.Environ(), flawed+"=1")
	output, err := command.CombinedOutput()
	if err == nil {
		t.Fatalf("the test of a lock with a known flaw passed:\n%s", output)
	}
	return string(output)
}
