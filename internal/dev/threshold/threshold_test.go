package threshold

import "testing"

type failureRecorder struct {
	testing.TB
	failed bool
}

func (r *failureRecorder) Errorf(string, ...any) { r.failed = true }

func TestAtLeast(t *testing.T) {
	for score, fails := range map[[2]int]bool{{9, 10}: false, {89, 100}: true, {0, 0}: true} {
		recorder := &failureRecorder{TB: t}
		AtLeast(recorder, 90, score[0], score[1], "pass")
		if recorder.failed != fails {
			t.Errorf("%d of %d: failed = %t, want %t", score[0], score[1], recorder.failed, fails)
		}
	}
}
