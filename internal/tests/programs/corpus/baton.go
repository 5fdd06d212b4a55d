package corpus

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/redis/go-redis/v9"
)

const (
	takeIfFree = `if redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then redis.call('del', KEYS[2]) return 1 end
return 0`
	dropBaton = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('rpush', KEYS[2], ARGV[1]) redis.call('pexpire', KEYS[1], ARGV[2]) redis.call('pexpire', KEYS[2], ARGV[2])
return 1`
	takeWithBaton = `if redis.call('get', KEYS[1]) ~= ARGV[3] then return 0 end
redis.call('del', KEYS[2]) redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
)

// withBaton never deletes its key. A release prolongs it and pushes a baton, with which one waiter takes the key over.
func (b *billing) withBaton(ctx context.Context, work func(context.Context) error) error {
	owner, keys, ttl := rand.Text(), []string{b.key, "baton"}, jobLease.Milliseconds()
	for {
		won, err := b.db.Eval(ctx, takeIfFree, keys, owner, ttl).Bool()
		if !won && err == nil {
			var baton []string
			if baton, err = b.db.BLPop(ctx, jobLease, keys[1]).Result(); err == nil {
				won, err = b.db.Eval(ctx, takeWithBaton, keys, owner, ttl, baton[1]).Bool()
			}
		}
		if won {
			break
		} else if err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	end := ctx
	if b.bug != "releases with its context" {
		end = context.WithoutCancel(ctx)
	}
	defer b.db.Eval(end, dropBaton, keys, owner, ttl)
	return work(ctx)
}

func (b *billing) passBaton(ctx context.Context) error { return b.withBaton(ctx, b.m.Work) }

// passBatonOnce finds out only under the lock that its work is done.
func (b *billing) passBatonOnce(ctx context.Context) error {
	return b.withBaton(ctx, func(ctx context.Context) error {
		if b.m.Store().Get(ctx, "paid") != "" {
			return nil
		}
		err := b.m.Work(ctx)
		if err == nil {
			b.m.Store().Put(ctx, "paid", "yes")
		}
		return err
	})
}
