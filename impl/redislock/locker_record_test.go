package redislock

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

const jobKey = defaultPrefix + "{job}"

// recordedHolds does not count the record's header.
func (e *eventfulLink) recordedHolds() int {
	members, _ := e.ZMembers(recordKey)
	return len(members) - 1
}

func TestEvictionsOfOtherKeysCostNothing(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.evict()
		if err := e.tryOnce("job"); !errors.Is(err, ErrGracePeriod) {
			t.Errorf("the first run on a server that has evicted: %v", err)
		}
		time.Sleep(defaultLease)
		for range 3 {
			e.evict()
			e.history.Add(1) // as after a backup
			locks, own := e.process()
			wantWait(t, locks, "job", 0)
			if own.scripts.Load() != 2 {
				t.Errorf("a grant of a new process took %d requests", own.scripts.Load())
			}
			e.evict()
			if took := handOver(t, locks, 3); took != 0 || e.recordedHolds() != 0 {
				t.Errorf("the handoffs took %v, and left %d holds", took, e.recordedHolds())
			}
		}
	})
}

// waysToHold each set the TTL of the lock key in another place. They return how long that key has left.
var waysToHold = map[string]func(*eventfulLink, *Locker, *link) (impl.Hold, time.Duration){
	"grant": func(e *eventfulLink, locks *Locker, _ *link) (impl.Hold, time.Duration) {
		return mustAcquire(e.t, locks, "job"), defaultLease
	},
	"grant beside a tombstone": func(e *eventfulLink, locks *Locker, _ *link) (impl.Hold, time.Duration) {
		_, err := e.ZAdd(jobKey+":ended", 1, "failed")
		succeed(e.t, err)
		return mustAcquire(e.t, locks, "job"), defaultLease
	},
	"resent grant": func(e *eventfulLink, locks *Locker, own *link) (impl.Hold, time.Duration) {
		wantWait(e.t, locks, "job", 0) // loads the script
		own.dropReply.Store(true)
		return mustAcquire(e.t, locks, "job"), defaultLease
	},
	"renewal": func(e *eventfulLink, locks *Locker, _ *link) (impl.Hold, time.Duration) {
		hold := mustAcquire(e.t, locks, "job")
		time.Sleep(2*defaultLease + time.Second)
		return hold, defaultLease - time.Second
	},
	"handoff": func(e *eventfulLink, locks *Locker, _ *link) (impl.Hold, time.Duration) {
		return e.handOverTo(locks), 3*time.Second - time.Second/2
	},
}

// handOverTo returns a hold that another Locker has handed over.
func (e *eventfulLink) handOverTo(locks *Locker) impl.Hold {
	first, _ := e.process()
	hold := mustAcquire(e.t, first, "job")
	var release sync.WaitGroup
	defer release.Wait()
	release.Go(func() {
		time.Sleep(time.Second / 2)
		succeed(e.t, hold.Release(e.t.Context()))
	})
	return mustAcquire(e.t, locks, "job")
}

// The rival has a shorter lease, which must not end the wait.
func TestHolderWhoseKeyIsEvictedHasNoRival(t *testing.T) {
	for name, hold := range waysToHold {
		t.Run(name, func(t *testing.T) {
			withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
				log := captureDefaultLog(t)
				holder, own := e.process()
				rival, _ := e.process(WithLease(time.Second))
				first, left := hold(e, holder, own)
				own.begin(droppedPackets)
				e.evict(jobKey)
				wantWait(t, rival, "other", 0)
				began := time.Now()
				succeed(t, mustAcquire(t, rival, "job").Release(t.Context()))
				if waited := time.Since(began); first.Context().Err() == nil || (waited-left).Abs() > 2*time.Millisecond {
					t.Errorf("the rival entered after %v, want %v; the first hold: %v", waited, left, first.Context().Err())
				}
				succeed(t, rival.Close())
				wantLog(t, log, "lost its key")
			})
		})
	}
}

func TestReleaseOfALostKeyHandsNothingOver(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		late, _ := e.process()
		holder, own := e.process()
		waiter, _ := e.process()
		lost := mustAcquire(t, late, "job")
		e.evict(jobKey)
		time.Sleep(defaultLease)
		hold := mustAcquire(t, holder, "job")
		own.begin(droppedPackets)
		time.AfterFunc(time.Second/2, func() {
			e.evict(jobKey)
			_ = lost.Release(t.Context())
		})
		wantWait(t, waiter, "job", defaultLease)
		if hold.Context().Err() == nil {
			t.Error("two holders")
		}
	})
}

func TestEachCallerWaitsItsOwnLeaseAfterTheRecordIsLost(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		holder, own := e.process()
		rival, _ := e.process()
		hasty, _ := e.process(WithLease(3 * time.Second))
		hold := mustAcquire(t, holder, "job")
		own.begin(droppedPackets)
		e.evict(jobKey, recordKey)
		wantWait(t, hasty, "other", 3*time.Second)
		wantWait(t, rival, "job", defaultLease-3*time.Second)
		if hold.Context().Err() == nil {
			t.Error("two holders")
		}
	})
}

// A renewal makes the key of the record again, but not the holds of others.
func TestRenewalDoesNotRestoreALostRecord(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		hold := mustAcquire(t, locks, "leader")
		e.evict(recordKey)
		time.Sleep(defaultLease / 2)
		wantWait(t, locks, "job", defaultLease)
		succeed(t, hold.Release(t.Context()))
	})
}

func TestHandoffToALockerWithoutTheRecordLeavesNoHold(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		other, _ := e.process(WithoutRecoveryWait())
		succeed(t, e.handOverTo(other).Release(t.Context()), e.tryOnce("job"))
	})
}

func TestCleanupOfAFirstCallLeavesNoHold(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		succeed(t, e.tryOnce("job")) // loads the scripts
		own := e.beside()
		locks := newLocker(t, own.client(-1), withRecoveryWait)
		own.dropReply.Store(true)
		if _, err := locks.TryAcquire(t.Context(), "job"); err == nil {
			t.Fatal("a grant without a reply")
		}
		succeed(t, locks.Close(), e.tryOnce("job"))
	})
}

func TestRecordDropsTheHoldsOfCrashedProcesses(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		crashing, own := e.process()
		for i := range 5 {
			mustAcquire(t, crashing, fmt.Sprint("order:", i))
		}
		own.begin(droppedPackets)
		time.Sleep(defaultLease)
		for left := 5; left > 0; left-- {
			if e.recordedHolds() != left {
				t.Errorf("%d holds, want %d", e.recordedHolds(), left)
			}
			succeed(t, e.tryOnce("job"))
			time.Sleep(time.Millisecond)
		}
	})
}

// The hash is what 139fed66 leaves on a promoted server that has evicted one key.
func TestWaitOfAnEarlierReleaseIsNotRepeated(t *testing.T) {
	for evictions, want := range map[int64]time.Duration{1: 0, 2: defaultLease, 11: defaultLease} {
		withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
			e.promote()
			e.evictions.Store(evictions)
			seen := time.Now().Add(-time.Hour).UnixMilli()
			e.HSet(recoveryKey, "servers", "1", fmt.Sprintf("%040d %012d", 0, 1), fmt.Sprint("1 ", seen, " 0"))
			locks, _ := e.process()
			wantWait(t, locks, "job", want)
		})
	}
}

func TestForeignKeyInPlaceOfTheRecordIsLeftAlone(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		succeed(t, e.Set(recordKey, "foreign"))
		locks, _ := e.process()
		wantWait(t, locks, "job", 0)
		e.evict()
		wantWait(t, locks, "job", defaultLease)
		e.CheckGet(t, recordKey, "foreign")
	})
}
