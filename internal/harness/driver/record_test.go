package driver_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// checkedLock reads its node after it has created it, and deletes it once if that fails. The edit "leaves" drops that
// delete, which is a bug with the name and the signature of an accepted one. The edit "reads" is harmless.
func checkedLock(edit string) picklock.Lock {
	known := []picklock.Defect{
		{Name: "stuck/leaked/lost-reply", Signatures: "Lock: CREATE", Needs: "a fault", Reason: "later"},
		{Name: "stuck/leaked/failed-release", Signatures: "Unlock", Needs: "a fault", Reason: "later"},
		{Name: "stuck/leaked/abandoned", Signatures: "Lock: CREATE", Needs: "a fault", Reason: "later"},
	}
	construct := func(m *picklock.Machine) (picklock.Mutex, error) {
		c := m.ZooKeeper()
		return picklock.Mutex{
			Lock: func(context.Context) error {
				if strings.Contains(edit, "reads") {
					_, _, _ = c.Get("/settings")
				}
				if _, err := c.Create(m.Key(), nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
					time.Sleep(time.Second)
					return err
				}
				_, _, err := c.Get(m.Key())
				if err != nil && !strings.Contains(edit, "leaves") {
					_ = c.Delete(m.Key(), -1)
				}
				return err
			},
			Taken:  func(err error) bool { return errors.Is(err, zk.ErrNodeExists) },
			Unlock: func(context.Context) error { return c.Delete(m.Key(), -1) },
		}, nil
	}
	return picklock.Lock{ZooKeeper: true, Lease: 4 * time.Second, Known: known, New: construct}
}

func TestRecord(t *testing.T) {
	if edit, isChild := os.LookupEnv("EDIT"); isChild {
		picklock.Test(t, checkedLock(edit))
		return
	}
	long.ForChange(t)
	directory := t.TempDir()
	expect := func(edit, flags, want string) {
		t.Helper()
		c := exec.CommandContext(t.Context(), os.Args[0],
			append(strings.Fields(flags), "-test.run=^TestRecord$", "-picklock.scenario=steps", "-picklock.shrink=0s")...)
		c.Dir, c.Env = directory, append(os.Environ(), "EDIT="+edit)
		if out, _ := c.CombinedOutput(); !regexp.MustCompile("(?s)" + want).Match(out) {
			t.Fatalf("after the edit %q and with %q, want %s in:\n%s", edit, flags, want, out)
		}
	}
	expect("leaves", "", `has no record.*-picklock.record.*PASS`)
	expect("", "-picklock.record -picklock.seeds=3", `needs all enumerated cases.*FAIL`)
	expect("", "-picklock.record", `recorded \d+ passing cases in picklock.cases.yaml.*PASS`)
	expect("leaves", "-picklock.record -picklock.ignoreknown=true", `was not written.*FAIL`)
	expect("reads", "", `passes \d+ cases that picklock.cases.yaml does not list.*PASS`)
	expect("reads leaves", "", `== 1. stuck/leaked/abandoned.*the case winner/GETDATA#2/lost-reply.*regression: .*FAIL`)

	file := passing.FileOfPackage(directory)
	records, err := passing.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	records[0].Edition++
	if err := passing.WriteFile(file, records.String()); err != nil {
		t.Fatal(err)
	}
	expect("leaves", "-test.v", `regressions were not checked.*PASS`)
}
