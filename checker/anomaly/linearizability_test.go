package anomaly

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// leased has a lease of 100, of which 95 are guaranteed.
func leased() *script {
	s := run(1)
	s.Header.Lease = 100
	return s
}

func (s *script) crash(at time.Duration, p int) *script { return s.info(at, p, history.Crash) }

func TestLinearizability(t *testing.T) {
	const linearizable, unchecked = 0, -1
	semaphore := leased()
	semaphore.Header.Permits = 2
	for _, test := range []struct {
		name string
		run  *script
		// want is the time of the grant that is not linearizable, or one of the constants.
		want time.Duration
	}{
		{"within the lease", leased().lock(10, 1).lock(104, 2), 104},
		{"after the lease", leased().lock(10, 1).lock(105, 2), linearizable},
		{"within its own lease", leased().get(10, 1, history.Event{Lease: 200}).lock(150, 2), 150},
		{"after its own lease", leased().get(10, 1, history.Event{Lease: 20}).lock(30, 2), linearizable},
		{"a late reply", leased().ask(10, 1).lock(110, 2).granted(120, 1), linearizable},
		{"a reply that is not late enough", leased().ask(20, 1).lock(110, 2).granted(120, 1), 120},
		{"a later overlap", leased().lock(10, 1).lock(110, 2).lock(120, 3), 120},

		{"a lease from the release", leased().lock(10, 1).ask(11, 2).unlock(50, 1).granted(50, 2).lock(144, 3), 144},
		{"and after it", leased().lock(10, 1).ask(11, 2).unlock(50, 1).granted(50, 2).lock(145, 3), linearizable},
		{"a former holder frees nothing", leased().lock(10, 1).lock(110, 2).unlock(120, 1).lock(130, 3), 130},
		{"the holder does", leased().lock(10, 1).lock(110, 2).unlock(120, 2).lock(130, 3), linearizable},

		{"a race after a crash", leased().lock(10, 1).ask(11, 2).crash(12, 1).granted(110, 2).lock(111, 3), 111},
		{"after a release", leased().lock(10, 1).ask(11, 2).unlock(12, 1).granted(110, 2).lock(111, 3), linearizable},
		{"one early grant after a crash", leased().lock(10, 1).crash(12, 1).lock(13, 2).lock(120, 3), linearizable},
		{
			"a crashed hold with a deadline",
			leased().lease(10, 1, 30).ask(11, 2).crash(12, 1).lock(130, 3).granted(140, 2), linearizable,
		},
		{"and without one", leased().lock(10, 1).ask(11, 2).crash(12, 1).lock(130, 3).granted(140, 2), 140},

		{"a renewal is no grant", leased().lease(10, 1, 20).lock(30, 2).renew(40, 1, 90), linearizable},
		{"nor is a re-entry", leased().lease(10, 1, 20).lock(30, 2).get(40, 1, history.Event{Count: 2}), linearizable},
		{"but a new acquire is", leased().lease(10, 1, 20).lock(30, 2).lock(40, 1), 40},

		{"no overlap", leased().lock(10, 1).unlock(11, 1).lock(12, 2), unchecked},
		{"no lease", run(1).lock(10, 1).lock(11, 2), unchecked},
		{"a reader", leased().get(10, 1, history.Event{Read: true}).lock(11, 2), unchecked},
		{"several keys", leased().get(10, 1, history.Event{Keys: "a b"}).lock(11, 2), unchecked},
		{"a semaphore", semaphore.lock(10, 1).lock(11, 2).lock(12, 3), unchecked},
	} {
		report := Check(&test.run.History)
		verdict, got := report.Linearizability(), time.Duration(unchecked)
		if verdict.Violation != nil {
			got = verdict.Violation.From
			if len(verdict.Violation.Events) < 2 {
				t.Errorf("%s: the violation is no overlap: %+v", test.name, verdict.Violation)
			}
		} else if verdict.Checked {
			got = linearizable
		}
		if got != test.want {
			t.Errorf("%s: %d, want %d", test.name, got, test.want)
		}
	}
}

// Forty clients wait for so long that their grants fit almost any order, and the last two grants fit none.
func TestLargeSearchHasNoVerdict(t *testing.T) {
	const waiters = 40
	s := leased()
	for p := range waiters {
		s.ask(1, p)
	}
	for p := range waiters {
		s.granted(10_000, p)
	}
	report := Check(&s.lock(20_000, waiters).lock(20_001, waiters+1).History)
	if verdict := report.Linearizability(); verdict != (Linearizability{Obstacle: TooLarge}) {
		t.Errorf("%+v", verdict)
	}
}

func TestVisualizeShowsTheViolatedModel(t *testing.T) {
	for second, showsLease := range map[time.Duration]bool{20: true, 120: false} {
		var page strings.Builder
		report := Check(&leased().lock(10, 1).lock(second, 2).History)
		err := visualize(&report, &page)
		if err != nil || strings.Contains(page.String(), "held by ; ") != showsLease ||
			!strings.Contains(page.String(), `"Tag":"server"`) {
			t.Errorf("a second grant at %d: the page has the wrong model or no expiry, or %v", second, err)
		}
	}
}
