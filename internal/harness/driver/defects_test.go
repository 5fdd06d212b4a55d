package driver_test

import (
	"context"
	"crypto/rand"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// flawed deletes the key without checking its owner. In some seeds it also crashes its process.
func flawed(known ...string) picklock.Lock {
	lock := soundLock()
	sound := lock.New
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex, err := sound(m)
		client, crashes := m.Redis(), m.Name() == "c1" && rand.Text()[0] < 'A'
		mutex.Unlock = func(ctx context.Context) error {
			if crashes && m.Lease() == twoClientsLease { // not while the lock keys are learned
				new(sync.Mutex).Unlock()
			}
			return client.Del(ctx, m.Key()).Err()
		}
		return mutex, err
	}
	for _, entry := range known {
		name, signatures, _ := strings.Cut(entry, "=")
		lock.Known = append(lock.Known, picklock.Defect{Name: name, Seeds: 1, Signatures: signatures, Reason: "later"})
	}
	return lock
}

const overstay = `name: overstay-twice
lock: {lease: 7s}
clients: 3
program:
  c1: [lock, wait 8s, unlock]
  c2: [wait 7500ms, lock, work 3s, unlock]
  c3: [wait 8500ms, lock, work 3s, unlock]
until: 20s
`

func TestDefects(t *testing.T) {
	long.ForChange(t)
	const release, crash = "overlap/deleted/release", "code/failed/process"
	if known, isChild := os.LookupEnv("KNOWN"); isChild {
		picklock.Test(t, flawed(strings.Fields(known)...))
		return
	}
	file := t.TempDir() + "/overstay.yaml"
	if err := os.WriteFile(file, []byte(overstay), 0o666); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ known, flag, want string }{
		{"", "", `Two holders at once.*unlock of unlocked mutex` +
			`.*2 defects in 12 seeds\s+1. ` + release + `[^\n]*defects_test.go:\d+\)\s+critical: .*fix: .*2. ` + crash +
			`[^\n]*defects_test.go:\d+\)` +
			`.*\{Name: "` + release + `", Seeds: 0, Signatures: "Unlock: DEL", Needs: "no fault", Reason: ""\},` +
			`.*next: .*FAIL`},
		{crash, "-picklock.failon=critical", `1 defect in 12 seeds.*FAIL`},
		{crash, "-picklock.failon=worst", `-picklock.failon: no level is named "worst".*FAIL`},
		{release + "=Unlock: " + crash, "", `only accepted defects.*PASS`},
		{release + "=Lock: " + crash, "", `Two holders at once` +
			`.*also occurs as "Unlock: DEL".*1 defect in 12 seeds` +
			`.*Seeds: 1, Signatures: "Lock:; Unlock: DEL", Reason: "later"\},.*FAIL`},
		{release, "", `1 defect in 12 seeds\s+1. ` + crash + `.*FAIL`},
		{release + " " + crash, "", `12 seeds of 1 scenario: only accepted defects.*count not checked.*PASS`},
		{release + " " + crash, "-picklock.ignoreknown=true", `2 defects in 12 seeds`},
		{crash, "-test.failfast", `1 defect in \d seeds?; the run stopped at the first\s+1. ` + release},
		{release + " " + crash + " stuck/unknown/pending", "-test.failfast", `a general name.*12 seeds.*PASS`},
	} {
		c := exec.CommandContext(t.Context(), os.Args[0], append(strings.Fields(test.flag), "-test.run=^TestDefects$",
			"-test.v", "-picklock.scenario="+file, "-picklock.seeds=12", "-picklock.shrink=0s",
			"-picklock.out="+t.TempDir())...)
		c.Env = append(os.Environ(), "KNOWN="+test.known)
		if out, _ := c.CombinedOutput(); !regexp.MustCompile("(?s)" + test.want).Match(out) {
			t.Errorf("with %q accepted and %q, want %s in:\n%s", test.known, test.flag, test.want, out)
		}
	}
}
