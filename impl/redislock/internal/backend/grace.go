package backend

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// endedTick is a tick of the ledger in which no further renewal can happen; see ledger.go.
type endedTick struct {
	epoch  string
	number int64
}

// grace is the state of a Backend that has a grace period.
type grace struct {
	ledger        string // its key; "" without a grace period
	enter, settle *goredis.Script
	settling      sync.Map // for each endedTick whose grace period is running, the time at which that ends
}

// useLedger replaces the scripts and the confirmation of a grant by those that keep the ledger.
func (b *Backend) useLedger() {
	b.ledger, b.confirm = b.Prefix+"ledger", (*claim).enterLedger
	b.enter = goredis.NewScript("the entry script", enterScript)
	b.settle = goredis.NewScript("the settling script", settleScript)
	b.scripts.acquire = goredis.NewScript(b.scripts.acquire.Name, ledgerAcquireScript)
	b.scripts.release = goredis.NewScript(b.scripts.release.Name, ledgerReleaseScript)
	b.scripts.renew = goredis.NewScript(b.scripts.renew.Name, ledgerRenewScript)
}

// enterLedger renews a new key and records the hold, or returns ErrGracePeriod.
//
// A grace period begins only after the replicas have acknowledged the reply that asks for it. If they and this server
// are a majority, no former primary can have a renewal acknowledged from then on.
func (c *claim) enterLedger(ctx context.Context, token int64, replicas int) error {
	reply, err := c.runNow(ctx, c.enter, token, replicas)
	if err == nil {
		err = c.readEntry(reply)
	}
	if err != nil {
		c.unusedValue = c.value(token)
	}
	return err
}

// readEntry interprets the reply to the entry script, and begins the grace period that it asks for.
func (c *claim) readEntry(reply any) error {
	var status int64
	var tick endedTick
	fields, _ := reply.([]any)
	if len(fields) > 0 {
		status, _ = fields[0].(int64)
	}
	if len(fields) == 3 {
		tick.epoch, _ = fields[1].(string)
		tick.number, _ = fields[2].(int64)
	}
	var end time.Time
	var begun bool
	if tick.epoch != "" {
		end, begun = c.settleLater(tick)
	}
	switch {
	case status == entered:
		return nil
	case status == formerHolder:
		if begun {
			c.runtime.WarnByDefault("lock waits for a former holder to stop", "lock", c.name, "grace", c.Grace)
		}
		return refusalFor(c.runtime.Clock.Until(end))
	case status == infoForbidden:
		return goredis.ErrNoInfo
	case renewalError(reply, nil) == errKeyGone:
		return errKeyGone
	}
	return fmt.Errorf("unexpected reply to %s: %v", c.enter.Name, reply)
}

// settleLater settles a tick after a grace period, unless that was planned before. The period outlives the call that
// begins it, or callers with short timeouts would never get the lock.
func (b *Backend) settleLater(tick endedTick) (end time.Time, begun bool) {
	r := b.runtime
	end = r.Clock.Now().Add(b.Grace)
	earlier, planned := b.settling.LoadOrStore(tick, end)
	if planned {
		return earlier.(time.Time), false
	}
	r.Go(func() {
		defer b.settling.Delete(tick)
		if impl.Sleep(r.Context, r.Clock, b.Grace) == nil && b.settleWithRetries(tick) {
			b.wakeups.wakeAll()
		}
	})
	return end, true
}

// settleWithRetries gives up after a further grace period. The next winner then begins a new one.
func (b *Backend) settleWithRetries(tick endedTick) (settled bool) {
	r := b.runtime
	began := r.Clock.Now()
	for failures := 1; ; failures++ {
		err := b.settleNow(tick)
		if err == nil || r.Context.Err() != nil {
			return err == nil
		}
		if goredis.Permanent(err) || r.Clock.Since(began) > b.Grace {
			r.Warn("recording the end of a grace period failed", "error", err)
			return false
		}
		if impl.Sleep(r.Context, r.Clock, locker.Backoff(failures)) != nil {
			return false
		}
	}
}

// settleNow runs the settling script on each page of the ledger.
func (b *Backend) settleNow(tick endedTick) error {
	for cursor := "0"; ; {
		page := cursor
		reply, err := call(b.runtime.Context, b, func(ctx context.Context) (any, error) {
			return b.settle.Run(ctx, b.redis, []string{b.ledger}, tick.epoch, strconv.FormatInt(tick.number, 10), page)
		}, nil)
		cursor, _ = reply.(string)
		if cursor == "" || cursor == "0" {
			return err
		}
	}
}
