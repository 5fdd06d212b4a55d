package main

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

const (
	subjectLease = time.Second
	ifOwner      = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call(ARGV[2], KEYS[1], unpack(ARGV, 3)) or 0"
)

// prelude is what a test subject does before it takes its lock.
type prelude func(context.Context, *redis.Client)

// testSubject is a correct program that runs in this process, with two scenarios of its suite.
type testSubject struct {
	steps, crash string
	// call is the workload of a machine in a scenario file.
	call  string
	entry func(prelude) (impl.Entry, error)
}

var testSubjects = map[string]testSubject{
	"lock": {"steps", "crash", "lock, work 5ms, unlock", func(before prelude) (impl.Entry, error) {
		return picklock.Lock{Lease: subjectLease, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			db, token := m.Redis(), ""
			return picklock.Mutex{
				Lock: func(ctx context.Context) error {
					before(ctx, db)
					for token = rand.Text(); ; m.Clock().Sleep(m.Lease() / 5) {
						if won, err := db.SetNX(ctx, m.Key(), token, m.Lease()).Result(); won || err != nil {
							return err
						}
					}
				},
				Unlock: func(ctx context.Context) error { return db.Eval(ctx, ifOwner, []string{m.Key()}, token, "DEL").Err() },
			}, nil
		}}.Entry("mine")
	}},
	"job": {"job-steps", "job-crash", "run 5ms", func(before prelude) (impl.Entry, error) {
		job := picklock.Job{Lease: subjectLease, Longest: subjectLease / 10}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			db := m.Redis()
			return func(ctx context.Context) error {
				before(ctx, db)
				token := rand.Text()
				if won, err := db.SetNX(ctx, "k", token, subjectLease).Result(); !won {
					return err
				}
				defer db.Eval(context.WithoutCancel(ctx), ifOwner, []string{"k"}, token, "DEL")
				return m.Work(ctx)
			}, nil
		}
		return job.Entry("mine")
	}},
	"loop": {"loop-steps", "loop-crash", "loop", func(before prelude) (impl.Entry, error) {
		loop := picklock.Leader{Lease: subjectLease, Within: 5 * subjectLease}
		loop.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			db := m.Redis()
			return func(ctx context.Context) error {
				before(ctx, db)
				for token := rand.Text(); ctx.Err() == nil; m.Clock().Sleep(subjectLease / 3) {
					renewed, _ := db.Eval(ctx, ifOwner, []string{"k"}, token, "PEXPIRE", subjectLease.Milliseconds()).Int()
					if renewed == 1 || db.SetNX(ctx, "k", token, subjectLease).Val() {
						_ = m.Duty(ctx)
					}
				}
				return nil
			}, nil
		}
		return loop.Entry("mine")
	}},
}

func (s testSubject) with(t *testing.T, before prelude) impl.Entry {
	t.Helper()
	if before == nil {
		before = func(context.Context, *redis.Client) {}
	}
	entry, err := s.entry(before)
	if err != nil {
		t.Fatal(err)
	}
	return entry
}
