package corpus

import (
	"context"
	"crypto/rand"
	"time"
)

// releaseLater releases in the background, within half a lease.
func (b *billing) releaseLater(ctx context.Context) error {
	owner, delay := rand.Text(), jobLease*4/10
	if mine, err := b.take(ctx, owner); err != nil || !mine {
		return err
	}
	if b.bug == "releases late" {
		delay *= 2
	}
	err := b.m.Work(ctx)
	time.AfterFunc(delay, func() { b.release(ctx, owner) })
	return err
}
