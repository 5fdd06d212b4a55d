package zklock_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/internal/dev/released"
)

// TestRollingUpgrade shares a name between a Locker of the previous release and today's. Each has more callers
// than today's keeps nodes for, and never lets its queue run empty.
func TestRollingUpgrade(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).ZooKeeper(2 * time.Second)
	program := released.Build(t, "testdata/released/main.go")
	const goroutines, grantsEach = 24, 200
	file, err := os.OpenFile(filepath.Join(t.TempDir(), "sections"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	must(t, err)
	defer file.Close()
	lines := func() []string {
		text, err := os.ReadFile(file.Name())
		must(t, err)
		return slices.Collect(strings.Lines(string(text)))
	}

	old := exec.CommandContext(t.Context(), program, server.Direct, "job", fmt.Sprint(goroutines), file.Name())
	old.Stderr = t.Output()
	stopOld, err := old.StdinPipe()
	must(t, err)
	must(t, old.Start())
	realserver.Await(t, "the old Locker", func() bool { return len(lines()) > 0 })

	locks := newLocker(t, server.Direct, zklock.WithSessionTimeout(40*time.Second))
	ctx, stop := context.WithCancel(t.Context())
	var all sync.WaitGroup
	for range goroutines {
		all.Go(func() {
			for ctx.Err() == nil {
				err := locks.Do(ctx, "job", func(_ context.Context, token int64) error {
					fmt.Fprintln(file, "new", token)
					time.Sleep(time.Millisecond)
					_, err := fmt.Fprintln(file, "new", token)
					return err
				})
				if err != nil && ctx.Err() == nil {
					t.Error(err)
					return
				}
			}
		})
	}
	realserver.Await(t, "grants to both Lockers while both wait", func() bool {
		_, both, _ := strings.Cut(strings.Join(lines(), ""), "new")
		return t.Failed() || min(strings.Count(both, "old"), strings.Count(both, "new")) >= 2*grantsEach
	})
	stop()
	all.Wait()
	must(t, stopOld.Close())
	must(t, old.Wait())

	var previous int64
	for section := range slices.Chunk(lines(), 2) {
		var locker string
		var token int64
		_, err := fmt.Sscan(section[0], &locker, &token)
		must(t, err)
		if len(section) != 2 || section[0] != section[1] || token <= previous {
			t.Fatalf("after the token %d: %q; want one holder with a higher token", previous, section)
		}
		previous = token
	}
}
