package trial

import (
	"context"
	"sync"
	"time"

	"github.com/picklock-dev/picklock"
)

func doubledPrefix(broken bool) picklock.Lock {
	const prefix = "lock:"
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		// A process renews a key for one hold at a time.
		renewers := picklock.PerProcess(m, "renewers", func() *sync.Map { return new(sync.Map) })
		l := leasedOn(connect(m), prefix+m.Key(), m.Lease())
		release := func(name string) step {
			return func(ctx context.Context, token string) (bool, error) {
				renewers.CompareAndDelete(prefix+name, token)
				return l.scriptOn([]string{prefix + name}, dropScript)(ctx, token)
			}
		}
		take, prolong := l.take, l.prolong
		l.drop = release(m.Key())
		l.take = func(ctx context.Context, token string) (bool, error) {
			if ok, err := take(ctx, token); !ok {
				return false, err
			}
			if _, busy := renewers.LoadOrStore(l.key, token); !busy {
				return true, nil
			}
			name := m.Key()
			if broken {
				name = l.key
			}
			l.undo(ctx, release(name), token)
			return false, nil
		}
		l.prolong = func(ctx context.Context, token string) (bool, error) {
			ok, err := prolong(ctx, token)
			if !ok && err == nil {
				renewers.CompareAndDelete(l.key, token)
			}
			return ok, err
		}
		return l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
	})
}

func leaderAfterLoss(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		mutex := l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
		if broken {
			// Renewal ends with the hold, and the leader is not told.
			mutex.Lost = func() <-chan struct{} { return make(chan struct{}) }
		}
		return mutex
	})
}

func fixedDeadline(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		return l.renewing(func(h *hold, token string) {
			acquired := time.Now()
			l.renew(h, token, func(renewed time.Time) time.Time {
				if broken {
					return l.validFrom(acquired)
				}
				return l.validFrom(renewed)
			})
		})
	})
}
