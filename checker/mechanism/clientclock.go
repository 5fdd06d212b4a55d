package mechanism

import (
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// This file explains locks whose clients write and check expiry times with their own clocks.

// leastSkew is the smallest difference between two clocks that readings in whole milliseconds prove.
const leastSkew = 2 * time.Millisecond

// offset is how far a clock reading in Unix milliseconds is from the time of its event. Only differences between
// offsets have a meaning.
func offset(millis int64, e *history.Event) time.Duration {
	return time.Duration(millis)*time.Millisecond - e.Time
}

// expiredByClient explains why a client found a holder's key expired. The holder had written own. Last is the latest
// write before the loss, which may be that of a race's loser.
func (l *lock) expiredByClient(own, last, loss *history.Event) *Finding {
	events := []*history.Event{own, last, loss}
	skew := offset(loss.Previous.Now, loss) - offset(last.Record.Now, last)
	end, _ := due(own)
	switch {
	case over(own, loss.Time):
	case skew >= leastSkew && !over(last, loss.Time):
		return finding(ClientClockAhead, events,
			"%s's clock was %s ahead of %s's, so it took over %s's lock %s before the lease was over",
			loss.Node, rounded(skew), last.Node, own.Node, rounded(end-loss.Time))
	case last != own:
		return finding(LateGetSet, events,
			"%s's GETSET, meant for an expired lock, moved the expiry time of %s's new one back by %s; %s then took over",
			last.Node, own.Node, time.Duration(own.Record.Expires-last.Record.Expires)*time.Millisecond, loss.Node)
	}
	return l.takenOver(own, loss)
}

// expiryAhead explains a stuck lock whose key had not expired by the clock of any waiter, although its lease was over
// by the clock of its writer.
func (l *lock) expiryAhead(v checker.Violation, last *history.Event) *Finding {
	if last.Record.Judge == "" || !over(last, v.To) {
		return nil
	}
	var waiter *history.Event // whose clock is furthest ahead
	for _, process := range v.Processes {
		for _, c := range l.byProcess[process] {
			if e := c.begin; e.Time <= v.To && (c.end == nil || c.end.Time >= v.From) && !e.Clock.IsZero() &&
				(waiter == nil || offset(e.Clock.UnixMilli(), e) > offset(waiter.Clock.UnixMilli(), waiter)) {
				waiter = e
			}
		}
	}
	if waiter == nil {
		return nil
	}
	skew := offset(last.Record.Now, last) - offset(waiter.Clock.UnixMilli(), waiter)
	if end, _ := due(last); skew < leastSkew || v.To-(end+skew) > skew {
		return nil // most of the wait has another cause
	}
	return finding(ExpiryAhead, []*history.Event{last},
		"%s's clock was %s ahead of %s's, so the expiry time that it wrote blocked the lock for that much longer",
		last.Node, rounded(skew), waiter.Node)
}
