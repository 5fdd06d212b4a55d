package driver_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// queueLock waits for the node before its own. It has a defect: a lost reply to its create leaves that node behind.
// With exists, it also leaves a watch on a node that has just been deleted, which getData would not set.
func queueLock(exists bool) picklock.Lock {
	construct := func(m *picklock.Machine) (picklock.Mutex, error) {
		conn, own, acl := m.ZooKeeper(), "", zk.WorldACL(zk.PermAll)
		watch := func(node string) (changed <-chan zk.Event, err error) {
			if !exists {
				_, _, changed, err = conn.GetW(node)
				return changed, err
			}
			there, _, changed, err := conn.ExistsW(node) // the line to cite
			if err == nil && !there {
				err = zk.ErrNoNode
			}
			return changed, err
		}
		await := func(ctx context.Context) error {
			for {
				queue, _, err := conn.Children(m.Key())
				slices.Sort(queue)
				place := slices.Index(queue, path.Base(own))
				if place < 0 {
					return cmp.Or(err, errors.New("the node is gone"))
				} else if place == 0 {
					return nil
				}
				changed, err := watch(m.Key() + "/" + queue[place-1])
				if errors.Is(err, zk.ErrNoNode) {
					continue
				} else if err != nil {
					return err
				}
				select {
				case <-changed:
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
		lock := func(ctx context.Context) (err error) {
			_, _ = conn.Create(m.Key(), nil, 0, acl)
			if own, err = conn.Create(m.Key()+"/n", nil, zk.FlagEphemeral|zk.FlagSequence, acl); err != nil {
				return err
			}
			if err = await(ctx); err != nil {
				_ = conn.Delete(own, -1)
			}
			return err
		}
		return picklock.Mutex{Lock: lock, Unlock: func(context.Context) error { return conn.Delete(own, -1) }}, nil
	}
	return picklock.Lock{ZooKeeper: true, Lease: 4 * time.Second, New: construct}
}

func TestDefectDoesNotHideAWarning(t *testing.T) {
	if watch, isChild := os.LookupEnv("WATCH"); isChild {
		picklock.Test(t, queueLock(watch == "exists"))
		return
	}
	long.ForChange(t)
	source, err := os.ReadFile("warnings_test.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "// the line to cite")
	leftover := regexp.MustCompile(fmt.Sprintf(`warning leftover: .*\s+at warnings_test.go:%d; seen without any fault\s+`+
		`fix: (?s:.*)getData(?s:.*)counterexample: go test .*-picklock.strict=leftover`, strings.Count(before, "\n")+1))
	for watch, warns := range map[string]bool{"exists": true, "getData": false} {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestDefectDoesNotHideAWarning$",
			"-picklock.scenario=steps", "-picklock.shrink=0s", "-picklock.out="+t.TempDir())
		c.Env = append(os.Environ(), "WATCH="+watch)
		out, err := c.CombinedOutput()
		if err == nil || !strings.Contains(string(out), "stuck/leaked/lost-reply") || leftover.Match(out) != warns ||
			strings.Contains(string(out), "leftover") != warns {
			t.Errorf("with %s, want the defect, and the warning: %t\n%s", watch, warns, out)
		}
	}
}
