package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

const (
	deleteIfMine = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0`
	expireIfMine = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end
return 0`
)

// billing is a job with one switch for each bug.
type billing struct {
	m    *picklock.Machine
	db   *redis.Client
	bug  string
	key  string
	led  bool // an earlier call had the lock
	busy bool
}

// jobDesign declares one method of billing as a job. Its work takes 700 ms at most, unless declare says otherwise.
func jobDesign(name string, run func(*billing, context.Context) error, declare func(*picklock.Job)) *design {
	return &design{name: name, quiet: true, function: func(bug, name string) (impl.Entry, error) {
		job := picklock.Job{Lease: jobLease, Longest: jobLease * 7 / 10}
		if declare != nil {
			declare(&job)
		}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			b := &billing{m: m, bug: bug, key: jobKey, db: variant.client(m, func(o *redis.Options) {
				if o.ReadTimeout = jobLease / 5; bug == "no timeout" {
					o.ReadTimeout = -1
				}
			})}
			if bug == "key of the machine" {
				b.key += ":" + m.Name()
			}
			return func(ctx context.Context) error { return run(b, ctx) }, nil
		}
		return job.Entry(name)
	}}
}

func (b *billing) take(ctx context.Context, owner string) (bool, error) {
	if b.bug != "expires later" {
		return b.db.SetNX(ctx, b.key, owner, jobLease).Result()
	}
	mine, err := b.db.SetNX(ctx, b.key, owner, 0).Result()
	if mine {
		err = b.db.PExpire(ctx, b.key, jobLease).Err()
	}
	return mine, err
}

func (b *billing) release(ctx context.Context, owner string) {
	if b.bug != "releases with its context" {
		ctx = context.WithoutCancel(ctx)
	}
	if b.bug == "deletes any key" || b.bug == "deletes after a refusal" {
		b.db.Del(ctx, b.key)
	} else {
		b.db.Eval(ctx, deleteIfMine, []string{b.key}, owner)
	}
}

func (b *billing) extend(ctx context.Context, owner string) (bool, error) {
	if b.bug == "renews any key" {
		err := b.db.Set(ctx, b.key, owner, jobLease).Err()
		return err == nil, err
	}
	return b.db.Eval(ctx, expireIfMine, []string{b.key}, owner, jobLease.Milliseconds()).Bool()
}

// skip works unless the lock is taken.
func (b *billing) skip(ctx context.Context) error {
	if b.bug == "remembers the lock" && b.led {
		return b.m.Work(ctx)
	}
	owner := rand.Text()
	mine, err := b.take(ctx, owner)
	if !mine && b.bug == "deletes after a refusal" {
		b.release(ctx, owner)
	}
	if err != nil && b.bug == "error means go" {
		mine, err = true, nil
	}
	if err != nil || !mine || b.bug == "returns early" && b.led {
		return err
	}
	b.led = true
	if b.bug == "does not wait for its work" {
		go func() { _ = b.m.Work(ctx) }()
	} else if err = b.m.Work(ctx); b.bug == "never releases" || err != nil && b.bug == "returns at an error" {
		return err
	}
	b.release(ctx, owner)
	return err
}

// guarded keeps calls of one process apart.
func (b *billing) guarded(ctx context.Context) error {
	if b.busy {
		return nil
	}
	b.busy = true
	err := b.skip(ctx)
	b.busy = err != nil && b.bug == "stays busy"
	return err
}

// wait asks for half a lease.
func (b *billing) wait(ctx context.Context) error {
	owner := rand.Text()
	defer b.release(ctx, owner)
	for range 5 {
		if mine, _ := b.take(ctx, owner); mine {
			return b.m.Work(ctx)
		}
		time.Sleep(jobLease / 10)
	}
	if b.bug == "gives up waiting" {
		return b.m.Work(ctx)
	}
	return errors.New("the lock is taken")
}

// open works without the lock when it cannot ask.
func (b *billing) open(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); err == nil && !mine && b.bug != "refusal means go" {
		return nil
	}
	defer b.release(ctx, owner)
	return b.m.Work(ctx)
}

// openWriting is open with a write of its data before the work.
func (b *billing) openWriting(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); err == nil && !mine {
		return nil
	}
	defer b.release(ctx, owner)
	b.db.Set(ctx, "status", "running", 0)
	return b.m.Work(ctx)
}

// marking notes that it has worked, and does not work again.
func (b *billing) marking(ctx context.Context) error {
	if done, err := b.db.Exists(ctx, "done").Result(); err != nil || done > 0 {
		return err
	}
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); err != nil || !mine {
		return err
	}
	defer b.release(ctx, owner)
	granted := time.Now()
	if done, err := b.db.Exists(ctx, "done").Result(); err != nil || done > 0 {
		return err
	}
	if time.Since(granted) > jobLease/10 { // the work would outlast the lease
		return context.DeadlineExceeded
	}
	err, period := b.m.Work(ctx), 6*jobLease
	if b.bug == "marks for good" {
		period = 0
	}
	b.db.Set(ctx, "done", 1, period)
	return err
}

// daily keeps its lock, so that it runs once in each lease.
func (b *billing) daily(ctx context.Context) error {
	if mine, err := b.take(ctx, rand.Text()); err != nil || !mine {
		return err
	}
	return b.m.Work(ctx)
}

// fanOut does three pieces of work at once, tries those again that fail, and releases in the background.
func (b *billing) fanOut(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); err != nil || !mine {
		return err
	}
	var pieces sync.WaitGroup
	failed := make(chan error, 3)
	for range cap(failed) {
		pieces.Go(func() {
			if err := b.m.Work(ctx); err != nil && b.bug == "returns at the first error" {
				failed <- err
			} else if err != nil {
				_ = b.m.Work(ctx)
			}
		})
	}
	go func() {
		pieces.Wait()
		close(failed)
	}()
	err := <-failed
	time.AfterFunc(jobLease/50, func() { b.release(ctx, owner) })
	return err
}

// batch does three pieces of work, and extends the lease between them.
func (b *billing) batch(ctx context.Context) error {
	owner := rand.Text()
	mine, err := b.take(ctx, owner)
	if err != nil || !mine {
		return err
	}
	defer b.release(ctx, owner)
	for piece := 0; piece < 3 && (mine || b.bug == "ignores a failed extension"); piece++ {
		if err := b.m.Work(ctx); err != nil {
			return err
		}
		mine, _ = b.extend(ctx, owner)
	}
	return nil
}

// renew extends the lease in the background.
func (b *billing) renew(ctx context.Context) error { return b.renewing(ctx, false) }

// renewAndStop also cancels the work before the lease can have ended.
func (b *billing) renewAndStop(ctx context.Context) error {
	return b.renewing(ctx, b.bug != "does not stop")
}

func (b *billing) renewing(ctx context.Context, stops bool) error {
	safe := jobLease * 9 / 10
	owner, sent := rand.Text(), time.Now()
	if mine, err := b.take(ctx, owner); err != nil || !mine {
		return err
	}
	defer b.release(ctx, owner)
	held, end := context.WithCancel(ctx)
	defer end()
	expiry := time.AfterFunc(time.Until(sent.Add(safe)), func() {
		if stops {
			end()
		}
	})
	defer expiry.Stop()
	go func() {
		for time.Sleep(jobLease / 4); held.Err() == nil && b.bug != "never renews"; time.Sleep(jobLease / 4) {
			sent := time.Now()
			mine, err := b.extend(held, owner)
			if mine {
				expiry.Reset(time.Until(sent.Add(safe)))
			}
			if b.bug == "renews once" || err != nil && b.bug == "renews until an error" {
				return
			}
		}
	}()
	return b.m.Work(held)
}
