package observer

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// expiry is a deadline of a key, or of some of its fields.
type expiry struct {
	key      string
	deadline int64
}

// expiries lists those of a value in their order. The key's own is the last.
func expiries(key string, v *evidence.Value) (all []expiry) {
	if v == nil {
		return nil
	}
	for _, m := range v.Members {
		if m.Deadline != 0 && (v.Deadline == 0 || m.Deadline < v.Deadline) {
			all = append(all, expiry{key, m.Deadline})
		}
	}
	if v.Deadline != 0 {
		all = append(all, expiry{key, v.Deadline})
	}
	slices.SortFunc(all, func(a, b expiry) int { return cmp.Compare(a.deadline, b.deadline) })
	return slices.Compact(all)
}

// lifeOf is how long a key or field has left. It lives through the millisecond of its deadline.
func lifeOf(x expiry, wall time.Time) time.Duration {
	const longest = 50 * 365 * 24 * time.Hour
	return min(time.UnixMilli(x.deadline+1).Sub(wall), longest)
}

// schedule corrects the times of expiry for a fault that may have changed the server's clock.
func (s *redisServer) schedule(wall time.Time) {
	fault := s.faultSince(s.looked)
	for x, due := range s.due { // order-free: each is corrected by itself
		switch life := lifeOf(x, wall); {
		case life > 0:
			s.due[x] = s.machine().Node().TrueTime(life)
		case fault != nil && fault.Time < due:
			s.due[x] = max(s.world.Now()+life, fault.Time)
		}
	}
}

// faultSince is the latest fault of the server at or after a time; nil if there is none.
func (s *redisServer) faultSince(since time.Duration) *history.Event {
	for i := len(s.history.Events) - 1; i >= 0 && s.history.Events[i].Time >= since; i-- {
		if e := &s.history.Events[i]; e.F == history.FaultApplied && e.Node == s.name {
			return e
		}
	}
	return nil
}

// expire records the keys and fields that are past their deadline and that the server has dropped.
func (s *redisServer) expire(now store, millis int64) {
	old := s.stores[s.name]
	for _, key := range slices.Sorted(maps.Keys(old)) {
		for _, x := range expiries(key, old[key]) {
			if millis <= x.deadline || slices.Contains(expiries(key, now[key]), x) {
				break
			}
			change := evidence.Change{Store: s.name, Key: key, Before: old[key]}
			if delete(old, key); x.deadline != change.Before.Deadline {
				change.After = valueOf(s.hashes[key].WithoutFields(x.deadline))
				date(change.After, x.deadline+1)
				old[key] = change.After
			}
			e := s.changed(evidence.Expired, s.name, []evidence.Change{change})
			if e.Time = min(e.Time, s.due[x]); e.Time == s.world.Now() {
				e.After = s.began
			}
			delete(s.due, x)
		}
	}
}

// date notes when a value was written, by the server's clock.
func date(v *evidence.Value, millis int64) {
	if v.Deadline != 0 {
		v.TTL = time.Duration(v.Deadline-millis) * time.Millisecond
	}
	if slices.ContainsFunc(v.Members, func(m evidence.Member) bool { return m.Deadline != 0 }) {
		v.Written = millis
	}
}
