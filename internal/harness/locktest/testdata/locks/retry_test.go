package locks

import (
	"context"
	"crypto/rand"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

// retrying tests a lock whose refused attempt starts a cleanup, which stops the timer of the retry unless somebody
// waits. It is correct only if the waiter is counted before the cleanup starts.
func retrying(t *testing.T, countsFirst bool) {
	in(t, "steps")
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &Lock{Client: m.Redis(), Key: m.Key(), Lease: m.Lease()}
		lock := func(ctx context.Context) error {
			for ctx.Err() == nil {
				l.token = rand.Text()
				won, err := l.Client.SetNX(ctx, l.Key, l.token, l.Lease).Result()
				if won || err != nil {
					return err
				}
				var waiters int32
				var cleanup sync.WaitGroup
				retry := time.NewTimer(50 * time.Millisecond)
				if countsFirst {
					waiters++
				}
				cleanup.Go(func() {
					if atomic.LoadInt32(&waiters) == 0 {
						retry.Stop()
					}
				})
				atomic.AddInt32(&waiters, 1)
				cleanup.Wait()
				select {
				case <-retry.C:
				case <-ctx.Done():
				}
			}
			return ctx.Err()
		}
		return picklock.Mutex{Lock: lock, Unlock: l.Unlock}, nil
	}})
}

func TestWaiterCountedLate(t *testing.T)  { retrying(t, false) }
func TestWaiterCountedFirst(t *testing.T) { retrying(t, true) }

func TestReleaseLeavesWatchdog(t *testing.T) { in(t, "steps"); watchdog(t, false, newMutex) }
func TestReleaseAwaitsWatchdog(t *testing.T) { in(t, "steps"); watchdog(t, true, newMutex) }
