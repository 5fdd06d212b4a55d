package forms

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestKinds(t *testing.T) {
	for _, kind := range Kinds {
		t.Run(kind.Name, func(t *testing.T) { picklock.Test(t, kind.Without("")) })
	}
}

var kindCauses = map[string]string{
	"redisson-2144":       `cause: another client shortens .* c.'s RLock \(kinds.go:\d+\) gave job a TTL`,
	"redis-semaphore-155": `cause: .* c1\S* Lock \(kinds.go:\d+\) added no member to job`,
	"medusa-16285":        `cause: .* c.'s Lock\(. .\) \S+ had \S+ and waited for \S+ while c.'s Lock`,
	"partial-acquire":     `cause: an acquire that fails or gives up .* job-a .* stayed`,
	"redsync-61":          `cause: .* c.'s Extend \(kinds.go:\d+\) returned success`,
}

// TestKindBugs expects each bug in the scenario that is written for it, with its own symptom. Those named after a
// public report model its mechanism.
func TestKindBugs(t *testing.T) {
	for _, bug := range []struct{ name, kind, without, scenario, want string }{
		{"redisson-2144", "read-write", longestLease, "readers-leases", `held job as a reader while c. held job`},
		{"readers-exclude", "read-write", readersShare, "readers-share", `held only for reading`},
		{"writer-starves", "read-write", "", "readers-stream", `starvation violated`},
		{"redis-semaphore-155", "semaphore", tokenPerPermit, "permits-shared-handle", `c1/2.* which has 3 permits`},
		{"permit-leaks", "semaphore", permitsExpire, "permits-recovered", `fewer than 3 permits`},
		{"medusa-16285", "keys", sortedKeys, "keys-order", `requested job \[. .\] and c. requested job \[. .\]`},
		{"partial-acquire", "keys", rollBack, "keys-partial", `waited for job \[a\] .* only other keys were held`},
		{"keys-interfere", "keys", ownKey, "keys-independent", `only other keys were held`},
		{"redsync-61", "extend", extendChecked, "extend-late", `extension of an expired hold succeeded|extended its hold of job`},
	} {
		t.Run(bug.name, func(t *testing.T) {
			if os.Getenv(broken) != "" {
				lock := Kinds[slices.IndexFunc(Kinds, func(f Form) bool { return f.Name == bug.kind })].Without(bug.without)
				lock.Fair = bug.without == "" // its bug is to claim that
				picklock.Test(t, lock)
				return
			}
			if os.Getenv(campaign.DescribeVariable) != "" {
				t.Skip("the command only asks for the locks of this package")
			}
			command := exec.Command(os.Args[0], "-test.run=^TestKindBugs$/^"+bug.name+"$", "-picklock.scenario="+bug.scenario,
				"-picklock.shrink=0s", "-test.failfast", "-picklock.out="+t.TempDir())
			command.Env = append(os.Environ(), broken+"=1")
			output, err := command.CombinedOutput()
			t.Logf("%s", output)
			for _, want := range []string{bug.want, kindCauses[bug.name]} {
				if err == nil || !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(string(output)), " ")) {
					t.Errorf("want a failure with %q", want)
				}
			}
		})
	}
}

// TestLatePermit has a seed in which a permit's reply arrives after its lease, while the handle holds a newer one.
func TestLatePermit(t *testing.T) {
	if without, asked := os.LookupEnv(broken); asked {
		lock := Kinds[slices.IndexFunc(Kinds, func(f Form) bool { return f.Name == "semaphore" })].Without(without)
		lock.Lease = time.Second
		picklock.Test(t, lock)
		return
	}
	if os.Getenv(campaign.DescribeVariable) != "" {
		t.Skip("the command only asks for the locks of this package")
	}
	for _, without := range []string{soonestPermit, ""} {
		command := exec.Command(os.Args[0], "-test.run=^TestLatePermit$", "-picklock.scenario=crossed",
			"-picklock.seed=70213", "-picklock.shrink=0s", "-picklock.out="+t.TempDir())
		command.Env = append(os.Environ(), broken+"="+without)
		output, err := command.CombinedOutput()
		found := strings.Contains(string(output), "overlap/deleted/release")
		if want := without != ""; found != want || (err != nil) != want {
			t.Errorf("without %q: %v\n%s", without, err, output)
		}
	}
}
