package compare

import (
	"context"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// excludesNobody makes one attempt, and ignores a refusal.
type excludesNobody struct{ wrappedLock }

type wrappedLock = impl.Lock

func (l excludesNobody) Lock(ctx context.Context) error {
	_, err := l.TryLock(ctx)
	return err
}

// testLocks has the built-in locks, and the one above.
func testLocks(t *testing.T) (locks *runner.Locks) {
	t.Helper()
	entry, err := locks.Lookup("redis/getset-classic")
	if err != nil {
		t.Fatal(err)
	}
	correct := entry.New
	entry.Name = "redis/excludes-nobody"
	entry.New = func(env impl.Environment, s impl.Settings) (impl.Lock, error) {
		l, err := correct(env, s)
		return excludesNobody{l}, err
	}
	return locks.With(entry)
}

// planned makes an empty table. A lock is written as LOCK or LOCK:OPTION=VALUE.
func planned(t *testing.T, seeds int, locks []string, faults ...string) *comparison {
	t.Helper()
	in := &source.LockSource{Locks: testLocks(t)}
	c := &command{flags: source.SearchFlags{In: in, Seeds: scenarios.SeedsUpTo(seeds)}}
	for _, text := range locks {
		parts := strings.Split(text, ":")
		lock := campaign.NamedLock{Name: parts[0], Options: map[string]string{}}
		for _, option := range parts[1:] {
			key, value, _ := strings.Cut(option, "=")
			lock.Options[key] = value
		}
		c.flags.Named = append(c.flags.Named, lock)
	}
	empty, err := c.plan(quietCommand(t.Context()), faults)
	if err != nil {
		t.Fatal(err)
	}
	return empty
}

var deaf = table.Listener{
	Progress: func(int, int) {},
	Cell:     func(table.Row, *table.Cell) error { return nil },
	Row:      func(int) error { return nil },
}

// filled makes a table in this process, without its counterexamples.
func filled(t *testing.T, seeds int, locks []string, faults ...string) *comparison {
	t.Helper()
	made := planned(t, seeds, locks, faults...)
	err := made.Fill(t.Context(), deaf)
	if err != nil {
		t.Fatal(err)
	}
	return made
}
