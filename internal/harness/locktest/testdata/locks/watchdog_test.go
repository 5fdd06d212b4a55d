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

// watchdog tests a renewing lock that starts a goroutine unless one is running. It is correct only if Unlock waits for
// that goroutine: otherwise the next hold can find the old one still running, and is never renewed.
func watchdog(t *testing.T, waits bool, locker func() sync.Locker) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Renews: true, Known: noDeadline, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &Lock{Client: m.Redis(), Key: m.Key(), Lease: m.Lease(), NewToken: rand.Text}
		var running atomic.Bool
		var group sync.WaitGroup
		mu, stop := locker(), func() {}
		renew := guard(mu, func(ctx context.Context) error {
			const script = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], ARGV[2]) or 0`
			return l.Client.Eval(ctx, script, []string{l.Key}, l.token, l.Lease.Milliseconds()).Err()
		})
		lock := func(ctx context.Context) error {
			if err := guard(mu, l.Lock)(ctx); err != nil || !running.CompareAndSwap(false, true) {
				return err
			}
			ctx, stop = context.WithCancel(context.Background())
			m.Cleanup(stop)
			group.Go(func() {
				for ctx.Err() == nil {
					select {
					case <-ctx.Done():
					case <-time.After(l.Lease / 4):
						renew(ctx)
					}
				}
				running.Store(false)
			})
			return nil
		}
		unlock := func(ctx context.Context) error {
			stop()
			if waits {
				defer group.Wait()
			}
			return guard(mu, l.Unlock)(ctx)
		}
		return picklock.Mutex{Lock: lock, Unlock: unlock}, nil
	}})
}

var noDeadline = []picklock.Defect{{
	Name: "overlap/outlived/no-deadline", Signatures: "unattributed", Needs: "a fault",
	Reason: "a deadline would make the hold without a watchdog harmless",
}}

type slot chan bool

func (s slot) Lock()   { s <- true }
func (s slot) Unlock() { <-s }

func newMutex() sync.Locker { return new(sync.Mutex) }

func TestWatchdogMutex(t *testing.T) { watchdog(t, true, newMutex) }
func TestWatchdogChan(t *testing.T)  { watchdog(t, true, func() sync.Locker { return make(slot, 1) }) }
func TestWatchdogWaits(t *testing.T) { in(t, "preempted"); watchdog(t, true, newMutex) }
func TestWatchdogRaces(t *testing.T) { in(t, "preempted"); watchdog(t, false, newMutex) }
