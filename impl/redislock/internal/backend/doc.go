// Package backend is the Redis side of redislock.Locker. A waiter joins a queue on the server, and a release hands the
// lock to the first one in a published message. Messages can be lost and waiters can crash, so a waiter also asks at
// each heartbeat, which keeps its place.
//
// Mutual exclusion rests on one rule. A deadline is counted from the sending of a request that the server executed no
// later than it set the key's TTL, and is shorter than that TTL. An audit can check that in scripts.go, and then for a
// grant (claim.go), a handoff (waiter.go) and a renewal (renewals.go). recovery.go makes the next holder wait if Redis
// may have lost the key in a restart, a failover, a replacement or an eviction. A grace period does so whatever the
// cause: ledger.go has the argument and the scripts, and grace.go the Locker's part.
//
// The remaining files keep the lock available. requests.go and admission.go bound the use of the application's pool.
// pipeline.go, mainpool.go and spare.go get a renewal to the primary. A Locker never runs mutants.go.
package backend
