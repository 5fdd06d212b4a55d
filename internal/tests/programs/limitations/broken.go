package limitations

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// anyKey counts its attempts. After an error it looks whether its SET has worked, but takes any key for its own.
func anyKey(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m).renewing()
	l.acquire = func(ctx context.Context, h *hold) (bool, error) {
		won, err := l.set(ctx, h)
		if err == nil {
			return won, nil
		}
		l.db.Incr(ctx, l.key+":errors")
		if owner := l.db.Get(ctx, l.key).Val(); owner == h.token || broken && owner != "" {
			return true, nil
		}
		return false, err
	}
	return l.mutex()
}

// unreleased believes that it still holds the lock after a release that has failed.
func unreleased(m *picklock.Machine, broken bool) picklock.Mutex {
	l, left := onRedis(m).renewing(), ""
	l.acquire = func(ctx context.Context, h *hold) (bool, error) {
		if broken && left != "" {
			h.token, left = left, ""
			return true, nil
		}
		return l.set(ctx, h)
	}
	l.release = func(ctx context.Context, h *hold) (bool, error) {
		released, err := l.script(releaseScript)(ctx, h)
		if left = ""; err != nil {
			left = h.token
		}
		return released, err
	}
	return l.mutex()
}

// deadConnection renews each hold on a connection of its own, which it does not replace after an error.
func deadConnection(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m)
	l.keep = func(ctx context.Context, h *hold) {
		conn, own := l.db.Conn(), *l
		defer func() { _ = conn.Close() }()
		own.renew = func(ctx context.Context, h *hold) (bool, error) {
			kept, err := conn.Eval(ctx, renewScript, []string{l.key}, h.token, l.lease.Milliseconds()).Bool()
			if err != nil && !broken {
				_ = conn.Close()
				conn = l.db.Conn()
			}
			return kept, err
		}
		own.watchdog(ctx, h, func() {})
	}
	return l.mutex()
}

// longBackoff sleeps through the rest of its lease after one renewal has failed.
func longBackoff(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m).renewing()
	if broken {
		l.retry = l.lease * 9 / 10
	}
	return l.mutex()
}

// noScript loads its renewal script once for each hold, and goes on sending its hash to a server that has lost it.
func noScript(m *picklock.Machine, broken bool) picklock.Mutex {
	l, script, loadedFor := onRedis(m).renewing(), redis.NewScript(renewScript), ""
	l.renew = func(ctx context.Context, h *hold) (bool, error) {
		run := script.Run
		if broken && loadedFor == h.token {
			run = script.EvalSha
		}
		kept, err := run(ctx, l.db, []string{l.key}, h.token, l.lease.Milliseconds()).Bool()
		if err == nil {
			loadedFor = h.token
		}
		return kept, err
	}
	return l.mutex()
}

// lateAlarm counts the time until its loss signal from the reply to a renewal.
func lateAlarm(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m).signalling()
	if broken {
		l.keep = func(ctx context.Context, h *hold) {
			alarm := time.AfterFunc(time.Until(h.until), h.lose)
			context.AfterFunc(ctx, func() { alarm.Stop() })
			l.watchdog(ctx, h, func() { alarm.Reset(time.Until(l.deadline())) })
		}
	}
	return l.withLost()
}

// restoring renews only before the deadline. If it is broken, it sets a key again that has gone early.
func (l *base) restoring(broken bool) *base {
	renew := l.renew
	if broken {
		renew = l.script(restoreScript)
	}
	l.renew = func(ctx context.Context, h *hold) (bool, error) {
		if time.Until(h.until) <= 0 {
			return false, nil
		}
		kept, err := renew(ctx, h)
		return kept && time.Until(h.until) > 0, err
	}
	return l
}

func restoringWatchdog(m *picklock.Machine, broken bool) picklock.Mutex {
	return onRedis(m).restoring(broken).renewing().withUntil()
}

func restoringExtend(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m).restoring(broken)
	mutex := l.withUntil()
	mutex.Extend = func(ctx context.Context) error {
		until := l.deadline()
		if kept, err := l.renew(ctx, l.held); !kept {
			return errors.Join(errLost, err)
		}
		l.held.until = until
		return nil
	}
	return mutex
}

// blindCleanup deletes the key when a renewal is refused, whoever has it by then.
func blindCleanup(m *picklock.Machine, broken bool) picklock.Mutex {
	l := onRedis(m).renewing()
	l.renew = func(ctx context.Context, h *hold) (bool, error) {
		kept, err := l.script(renewScript)(ctx, h)
		if broken && !kept && err == nil {
			l.db.Del(ctx, l.key)
		}
		return kept, err
	}
	return l.mutex()
}

// staleTime keeps its first reading of the server's clock while it waits, and so wins with a part of a lease.
func staleTime(m *picklock.Machine, broken bool) picklock.Mutex {
	return byServerTime(m, broken).mutex()
}
