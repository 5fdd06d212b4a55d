package corpus

import (
	"context"
	"crypto/rand"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// counted keeps statistics beside its lock. If it overwrites the lock, no experiment can tell the two keys apart.
func (b *billing) counted(ctx context.Context) error {
	b.db.Incr(ctx, "calls")
	if b.bug != "overwrites" {
		return b.skip(ctx)
	}
	owner := rand.Text()
	if err := b.db.Set(ctx, b.key, owner, jobLease).Err(); err != nil {
		return err
	}
	defer b.release(ctx, owner)
	return b.m.Work(ctx)
}

// declaredJob is counted, with its lock key declared.
var declaredJob = &design{name: "job-declared", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	return picklock.Job{
		Lease: jobLease, Longest: jobLease * 7 / 10,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			m.LockKeys("*billing")
			return (&billing{m: m, bug: bug, key: jobKey, db: variant.client(m)}).counted, nil
		},
	}.Entry(name)
}}
