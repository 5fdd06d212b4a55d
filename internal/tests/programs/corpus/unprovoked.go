package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// share has one caller do the work. The others wait until it has announced its success, or else do the work themselves.
func (b *billing) share(ctx context.Context) error {
	owner := rand.Text()
	for {
		mine, err := b.take(ctx, owner)
		if err != nil {
			return err
		} else if mine {
			break
		}
		if b.awaitAnnouncement(ctx) {
			return nil
		}
	}
	defer b.release(ctx, owner)
	if err := b.m.Work(ctx); err != nil {
		return err
	}
	return b.db.Set(ctx, "announcement", "done", jobLease/4).Err()
}

func (b *billing) awaitAnnouncement(ctx context.Context) bool {
	if b.bug == "blocks for ever" {
		return b.db.BLPop(ctx, 0, "announcements").Err() == nil
	}
	for b.db.Exists(ctx, "announcement").Val() == 0 {
		time.Sleep(jobLease / 10)
		if b.bug != "polls for ever" {
			return false
		}
	}
	return true
}

// rest keeps its call open for a long time after its work has failed.
func (b *billing) rest(ctx context.Context) error {
	err := b.skip(ctx)
	if err != nil && b.led {
		time.Sleep(200 * jobLease)
	}
	return err
}

// awaitReceipt polls for a limited time after its work has failed.
func (b *billing) awaitReceipt(ctx context.Context) error {
	err := b.skip(ctx)
	if err == nil || !b.led {
		return err
	}
	polls := 100_000
	if b.bug == "" {
		polls = 2
	}
	for range polls {
		switch b.bug {
		case "waits for its lock again": // XX never sets a free lock
			b.db.SetXX(ctx, b.key, "again", jobLease)
		case "waits for a second lock": // its own first attempt has taken that
			b.db.SetNX(ctx, "statistics", "taken", 0)
		case "waits for a lock in the store":
			b.m.Store().CompareAndSwap(ctx, "statistics", "", "taken")
		case "waits for its own process", "waits beside a routine": // as for a flag that nothing sets
		default:
			if b.db.Exists(ctx, "receipt").Val() == 1 {
				return err
			}
		}
		time.Sleep(jobLease)
	}
	return err
}

// receiptBesideRoutine is awaitReceipt in a process that keeps reading its settings.
var receiptBesideRoutine = &design{name: "job-receipt-routine", quiet: true, function: newReceiptBesideRoutine}

func newReceiptBesideRoutine(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease * 7 / 10}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b, running := &billing{m: m, bug: bug, key: jobKey, db: variant.client(m)}, processContext(m)
		go func() {
			for sleepUnlessDone(running, 10*jobLease) {
				b.db.Get(running, "settings")
				m.Store().Get(running, "settings")
			}
		}()
		return b.awaitReceipt, nil
	}
	return job.Entry(name)
}

// insist repeats an acquire that has ended in an error.
func (b *billing) insist(ctx context.Context) error {
	owner := rand.Text()
	mine, err := b.take(ctx, owner)
	if err != nil {
		mine, err = b.take(ctx, owner)
		mine = mine || b.bug != "does not know its own key" && b.db.Get(ctx, b.key).Val() == owner
	}
	if !mine {
		return err
	}
	defer b.release(ctx, owner)
	return b.m.Work(ctx)
}

// hurry limits the time for its work.
func (b *billing) hurry(ctx context.Context) error {
	limit := jobLease * 7 / 10
	if b.bug == "allows too little time" {
		limit = jobLease / 2
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return b.skip(ctx)
}

// shielded returns a panic as an error, as the wrappers of many schedulers do.
func (b *billing) shielded(ctx context.Context) (err error) {
	defer func() {
		if failure, isError := recover().(error); isError {
			err = fmt.Errorf("the job has failed: %w", failure)
		}
	}()
	var refusals map[string]int
	if b.bug != "writes to a nil map" {
		refusals = map[string]int{}
	}
	if b.db.Exists(ctx, b.key).Val() > 0 {
		refusals[b.key]++
		return errors.New("the lock is taken")
	}
	return b.skip(ctx)
}
