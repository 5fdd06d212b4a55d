// Package billing has the tasks that only one instance of the service may perform at a time.
package billing

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"

	"example.com/service/store"
)

// Lease is the TTL of both locks.
const Lease = time.Minute

// Task is what a lock protects.
type Task = func(context.Context) error

// Invoice calls send, unless another instance is doing so.
func Invoice(ctx context.Context, send Task) error {
	token := rand.Text()
	if won, err := store.Redis.SetNX(ctx, "invoices", token, Lease).Result(); !won {
		return err
	}
	defer store.Redis.Del(context.WithoutCancel(ctx), "invoices")
	return send(ctx)
}

var claim = redis.NewScript(`
if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return 1`)

// Remind calls send regularly while this instance is the leader. It returns when ctx ends or send fails.
func Remind(ctx context.Context, send Task) error {
	for token := rand.Text(); ; {
		leads, err := claim.Run(ctx, store.Redis, []string{"reminders"}, token, Lease.Milliseconds()).Bool()
		if err == nil && leads {
			if err := send(ctx); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(Lease / 4):
		}
	}
}
