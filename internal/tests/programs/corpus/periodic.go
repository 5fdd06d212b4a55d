package corpus

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// periodically does the work under a lock, unless the store says that it was done in this period.
func periodically(ctx context.Context, m *picklock.Machine, every time.Duration) error {
	if last, _ := time.Parse(time.RFC3339Nano, m.Store().Get(ctx, "done")); time.Since(last) < every*9/10 {
		return nil
	}
	err := m.Work(ctx)
	if err == nil {
		m.Store().Put(ctx, "done", time.Now().Format(time.RFC3339Nano))
	}
	return err
}

// sessionJob is a periodic job on ZooKeeper. Between its calls it only keeps its session alive.
func sessionJob(name string, every time.Duration) *design {
	return &design{name: name, quiet: true, function: func(bug, name string) (impl.Entry, error) {
		job := picklock.Job{ZooKeeper: true, Lease: 4 * jobLease, Longest: jobLease / 4, Every: every}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			l := newWatchedQueue(m, bug)
			return func(ctx context.Context) error {
				patience, cancel := context.WithTimeout(ctx, jobLease/10)
				defer cancel()
				if err := l.lock(patience); err != nil {
					return err
				}
				err := periodically(ctx, m, every)
				if err == nil || bug != "returns at an error" {
					_ = l.unlock(ctx) // it cannot fail
				}
				return err
			}, nil
		}
		return job.Entry(name)
	}}
}

// heartbeatJob is a periodic job on Redis that renews its lock, in an application that is never quiet.
var heartbeatJob = &design{name: "job-heartbeat", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 10, Every: 300 * jobLease}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b, running := &billing{m: m, bug: bug, key: jobKey, db: variant.client(m)}, processContext(m)
		go func() {
			for sleepUnlessDone(running, jobLease/4) {
				b.db.Get(running, "settings")
			}
		}()
		return func(ctx context.Context) error {
			owner := rand.Text()
			if mine, err := b.take(ctx, owner); !mine {
				return err
			}
			held, stop := context.WithCancel(running)
			m.Cleanup(stop)
			go func() {
				for sleepUnlessDone(held, jobLease/3) {
					_, _ = b.extend(held, owner)
				}
			}()
			err := periodically(ctx, m, job.Every)
			if err == nil || bug != "returns at an error" {
				stop()
				b.release(ctx, owner)
			}
			return err
		}, nil
	}
	return job.Entry(name)
}}
