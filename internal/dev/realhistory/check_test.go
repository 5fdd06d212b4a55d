package realhistory

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
)

// In each case, a second client gets a lock after the first has got lock a with token 5.
func TestCheck(t *testing.T) {
	for _, test := range []struct {
		lock                          string
		token                         int64
		released, overlap, staleToken bool
	}{
		{lock: "a", token: 6, released: true},
		{lock: "a", token: 6, overlap: true},
		{lock: "a", token: 5, released: true, staleToken: true},
		{lock: "b", token: 1},
	} {
		r := &Recorder{Start: time.Now()}
		call := func(process int, f, lock string, token int64) {
			r.Add(history.Event{Process: process, Type: history.Invoke, F: f, Key: lock})
			r.Add(history.Event{Process: process, Type: history.OK, F: f, Key: lock, Token: token})
		}
		call(0, history.Acquire, "a", 5)
		if test.released {
			call(0, history.Release, "a", 0)
		}
		call(1, history.Acquire, test.lock, test.token)
		got := r.Check(0)
		if got.Has(anomaly.Overlap) != test.overlap || got.StaleToken != test.staleToken {
			t.Errorf("%+v: got %+v", test, got)
		}
	}
}
