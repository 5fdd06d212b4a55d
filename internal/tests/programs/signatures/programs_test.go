package signatures

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

const (
	jobLease  = 10 * time.Second
	freeIfOwn = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"
)

// changes are the bugs and the harmless edits of a program. Without any, it is correct.
type changes []string

func (c changes) has(change string) bool { return slices.Contains(c, change) }

// program is one machine of a shop or a report.
type program struct {
	changes

	m  *picklock.Machine
	db redis.UniversalClient
}

// locked runs a section under a lock, or skips it. The bugs that it has are named after its user.
func (p *program) locked(ctx context.Context, user, key string, section func() error) error {
	owner, ttl := rand.Text(), jobLease
	release := func() {
		if ctx := context.WithoutCancel(ctx); p.has(user + " deletes any lock") {
			p.db.Del(ctx, key)
		} else {
			p.db.Eval(ctx, freeIfOwn, []string{key}, owner)
		}
	}
	if p.has(user + " sets its TTL later") {
		ttl = 0
	}
	var mine bool
	var err error
	if p.has("moved code") {
		mine, err = takeElsewhere(ctx, p.db, key, owner, ttl)
	} else {
		mine, err = p.db.SetNX(ctx, key, owner, ttl).Result()
	}
	if err != nil && p.has(user+" works if SET fails") {
		return section()
	} else if !mine {
		if err == nil && p.has(user+" releases when refused") {
			p.db.Del(ctx, key)
		}
		return err
	}
	defer release()
	if ttl == 0 {
		if err := p.db.PExpire(ctx, key, jobLease).Err(); err != nil {
			return err
		}
	}
	return section()
}

func takeElsewhere(ctx context.Context, db redis.UniversalClient, key, owner string, ttl time.Duration) (bool, error) {
	return db.SetNX(ctx, key, owner, ttl).Result()
}

// shopWith is a handler that pays and refunds an order, each once.
func shopWith(c changes) picklock.Job {
	order, entries := "order-1", []string{"pay", "refund"}
	if c.has("another input") {
		order = "alice"
	}
	if c.has("a further entry point") {
		entries = append(entries, "ship")
	}
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 10, Concurrent: c.has("concurrent calls")}
	for _, entry := range entries {
		job.Calls = append(job.Calls, picklock.Call{Entry: entry, Inputs: []string{order}})
	}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		return (&program{c, m, m.Redis()}).handle, nil
	}
	job.Invariant = func(ctx context.Context, m *picklock.Machine) error {
		for _, effect := range append(entries, "coupon") {
			if n := len(m.Store().Get(ctx, "count:"+effect)); n > 1 {
				return fmt.Errorf("%s took effect %d times for %s", effect, n, order)
			}
		}
		return nil
	}
	return job
}

func (p *program) handle(ctx context.Context) error {
	entry, order := picklock.CallOf(ctx).Entry, picklock.CallOf(ctx).Inputs[0]
	status, coupon := entry+"-status:"+order, "coupon:"+order
	if p.has("further reads") {
		p.m.Store().Get(ctx, "settings")
		p.db.Get(ctx, "maintenance")
	}
	early := p.has(entry + " checks before the lock")
	if p.has(entry + " checks before the lock if its cache fails") {
		early = early || p.db.Exists(ctx, "cache").Err() != nil
	}
	couponEarly := entry == "pay" && p.has("pay reads the coupon before the lock")
	couponFree := couponEarly && p.unset(ctx, coupon)
	if early && !p.unset(ctx, status) {
		return nil
	}
	late, worked := p.has(entry+" records after the lock"), false
	err := p.locked(ctx, entry, "lock:"+order, func() error {
		if couponFree || !couponEarly && entry == "pay" && p.unset(ctx, coupon) {
			p.record(ctx, "coupon", coupon)
		}
		if !early && !p.unset(ctx, status) {
			return nil
		}
		if err := p.m.Work(ctx); err != nil {
			return err
		}
		if worked = true; !late {
			p.record(ctx, entry, status)
		}
		return nil
	})
	if worked && late {
		p.record(ctx, entry, status)
	}
	return err
}

// unset is false if Redis does not say.
func (p *program) unset(ctx context.Context, key string) bool {
	if p.has("data on Redis") {
		n, err := p.db.Exists(ctx, key).Result()
		return err == nil && n == 0
	}
	return p.m.Store().Get(ctx, key) == ""
}

// record marks a key as done, and then has an effect.
func (p *program) record(ctx context.Context, effect, key string) {
	if !p.has("data on Redis") {
		p.m.Store().Put(ctx, key, "done")
	} else if p.db.Set(ctx, key, "done", 0).Err() != nil {
		return
	}
	p.m.Store().Update(ctx, "count:"+effect, func(old string) string { return old + "x" })
}

// reportWith is a job that writes a report under one lock, and mails it under a second one.
func reportWith(c changes) picklock.Job {
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 10}
	if c.has("shorter work") {
		job.Longest /= 4
	}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		return (&program{c, m, m.Redis()}).report, nil
	}
	return job
}

func (p *program) report(ctx context.Context) error {
	if p.has("report works if GET fails") && p.db.Exists(ctx, "settings").Err() != nil {
		return p.m.Work(ctx)
	}
	tenant := 7
	if p.has("another tenant") {
		tenant = 1234
	}
	return p.locked(ctx, "report", "report:"+strconv.Itoa(tenant), func() error {
		if p.has("further reads") {
			p.db.Get(ctx, "template")
			p.db.Get(ctx, "recipients")
		}
		if p.has("a second lock") {
			return p.locked(ctx, "mail", "mail", func() error { return p.m.Work(ctx) })
		}
		return p.m.Work(ctx)
	})
}
