package corpus

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

var reaperKey, reaperTick = variant.prefix + "reaper", jobLease / 5

const (
	claimOrRenew = `local owner = redis.call('get', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2]) return 1`
)

// reaper is a leader loop with one switch for each bug.
type reaper struct {
	m          *picklock.Machine
	db         *redis.Client
	bug, owner string
}

// loopDesign declares one method of reaper as a leader loop.
func loopDesign(name string, run func(*reaper, context.Context) error, restarts time.Duration) *design {
	return &design{name: name, quiet: true, function: func(bug, name string) (impl.Entry, error) {
		return picklock.Leader{
			Lease: jobLease, Within: 3 * jobLease, Restarts: restarts,
			New: func(m *picklock.Machine) (func(context.Context) error, error) {
				r := &reaper{m, variant.client(m, func(o *redis.Options) { o.ReadTimeout = reaperTick }), bug, rand.Text()}
				return func(ctx context.Context) error { return run(r, ctx) }, nil
			},
		}.Entry(name)
	}}
}

func (r *reaper) claim(ctx context.Context) (bool, error) {
	if r.bug == "overwrites the key" {
		err := r.db.Set(ctx, reaperKey, r.owner, jobLease).Err()
		return err == nil, err
	}
	return r.db.Eval(ctx, claimOrRenew, []string{reaperKey}, r.owner, jobLease.Milliseconds()).Bool()
}

// ask does the duty each time that it has claimed or renewed the lock.
func (r *reaper) ask(ctx context.Context) error {
	for ; ctx.Err() == nil; time.Sleep(reaperTick) {
		leads, err := r.claim(ctx)
		if err != nil && r.bug == "ends at an error" {
			return err
		}
		if leads {
			_ = r.m.Duty(ctx)
		}
		switch {
		case leads && r.bug == "sleeps through its lease":
			time.Sleep(2 * jobLease)
		case leads && r.bug == "releases after each duty":
			r.db.Eval(ctx, deleteIfMine, []string{reaperKey}, r.owner)
			time.Sleep(reaperTick)
		case !leads && r.bug == "asks rarely":
			time.Sleep(7 * jobLease)
		case !leads && r.bug == "asks only once":
			<-ctx.Done()
		case !leads && r.bug == "only watches after a refusal":
			for sleepUnlessDone(ctx, reaperTick) {
				r.db.Get(ctx, reaperKey)
			}
		}
	}
	return ctx.Err()
}

// punctually polls the clock for the last 5 ms before each duty.
func (r *reaper) punctually(ctx context.Context) error {
	for ctx.Err() == nil {
		due := time.Now().Add(reaperTick)
		if leads, _ := r.claim(ctx); leads {
			_ = r.m.Duty(ctx)
		}
		time.Sleep(time.Until(due) - 5*time.Millisecond)
		for early := true; early; {
			early = time.Now().Before(due) || r.bug == "polls the clock for ever"
		}
	}
	return ctx.Err()
}

// exitAtError leaves it to a supervisor to try again.
func (r *reaper) exitAtError(ctx context.Context) error {
	r.bug = "ends at an error"
	return r.ask(ctx)
}

// trust renews in the background, and does the duty while its lease cannot have ended.
func (r *reaper) trust(ctx context.Context) error {
	renewals, duties := ctx, ctx
	switch r.bug {
	case "renews after its stop":
		renewals = context.WithoutCancel(ctx)
	case "works after its stop":
		duties = context.WithoutCancel(ctx)
	}
	valid := make(chan time.Time, 1)
	valid <- time.Time{}
	go func() {
		for ; renewals.Err() == nil; time.Sleep(jobLease / 2) {
			sent := time.Now()
			if leads, err := r.claim(renewals); err == nil {
				if <-valid; leads {
					valid <- sent.Add(jobLease * 9 / 10)
				} else {
					valid <- time.Time{}
				}
			}
		}
	}()
	go func() {
		for ; duties.Err() == nil; time.Sleep(reaperTick / 2) {
			until := <-valid
			if valid <- until; time.Now().Before(until) || !until.IsZero() && r.bug == "leads until it is refused" {
				_ = r.m.Duty(duties)
			}
		}
	}()
	<-ctx.Done()
	return ctx.Err()
}
