package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// The bugs in this file need a disturbance at one particular step, or a known lock key.

// checkFirst looks at the lock before it takes it.
func (b *billing) checkFirst(ctx context.Context) error {
	if taken, err := b.db.Exists(ctx, b.key).Result(); err != nil || taken > 0 {
		return err
	}
	owner, set := rand.Text(), redis.SetArgs{Mode: "NX", TTL: jobLease}
	if b.bug == "sets without NX" {
		set.Mode = ""
	} else if b.bug == "sets a constant without NX" {
		owner, set.Mode = "locked", ""
	}
	if b.db.SetArgs(ctx, b.key, owner, set).Err() != nil {
		return nil
	}
	defer b.release(ctx, owner)
	return b.m.Work(ctx)
}

// reporting says who has refused it. After an error it removes what it may have written.
func (b *billing) reporting(ctx context.Context) error {
	owner := rand.Text()
	switch mine, err := b.take(ctx, owner); {
	case mine:
		defer b.release(ctx, owner)
		return b.m.Work(ctx)
	case err != nil && b.bug == "cleans up in two steps":
		if b.db.Get(ctx, b.key).Val() == owner {
			b.db.Del(ctx, b.key)
		}
	case err != nil:
		b.release(ctx, owner)
	case b.bug == "refreshes when refused":
		b.db.PExpire(ctx, b.key, jobLease)
	case errors.Is(b.db.Get(ctx, b.key).Err(), redis.Nil) && b.bug == "expects a holder":
		panic("the lock has no holder")
	}
	return nil
}

// recording is batch with a key for its progress, and another for its machine.
func (b *billing) recording(ctx context.Context) error {
	b.db.Set(ctx, "seen:"+b.m.Name(), 1, jobLease)
	b.db.Set(ctx, "progress", 0, time.Hour)
	if b.bug == "gives up waiting" {
		return b.wait(ctx)
	}
	return b.batch(ctx)
}

// dated may name its lock after the day.
func (b *billing) dated(ctx context.Context) error {
	if b.bug == "key of the day" {
		b.key = jobKey + time.Now().UTC().Format(time.DateOnly)
	}
	return b.skip(ctx)
}

// nightly has a lock and a marker for each day.
func (b *billing) nightly(ctx context.Context) error {
	day, owner, ttl := time.Now().UTC().Format(time.DateOnly), rand.Text(), jobLease
	due := func() bool { return errors.Is(b.db.Get(ctx, "done:"+day).Err(), redis.Nil) }
	if b.key = jobKey + day; b.bug == "has no TTL" {
		b.key, ttl = jobKey, 0
	}
	if !due() || !b.db.SetNX(ctx, b.key, owner, ttl).Val() {
		return nil
	}
	defer b.release(ctx, owner)
	granted := time.Now()
	if b.bug != "does not look again" && !due() {
		return nil
	}
	if time.Since(granted) > jobLease/10 { // the work would outlast the lease
		return context.DeadlineExceeded
	}
	if err := b.m.Work(ctx); err != nil || b.bug == "does not mark" {
		return err
	}
	if b.bug != "marks briefly" {
		ttl = 48 * time.Hour
	}
	return b.db.Set(ctx, "done:"+day, 1, ttl).Err()
}

// watched renews in the background, and stops its work when that is refused.
func (b *billing) watched(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); err != nil || !mine {
		return err
	}
	defer b.release(ctx, owner)
	held, end := context.WithCancel(ctx)
	defer end()
	go func() {
		for time.Sleep(jobLease * 3 / 11); held.Err() == nil; time.Sleep(jobLease * 3 / 11) {
			if held.Err() != nil && b.bug == "asserts its hold" {
				panic("a renewal without a hold")
			}
			if mine, err := b.extend(held, owner); !mine && err == nil && b.bug != "works on" {
				end()
			}
		}
	}()
	return b.m.Work(held)
}

// elect takes the key in one request and keeps it with another. It resigns when it is stopped.
func (r *reaper) elect(ctx context.Context) error {
	ttl, until := jobLease, time.Time{}
	if r.bug == "expires later" {
		ttl = 0
	}
	for tick := 0; impl.Sleep(ctx, r.m.Clock(), reaperTick/2) == nil; tick++ {
		if sent := time.Now(); tick%4 == 0 {
			r.db.SetNX(ctx, reaperKey, r.owner, ttl)
			mine, _ := r.db.Eval(ctx, expireIfMine, []string{reaperKey}, r.owner, jobLease.Milliseconds()).Bool()
			if until = sent; mine {
				until = sent.Add(jobLease / 2)
			}
		}
		if time.Now().Before(until) {
			_ = r.m.Duty(ctx)
		}
	}
	if ctx = context.WithoutCancel(ctx); r.bug == "resigns for another" {
		return r.db.Del(ctx, reaperKey).Err()
	}
	return r.db.Eval(ctx, deleteIfMine, []string{reaperKey}, r.owner).Err()
}

// startingJob may clear the lock when its process starts.
var startingJob = &design{name: "job-starting", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 2}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b := &billing{m: m, key: jobKey, db: m.Redis()}
		if bug == "clears the lock" {
			b.db.Del(context.Background(), b.key)
		}
		return b.skip, nil
	}
	return job.Entry(name)
}}

// weeklyJob has the longest lease that a job can declare.
var weeklyJob = &design{name: "job-weekly", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: 7 * 24 * time.Hour, Longest: time.Hour}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b := &billing{m: m, key: jobKey, bug: bug, db: m.Redis()}
		return func(ctx context.Context) error {
			owner := rand.Text()
			if !b.db.SetNX(ctx, b.key, owner, job.Lease).Val() {
				return nil
			}
			defer b.release(ctx, owner)
			return m.Work(ctx)
		}, nil
	}
	return job.Entry(name)
}}

// gated counts its calls under a second lock, for which it waits in a blocking command.
func (b *billing) gated(ctx context.Context) error {
	owner, ttl := rand.Text(), jobLease
	if b.bug == "gate has no TTL" {
		ttl = 0
	}
	b.db.SetNX(ctx, "calls", 0, 0)
	for {
		if mine, err := b.db.SetNX(ctx, "gate", owner, ttl).Result(); err != nil {
			return err
		} else if mine {
			break
		}
		b.db.BLPop(ctx, jobLease, "gate:open")
	}
	b.db.Incr(ctx, "calls")
	b.db.Eval(context.WithoutCancel(ctx), deleteIfMine, []string{"gate"}, owner)
	return b.skip(ctx)
}
