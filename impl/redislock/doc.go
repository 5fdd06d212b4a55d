// Package redislock has distributed locks on Redis. Programs should use a [Locker]:
//
//	locks, err := redislock.New(client)
//	...
//	err = locks.Do(ctx, "orders", func(ctx context.Context, token int64) error { ... })
//
// The Locker is in locker.go and in internal/backend, whose doc.go states the rule on which its safety rests.
//
// The other locks have one handle for each name and goroutine:
//
//   - [GetSet], "redis/getset": the published reentrant lock on SETNX, GET and GETSET, with its faults.
//   - "redis/getset-classic": the usual recipe on the same commands, with expiry times from the clients' clocks.
//   - [Repaired], "redis/getset-repaired": the record and calls of GetSet, with atomic, checked and fenced transitions.
//   - [SetNX], "redis/setnx-px": the canonical SET NX PX, fenced, with optional renewal.
//   - [PubSub], "redis/pubsub": the same, with waiters that listen to a channel instead of asking again and again.
//   - [Redlock], "redis/redlock": the key on a majority of several independent servers.
//
// FAULTS.md numbers the faults of the first two, and what the last two must not do; testdata/interleavings plays most
// of them, and what the others make of the same moments.
//
// [Entries] is what the catalogue is told of them. [Record] is the value that GetSet and Repaired keep on the server.
// [FromGoRedis] makes a go-redis client serve any of them:
//
//	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:6379"})
//	lock, err := redislock.NewRepaired(impl.Environment{
//		Clock:  clockwork.NewRealClock(),
//		Redis:  redislock.FromGoRedis(client),
//		Random: rand.Reader,
//		Go:     func(f func()) { go f() },
//	}, impl.Settings{Name: "job", Owner: owner, Lease: 10 * time.Second})
package redislock
