// Package redis is a Redis machine of the simulated world: the commands, scripts, messages and expiry of Redis or
// Valkey (see [Version]) without sockets, goroutines or timers of its own.
//
// Add a [Machine] to a world and let its clients dial it, over either transport:
//
//	sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
//		m := redis.NewMachine(w, redis.Options{Name: "redis"})
//		defer m.Release()
//		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
//		p.Go("main", func() {
//			r := p.NewDirectClient(sim.DirectConfig{Address: "redis"})
//			r.Do(p.Context(), "SET", "lock", "token", "NX", "PX", 30_000)
//		})
//		w.RunUntil(time.Minute, nil)
//	})
//
// # How it is built
//
// All work runs on the caller's goroutine and is done when the call returns, so that the order of calls decides
// everything. The data structures are miniredis's, and many commands are answered by it through its command table
// (command.go says which). This package answers by itself what must follow the world or must be exact: the string
// commands of locks, expiry, streams, transactions, blocking commands, messages, client-side caching and scripts.
//
// Time is the machine's wall clock, read once per command (once per script and per EXEC). Deadlines are absolute, as
// in Redis: a clock that steps back prolongs them, one that steps forward ends them, and a key lives through the
// millisecond of its deadline. Time-outs of blocking commands run on the machine's monotonic clock.
//
// A blocking command that finds nothing is parked. When a later command creates one of its keys, those who wait for it
// are served in the order in which they came, as in Redis. Nothing is kept in a goroutine, so that a server can be
// pooled across worlds; a pooled one answers exactly as a new one.
//
// Scripts are compiled once per process and run in pooled Lua machines whose globals and libraries are read-only. A
// script is stopped after a number of instructions, which is the same in every run; what it wrote before stays written.
// The memory of a script that doubles a string over and over is not bounded.
//
// Random commands follow [Options].Seed. KEYS, SCAN, SMEMBERS, HGETALL and the like answer in sorted order.
//
// # Replicas
//
// A [Group] is a primary with replicas, which hear of its writes over the links of the world and therefore later. One
// of them can take over; what it has not heard of is lost. The name of the group leads to whoever is the primary, and
// SENTINEL tells clients the same. A replica refuses writes, deletes no key by itself, and hides those that are over.
//
// A [Cluster] joins groups as the shards of a Redis Cluster.
//
// # Differences from Redis
//
// docs/reference/simulated-servers.md lists the supported commands and the known differences. A server reports the use
// of anything else that the real one has to [Options].OnUnsupported.
package redis
