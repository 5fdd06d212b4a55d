package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"time"
)

// fill has one caller compute a value, while the others wait for it.
func (b *billing) fill(ctx context.Context) error {
	owner := rand.Text()
	filled := func() bool { return b.m.Store().Get(ctx, "value") != "" }
	if mine, err := b.take(ctx, owner); err != nil {
		return err
	} else if mine {
		defer b.release(ctx, owner)
		if err = b.m.Work(ctx); err == nil {
			b.m.Store().Put(ctx, "value", "42")
		}
		return err
	}
	for range 8 {
		if time.Sleep(jobLease / 20); filled() {
			return nil
		} else if b.db.Exists(ctx, b.key).Val() == 0 {
			break
		}
	}
	if b.bug != "does not look again" && filled() {
		return nil
	}
	return errors.New("no value")
}

// refuse reports a refusal as an error, after a further request during which the holder can finish.
func (b *billing) refuse(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); !mine {
		b.db.Incr(ctx, "refusals")
		return errors.Join(errors.New("the lock is taken"), err)
	}
	err := b.m.Work(ctx)
	if b.release(ctx, owner); err == nil && b.bug == "fails after its work" {
		return b.db.Get(ctx, b.key).Err()
	}
	return err
}
