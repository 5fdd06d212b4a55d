package corpus

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The bugs of billing.inPieces and billing.claimInValue.
const (
	storesEncoded    = "stores an encoded token"
	comparesEncoded  = "compares an encoded token"
	dropsAfterError  = "releases after a failed renewal"
	renewsForZero    = "renews for no time"
	sendsNoToken     = "releases without its token"
	skipsRenewals    = "skips its renewals"
	advancesInTwo    = "reads and writes the period"
	advanceIfEarlier = `if tonumber(redis.call('get', KEYS[1]) or 0) >= tonumber(ARGV[1]) then return 0 end
redis.call('set', KEYS[1], ARGV[1]) return 1`
)

// inPieces renews its lock between three pieces of work.
func (b *billing) inPieces(ctx context.Context) error {
	owner := rand.Text()
	stored := owner
	if b.bug == storesEncoded {
		stored = strconv.Quote(owner)
	} else if b.bug == sendsNoToken {
		owner = ""
	}
	if mine, err := b.take(ctx, stored); !mine {
		return err
	}
	defer func() {
		if b.bug != comparesEncoded || b.db.Get(ctx, b.key).Val() == strconv.Quote(owner) {
			b.release(ctx, owner)
		}
	}()
	for piece := range 3 {
		if piece > 0 && b.bug == renewsForZero {
			b.db.Eval(ctx, expireIfMine, []string{b.key}, owner, 0)
		} else if piece > 0 && b.bug != skipsRenewals {
			if mine, err := b.extend(ctx, stored); !mine && b.bug == dropsAfterError {
				b.release(ctx, owner)
			} else if !mine {
				return err
			}
		}
		if err := b.m.Work(ctx); err != nil {
			return err
		}
	}
	return nil
}

// claimInValue keeps the latest period that has been claimed in one key.
func (b *billing) claimInValue(ctx context.Context) error {
	period, won := time.Now().Truncate(jobLease).UnixMilli(), false
	if b.bug == advancesInTwo {
		last, _ := b.db.Get(ctx, b.key).Int64()
		won = last < period && b.db.Set(ctx, b.key, period, 0).Err() == nil
	} else {
		won = b.db.Eval(ctx, advanceIfEarlier, []string{b.key}, period).Val() == int64(1)
	}
	if !won {
		return nil
	}
	return b.m.Work(ctx)
}

// eachInput locks its inputs from one line, so that only their keys tell the requests apart.
func (b *billing) eachInput(ctx context.Context) error {
	owner, inputs, began := rand.Text(), picklock.CallOf(ctx).Inputs, time.Now()
	if b.bug == "" {
		inputs = slices.Sorted(slices.Values(inputs))
	}
	for _, input := range inputs {
		one := billing{db: b.db, key: b.key + ":" + input}
		defer one.release(ctx, owner)
		for {
			mine, err := one.take(ctx, owner)
			if err != nil || time.Since(began) > jobLease*7/10 {
				return err
			} else if mine {
				break
			}
			time.Sleep(jobLease / 10)
		}
	}
	return b.m.Work(ctx)
}

// newUntended has a renewer that only the release ends, as in a program that expects to die with its goroutines.
func newUntended(m *picklock.Machine, _ forms.Lacks) picklock.Mutex {
	db, key, release := m.Redis(), []string{m.Key()}, func() error { return nil }
	lock := func(ctx context.Context) error {
		owner := rand.Text()
		for !db.SetNX(ctx, m.Key(), owner, m.Lease()).Val() {
			if !sleepUnlessDone(ctx, m.Lease()/20) {
				return ctx.Err()
			}
		}
		held, end := context.WithCancel(context.Background())
		go func() {
			for tick := time.Tick(m.Lease() / 4); held.Err() == nil; {
				select {
				case <-held.Done():
				case <-tick:
					db.Eval(held, expireIfMine, key, owner, m.Lease().Milliseconds())
				}
			}
		}()
		release = func() error {
			end()
			return db.Eval(context.Background(), deleteIfMine, key, owner).Err()
		}
		return nil
	}
	return picklock.Mutex{Lock: lock, Unlock: func(context.Context) error { return release() }}
}
