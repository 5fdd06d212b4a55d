package locks_test

import (
	"context"
	"slices"
	"strconv"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// firstGracePeriod writes the ledger that an earlier Locker would have left. It does nothing to a server that has been
// used, restarted or promoted, so every fault still costs its grace period.
const firstGracePeriod = `
local info = redis.call('INFO', 'server') .. redis.call('INFO', 'replication')
local function field(name) return string.match(info, '\n' .. name .. ':(%w+)') end
if redis.call('DBSIZE') == 0 and field('uptime_in_days') ~= '0' and string.match(field('master_replid2'), '^0+$') then
  redis.call('HSET', KEYS[1], 'server', field('run_id') .. ' ' .. field('master_replid'), 'epoch', 'first',
    'tick', 1, 'settled', 0, 'swept', redis.call('TIME')[1])
end
return 0
`

// afterFirstGracePeriod lets a run begin on a server that is in use. The suite would take that wait for a stuck lock.
func afterFirstGracePeriod(connect redisClient) redisClient {
	return func(m *picklock.Machine) redis.UniversalClient {
		client := connect(m)
		client.Eval(context.Background(), firstGracePeriod, []string{"picklock:ledger"}) // an error only costs the wait
		return client
	}
}

func withGrace(m *picklock.Machine) redislock.Option { return redislock.WithGrace(m.Lease()) }

// withLockDelay fails a lock whose holder overlaps with a rival after an eviction or a step of the server's clock.
func withLockDelay(l picklock.Lock) picklock.Lock {
	l.Recovery, l.Strict = redisLease, []string{"no-lock-delay"}
	return l
}

func TestRedisLockerGrace(t *testing.T) {
	long.ForRelease(t)
	testRedisLocker(t, withLockDelay(picklock.Lock{}), afterFirstGracePeriod(standalone), throughAcquire, withGrace)
}

func TestRedisLockerGraceSentinel(t *testing.T) {
	long.ForRelease(t)
	l := withLockDelay(picklock.Lock{Replicated: true})
	testRedisLocker(t, l, afterFirstGracePeriod(sentinel), throughAcquire, withGrace)
}

// graceKillers names a file in testdata for each safeguard that the grace period needs.
// The suite would excuse their overlaps.
var graceKillers = map[string]string{
	"lost-ledger-trusted":     "redis-grace-lost-data.yaml",
	"foreign-ledger-trusted":  "redis-grace-lagging-replica.yaml",
	"unreleased-hold-ignored": "redis-grace-clock-step.yaml",
	"grace-halved":            "redis-grace-lost-data.yaml",
	"grant-not-replicated":    "redis-grace-split-grants.yaml",
	"renewal-not-replicated":  "redis-grace-split.yaml",
}

func TestRedisGraceMutants(t *testing.T) {
	long.ForChange(t)
	for mutant, file := range graceKillers {
		for lock, want := range map[string]bool{"redis/locker": false, "redis/locker!" + mutant: true} {
			s := redisScenario(t, impl.Entry{}, file)
			s = s.WithOptions(lock, map[string]string{"grace": "on", "replicas": strconv.Itoa(min(s.Replicas, 1))})
			outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: lock, Seed: 1, Transport: runner.Wire})
			if err != nil {
				t.Fatal(err)
			}
			overlap := slices.ContainsFunc(outcome.Verdicts, func(v checker.Verdict) bool {
				return v.Property == checker.MutualExclusion && (v.Result == checker.Violated || v.Exempted > 0)
			})
			if overlap != want {
				t.Errorf("%s in %s: two holders: %v, want %v", lock, s.Name, overlap, want)
			}
		}
	}
}
