package picklock

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// simulator is runner.Simulator. Only a program that has it can make a Machine.
type simulator interface {
	Inherit(f func()) func()
	Local(key any, create func() any) (any, bool)
	Abort(message string) bool
	CheckNames(entry impl.Entry) error
}

// linked is nil in the plain build of a test.
func linked() simulator {
	s, _ := declared.Simulator.(simulator)
	return s
}

// redisClients is redisclient.Linked. It is apart from the simulator, so that the runner sees no type of go-redis.
type redisClients interface {
	Options(env impl.Environment, server string) *redis.Options
	New(machine context.Context, options *redis.Options) *redis.Client
	FromGoRedis(client *redis.Client) impl.Redis
}

// linkedRedis is nil where linked is.
func linkedRedis() redisClients {
	clients, _ := declared.RedisClients.(redisClients)
	return clients
}
