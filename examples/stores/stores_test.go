package stores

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

func TestGoZero(t *testing.T) {
	picklock.Test(t, picklock.Lock{New: GoZero, Lease: 3500 * time.Millisecond})
}

func TestGoZeroShortLease(t *testing.T) {
	flawed(t, picklock.Lock{New: GoZero, Lease: 1500 * time.Millisecond}, "swarm", "22", `circuit breaker is open`)
}

func TestSamuelZooKeeper(t *testing.T) {
	flawed(t, picklock.Lock{New: SamuelZooKeeper, Lease: time.Second, ZooKeeper: true}, "paused", "1",
		`A client gets nothing but errors.* trying to acquire a lock twice`)
}

func TestValkeyrieRedisRaw(t *testing.T) {
	flawed(t, picklock.Lock{New: ValkeyrieRedisRaw, Lease: time.Second, Renews: true}, "contention", "1",
		`errors/needless/.* Expected value but found`)
}

func TestValkeyrieRedis(t *testing.T) {
	flawed(t, picklock.Lock{New: ValkeyrieRedis, Lease: time.Second, Renews: true}, "paused", "1",
		`chan send at redis.go:\d+ never returns`)
}

func TestValkeyrieZooKeeper(t *testing.T) {
	flawed(t, picklock.Lock{New: ValkeyrieZooKeeper, Lease: time.Second, ZooKeeper: true}, "server-away", "1",
		`The lock is stuck.* Unlock.* error`)
}

// flawed requires that a seed shows a finding of docs/reference/track-record.md. With FLAWED=1, and for the command's
// --in, the lock is tested as a user would test it.
func flawed(t *testing.T, lock picklock.Lock, scenario, seed, finding string) {
	if os.Getenv("FLAWED")+os.Getenv(campaign.DescribeVariable)+os.Getenv(campaign.ServeVariable) != "" {
		picklock.Test(t, lock)
		return
	}
	test := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-picklock.scenario="+scenario,
		"-picklock.seed="+seed, "-picklock.oversleep=false", "-picklock.shrink=0s", "-picklock.out="+t.TempDir())
	test.Env = append(os.Environ(), "FLAWED=1")
	out, err := test.CombinedOutput()
	if err == nil || !regexp.MustCompile(finding).MatchString(strings.Join(strings.Fields(string(out)), " ")) {
		t.Errorf("want a failure that matches %s:\n%s", finding, out)
	}
}
