package redislock

import "context"

// IsLocked reports whether any owner has the lock with a lease that has not expired. The answer can be out of date
// when it arrives, so use TryLock to find out whether you can acquire.
func (l *Repaired) IsLocked(ctx context.Context) (bool, error) {
	locked, _, err := l.inspect(ctx, "")
	return locked, err
}

// Held reports whether this handle holds the lock: its deadline has not passed, and the server still has its hold.
// If the server has lost the hold, Held also closes the channel of Lost.
func (l *Repaired) Held(ctx context.Context) (bool, error) {
	if !l.occupy() {
		return false, l.explain("query", errSharedHandle)
	}
	defer func() { <-l.busy }()
	if l.hold == nil || !l.hold.Valid() {
		return false, nil
	}
	locked, mine, err := l.inspect(ctx, l.hold.id)
	if err != nil {
		return false, err
	}
	if !locked || !mine {
		l.hold.Lose()
	}
	return l.hold.Valid(), nil // the reply can have come after the deadline
}

// inspect reports whether the key's lease is running, and whether the key belongs to the hold with this ID.
func (l *Repaired) inspect(ctx context.Context, id string) (locked, mine bool, err error) {
	reply, err := l.update(ctx, l.scripts.inspect, 4, id, 0)
	if err != nil {
		return false, false, l.explain("query", err)
	}
	return reply[0] == 1, reply[1] == 1, nil
}
