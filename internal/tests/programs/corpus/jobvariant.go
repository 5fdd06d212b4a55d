package corpus

import (
	"context"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// jobVariant is a change to all jobs and loops that must not change a verdict.
type jobVariant struct {
	lease  time.Duration
	prefix string // of the lock's name
	db     int
	data   bool
}

// variant comes from the environment, which the workers inherit.
var variant = map[string]jobVariant{
	"":      {lease: time.Second},
	"data":  {lease: time.Second, data: true},
	"name":  {lease: time.Second, prefix: "{app}:7 lock/", db: 3},
	"scale": {lease: time.Minute},
}[os.Getenv("PICKLOCK_CORPUS_VARIANT")]

var jobLease, jobKey = variant.lease, variant.prefix + "billing"

func (v jobVariant) client(m *picklock.Machine, options ...func(*redis.Options)) *redis.Client {
	db := m.Redis(append(options, func(o *redis.Options) { o.DB = v.db })...)
	if v.data {
		db.AddHook(unrelatedData{m.Name()})
	}
	return db
}

// unrelatedData writes a key that looks like a lease before each command, and reads another one after it.
type unrelatedData struct{ machine string }

func (unrelatedData) DialHook(next redis.DialHook) redis.DialHook { return next }
func (unrelatedData) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (u unrelatedData) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if cmd.Name() != "set" && cmd.Name() != "eval" {
			return next(ctx, cmd)
		}
		_ = next(ctx, redis.NewCmd(ctx, "set", "seen:"+u.machine, 1, "px", jobLease.Milliseconds()))
		err := next(ctx, cmd)
		// A job that waited a lease for this reply would really lose its lock before the work.
		read := make(chan error, 1)
		go func() { read <- next(ctx, redis.NewCmd(ctx, "get", "settings")) }()
		select {
		case <-read:
		case <-time.After(jobLease / 10):
		}
		return err
	}
}
