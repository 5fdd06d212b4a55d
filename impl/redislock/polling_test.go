package redislock

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// takenLock refuses each SETNX after a millisecond, and records when it was sent. Its key has vanished by the GET.
type takenLock struct {
	impl.Redis
	start    time.Time
	attempts []int64 // milliseconds
}

func (s *takenLock) Do(_ context.Context, args ...any) (any, error) {
	if args[0] != "SETNX" {
		return nil, nil
	}
	s.attempts = append(s.attempts, time.Since(s.start).Milliseconds())
	time.Sleep(time.Millisecond)
	return int64(0), nil
}

func TestGetSetLocksPauseBetweenAttempts(t *testing.T) {
	for _, test := range []struct {
		entry   impl.Entry
		options string
		wait    time.Duration
		want    []int64
	}{
		{getSetEntry(), "clock=local", 3 * time.Millisecond, []int64{0, 1, 2, 3}},
		{getSetEntry(), "clock=local retry=8ms", 30 * time.Millisecond, []int64{0, 9, 18, 27, 30}},
		{getSetEntry(), "clock=local retry=4ms retry-max=12ms", 45 * time.Millisecond, []int64{0, 5, 14, 27, 40, 45}},
		{getSetEntry(), "clock=local retry=8ms jitter=50%", 16 * time.Millisecond, []int64{0, 7, 14, 16}},
		{classicEntry(), "", 15 * time.Millisecond, []int64{0, 6, 12, 15}},
		{classicEntry(), "retry=4ms retry-max=1s jitter=50%", 30 * time.Millisecond, []int64{0, 4, 11, 24, 30}},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := &takenLock{start: time.Now()}
			env := environment(server, clockwork.NewRealClock())
			env.Random = strings.NewReader(strings.Repeat("\x80\x00\x00\x00\x00\x00\x00\x00", 9)) // half of the jitter
			settings := impl.Settings{Name: "job", Lease: time.Second, Knobs: map[string]string{}}
			for option := range strings.FieldsSeq(test.options) {
				name, value, _ := strings.Cut(option, "=")
				settings.Knobs[name] = value
			}
			lock, err := test.entry.New(env, settings)
			if err != nil {
				t.Fatal(err)
			}
			held, err := lock.TryLockFor(t.Context(), test.wait)
			if held || err != nil || !slices.Equal(server.attempts, test.want) {
				t.Errorf("%s %s: %v, %v after attempts at %v ms, want %v", test.entry.Name, test.options, held, err,
					server.attempts, test.want)
			}
		})
	}
}
