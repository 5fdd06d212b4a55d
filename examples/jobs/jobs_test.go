package jobs

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

const lease = 30 * time.Second

type prepare = func(*picklock.Machine) (func(context.Context) error, error)

// onRedis calls a style of job with the stand-in for its work.
func onRedis(style func(Key, context.Context, Work) error) prepare {
	return func(m *picklock.Machine) (func(context.Context) error, error) {
		key := Key{m.Redis(), "billing", lease}
		return func(ctx context.Context) error { return style(key, ctx, m.Work) }, nil
	}
}

func TestSkipIfTaken(t *testing.T) {
	picklock.TestJob(t, picklock.Job{Lease: lease, Longest: 20 * time.Second, New: onRedis(Key.SkipIfTaken)})
}

func TestWait(t *testing.T) {
	picklock.TestJob(t, picklock.Job{Lease: lease, Longest: 20 * time.Second, New: onRedis(Key.Wait)})
}

func TestRenewAndStop(t *testing.T) {
	picklock.TestJob(t, picklock.Job{
		Lease: lease, Longest: 10 * time.Minute, Stops: true, New: onRedis(Key.RenewAndStop),
	})
}

func TestLead(t *testing.T) {
	picklock.TestLeader(t, picklock.Leader{
		Lease: lease, Within: 2 * lease,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			key := Key{m.Redis(), "reaper", lease}
			return func(ctx context.Context) error { return key.Lead(ctx, m.Duty) }, nil
		},
	})
}

const session = 10 * time.Second

func TestSkipIfTakenOnZooKeeper(t *testing.T) {
	picklock.TestJob(t, picklock.Job{
		ZooKeeper: true, Lease: session, Longest: time.Minute, Stops: true,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			queue := Queue{m.ZooKeeper(), "/billing", time.Second, session}
			return func(ctx context.Context) error { return queue.SkipIfTaken(ctx, m.Work) }, nil
		},
	})
}

func TestLeadOnZooKeeper(t *testing.T) {
	picklock.TestLeader(t, picklock.Leader{
		ZooKeeper: true, Lease: session, Within: 3 * session,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			queue := Queue{m.ZooKeeper(), "/reaper", 3 * time.Second, session}
			return func(ctx context.Context) error { return queue.Lead(ctx, m.Duty) }, nil
		},
	})
}

// TestLeftBehind runs a test that is meant to fail, beside that of the repaired job.
func TestLeftBehind(t *testing.T) {
	printed, _ := exec.CommandContext(t.Context(), "go", "test", "-v", "./testdata/leftbehind",
		"-picklock.out="+t.TempDir()).CombinedOutput()
	for _, want := range []string{"--- FAIL: TestJob", "stuck/left/failed-work", "--- PASS: TestRepaired"} {
		if !strings.Contains(string(printed), want) {
			t.Errorf("the output lacks %q:\n%s", want, printed)
		}
	}
}
