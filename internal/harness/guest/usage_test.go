package guest

import (
	"testing"
	"time"
)

func TestQueueingCountsOnlyWhileTheGuestIsServed(t *testing.T) {
	var q queueing
	for i, look := range []struct {
		served    int64
		own, want time.Duration
	}{{0, 5, 0}, {3, 7, 2}, {3, 20, 2}, {4, 21, 3}, {5, 1, 3}} { // a thread has ended before the last look
		if got := q.add(look.served, look.own); got != look.want {
			t.Errorf("look %d: got %d, want %d", i, got, look.want)
		}
	}
}
