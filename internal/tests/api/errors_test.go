package api_test

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

type application = func(context.Context, *picklock.Machine, *redis.Client) error

// runOnce has two machines call a job with a lease of a second at once.
func runOnce(t *testing.T, step string, call application) *runner.Outcome {
	t.Helper()
	outcome, err := runner.Finish(t, setupOf(t, jobOf(call), step))
	if err != nil {
		t.Fatal(err)
	}
	return outcome
}

func jobOf(call application) picklock.Job {
	return picklock.Job{
		Lease: time.Second, Longest: 100 * time.Millisecond,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			db := m.Redis()
			return func(ctx context.Context) error { return call(ctx, m, db) }, nil
		},
	}
}

// locked returns refused without the lock, and worked after its work.
func locked(ttl time.Duration, refused, worked error) application {
	return func(ctx context.Context, m *picklock.Machine, db *redis.Client) error {
		if !db.SetNX(ctx, "report", m.Name(), ttl).Val() {
			return refused
		}
		defer db.Del(ctx, "report")
		return errors.Join(m.Work(ctx), worked)
	}
}

func TestCallsAreCounted(t *testing.T) {
	const s, once = time.Second, "run 1 longest"
	own := errors.New("no such file")
	for name, c := range map[string]struct {
		step   string
		call   application
		counts [4]int // worked, skipped, raised, interrupted
		stage  tally.Stage
		doubt  string
	}{
		"correct":          {once, locked(s, nil, nil), [4]int{1, 1, 0, 0}, "", ""},
		"the work fails":   {once + " and fail", locked(s, nil, nil), [4]int{0, 1, 0, 1}, "", ""},
		"a refusal raises": {once, locked(s, own, nil), [4]int{1, 0, 1, 0}, tally.InCall, ""},
		"dies halfway":     {once, locked(s, nil, own), [4]int{0, 1, 1, 0}, tally.AfterWork, ci.NeverCompletes},
		"a margin":         {once, locked(s+s/12, nil, nil), [4]int{1, 1, 0, 0}, "", ""},
		"a shorter TTL":    {once, locked(s-s/8, nil, nil), [4]int{1, 1, 0, 0}, "", ci.LeaseDiffers},
		"another unit":     {once, locked(1000*s, nil, nil), [4]int{1, 1, 0, 0}, "", ci.LeaseDiffers},
	} {
		calls := runOnce(t, c.step, c.call).Calls
		var stage tally.Stage
		for _, e := range calls.Errors {
			stage += e.Stage
		}
		doubt := ""
		for _, d := range summary.Applications([]*campaign.Row{{Tally: campaign.Tally{Calls: calls}}})[0].Doubts {
			doubt += d.Kind
		}
		counts := [4]int{calls.Worked, calls.Skipped, calls.Raised, calls.Interrupted}
		if counts != c.counts || stage != c.stage || doubt != c.doubt {
			t.Errorf("%s: got %+v and the doubt %q", name, calls, doubt)
		}
	}
	if got := runOnce(t, once, locked(300*s, nil, nil)).Calls.TTL; got.Sent != 300*s || got.Key != "report" {
		t.Errorf("a TTL of 300 s is recorded as %+v", got)
	}
}

func TestUnknownAddressIsRecorded(t *testing.T) {
	calls := runOnce(t, "run 1 longest", func(ctx context.Context, m *picklock.Machine, _ *redis.Client) error {
		_, _ = m.Dial(ctx, "tcp", "cache:6379")
		return nil
	}).Calls
	if !slices.Equal(calls.Unreachable, []string{"cache:6379"}) {
		t.Errorf("got %+v", calls)
	}
}

func TestTLSMakesTheResultUnknown(t *testing.T) {
	outcome := runOnce(t, "run 1 longest", func(ctx context.Context, m *picklock.Machine, _ *redis.Client) error {
		conn, err := m.Dial(ctx, "tcp", m.Servers()[0])
		if err != nil {
			return err
		}
		return tls.Client(conn, &tls.Config{ServerName: "redis"}).HandshakeContext(ctx)
	})
	if why := outcome.Timeline.Unsupported(); !strings.Contains(why, "TLS") {
		t.Errorf("the reason is %q", why)
	}
}

func TestConstructorErrorIsReturned(t *testing.T) {
	own := errors.New("REGION is not set")
	fails := func(*picklock.Machine) (func(context.Context) error, error) { return nil, own }
	for program, d := range map[string]declaration{
		"run 1 longest": picklock.Job{New: fails, Lease: time.Second, Longest: time.Second},
		"loop":          picklock.Leader{New: fails, Lease: time.Second, Within: 3 * time.Second},
	} {
		if _, err := runner.Finish(t, setupOf(t, d, program)); !errors.Is(err, own) {
			t.Errorf("%s: got %v", program, err)
		}
	}
}

func TestEachSubjectKeepsItsSuiteInAJournal(t *testing.T) {
	c, want := &campaign.Campaign{}, 0
	var all []campaign.Description
	for name, d := range map[string]declaration{
		"job":    picklock.Job{New: idle, Lease: time.Second, Longest: time.Second},
		"slower": picklock.Job{New: idle, Lease: time.Minute, Longest: time.Second},
		"loop":   picklock.Leader{New: idle, Lease: time.Second, Within: 3 * time.Second},
	} {
		entry, err := d.Entry(name)
		if err != nil {
			t.Fatal(err)
		}
		c.Locks, c.Implementations = c.Locks.With(entry), append(c.Implementations, name)
		all = append(all, campaign.DescriptionOf(entry, 0, entry.Lease))
		want += len(scenarios.Suite(entry, 0, entry.Lease))
	}
	c.SetSuites(all)
	written, err := campaign.BeginJournal(t.TempDir(), c, campaign.Build{})
	if err != nil {
		t.Fatal(err)
	}
	defer written.Close()
	read, err := campaign.ReadJournal(written.Dir())
	if err != nil {
		t.Fatal(err)
	}
	stored, err := read.Campaign()
	if err != nil {
		t.Fatal(err)
	}
	stored.Locks = c.Locks
	if rows, err := stored.Size(); rows != want || err != nil {
		t.Errorf("got %d rows and %v, want %d", rows, err, want)
	}
}
