package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// besideRoutines is a job whose process has a fast and a slow timer, and a worker. After failed work its call waits as
// the bug says.
var besideRoutines = &design{name: "job-routines", function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease * 7 / 10}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b := &billing{m: m, bug: bug, key: jobKey, db: m.Redis()}
		requests := make(chan chan struct{})
		go b.heartbeat(20 * time.Millisecond)
		go b.heartbeat(24 * time.Hour)
		go serveSlowly(requests)
		return func(ctx context.Context) error { return b.awaitWorker(ctx, requests) }, nil
	}
	return job.Entry(name)
}}

func (b *billing) heartbeat(period time.Duration) {
	for {
		time.Sleep(period)
		if period > time.Second {
			b.db.Ping(context.Background())
		}
	}
}

func serveSlowly(requests <-chan chan struct{}) {
	for reply := range requests {
		for range 180 {
			time.Sleep(time.Minute)
		}
		close(reply)
	}
}

func (b *billing) awaitWorker(ctx context.Context, requests chan<- chan struct{}) error {
	err, reply := b.skip(ctx), make(chan struct{})
	if !errors.Is(err, picklock.ErrWork) || b.bug == "" {
		return err
	}
	if b.bug == "awaits a worker" {
		requests <- reply
	}
	<-reply
	return err
}
