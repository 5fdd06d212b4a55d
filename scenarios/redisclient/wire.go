package redisclient

import (
	"context"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// Wire connects a built-in lock to a server through go-redis. Nothing is sent before open or the first command.
func Wire(machine context.Context, dial Dialer, address string) (server impl.Redis, open func(context.Context)) {
	client := New(machine, Options(machine, dial, address))
	context.AfterFunc(machine, func() { _ = client.Close() }) // or it goes on dialing a server that is gone
	return redislock.FromGoRedis(client), func(ctx context.Context) { _ = client.Ping(ctx).Err() }
}

// Linked has what the root package needs of this one; see declared.RedisClients.
type Linked struct{}

func init() { declared.RedisClients = Linked{} }

// Options is the function of that name, for a machine.
func (Linked) Options(env impl.Environment, server string) *goredis.Options {
	return Options(env.Context, env.Dial, server)
}

// New is the function of that name.
func (Linked) New(machine context.Context, options *goredis.Options) *goredis.Client {
	return New(machine, options)
}

// FromGoRedis is redislock.FromGoRedis.
func (Linked) FromGoRedis(client *goredis.Client) impl.Redis { return redislock.FromGoRedis(client) }
