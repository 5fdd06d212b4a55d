package application

import (
	"context"
	"crypto/rand"
	"flag"
	mathrand "math/rand"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"

	"locks/cache"
	. "locks/cache"
)

type call = func(context.Context) error

const (
	release = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
	renew   = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], 1000) or 0"
)

func in(t *testing.T, scenario string) {
	flag.Set("picklock.scenario", scenario)
	t.Cleanup(func() { flag.Set("picklock.scenario", "") })
}

func testJob(t *testing.T, job picklock.Job, build func(*picklock.Machine) call) {
	job.Lease, job.Longest = time.Minute, 20*time.Second
	job.New = func(m *picklock.Machine) (call, error) { return build(m), nil }
	picklock.TestJob(t, job)
}

func contend(t *testing.T, build func(*picklock.Machine) call) {
	in(t, "job-contention")
	testJob(t, picklock.Job{}, build)
}

// guarded works if enough servers grant the lock in time.
func guarded[C redis.Cmdable](m *picklock.Machine, enough int, servers ...C) call {
	return func(ctx context.Context) error {
		me, grants, began := rand.Text(), 0, time.Now()
		for _, db := range servers {
			defer db.Eval(context.Background(), release, []string{"task"}, me)
			if db.SetNX(ctx, "task", me, time.Minute).Val() {
				grants++
			}
		}
		if grants < enough || time.Since(began) > 30*time.Second {
			return nil
		}
		return m.Work(ctx)
	}
}

func TestExportedClient(t *testing.T) {
	contend(t, func(m *picklock.Machine) call {
		cache.Client = m.Redis()
		return func(ctx context.Context) error {
			if Client != cache.Get() {
				m.Failf("the packages see different copies")
			}
			return guarded(m, 1, Client)(ctx)
		}
	})
}

// Confined shows that the deferred release of a crashed process stays in the simulation.
func TestLocalhost(t *testing.T) {
	in(t, "job-crash")
	testJob(t, picklock.Job{}, func(m *picklock.Machine) call { return guarded(m, 1, cache.Default) })
}

func TestOtherHost(t *testing.T) {
	contend(t, func(m *picklock.Machine) call {
		return guarded(m, 1, redis.NewClient(&redis.Options{Addr: "cache:6379", Dialer: m.Dial}))
	})
}

// jitter is like the generator of go-redis v8, which lies in the module cache and cannot be copied.
var jitter = mathrand.New(mathrand.NewSource(1)) //picklock:shared

func TestSharedGenerator(t *testing.T) {
	contend(t, func(m *picklock.Machine) call {
		job := guarded(m, 1, m.Redis())
		return func(ctx context.Context) error {
			time.Sleep(time.Duration(jitter.Int63n(1e9)))
			return job(ctx)
		}
	})
}

func withHousekeeping(t *testing.T, enough int) {
	contend(t, func(m *picklock.Machine) call {
		go func() {
			for range time.Tick(time.Minute) {
			}
		}()
		return guarded(m, enough, m.Redis())
	})
}

func TestHousekeeping(t *testing.T)       { withHousekeeping(t, 1) }
func TestHousekeepingBroken(t *testing.T) { withHousekeeping(t, 0) }

func onCluster(t *testing.T, enough int) {
	testJob(t, picklock.Job{Cluster: true}, func(m *picklock.Machine) call { return guarded(m, enough, m.Cluster()) })
}

func TestCluster(t *testing.T)       { onCluster(t, 1) }
func TestClusterBroken(t *testing.T) { onCluster(t, 0) }

func onThree(t *testing.T, enough int) {
	testJob(t, picklock.Job{Servers: 3}, func(m *picklock.Machine) call { return guarded(m, enough, m.Redises()...) })
}

func TestMajority(t *testing.T) { onThree(t, 2) }
func TestMinority(t *testing.T) { onThree(t, 1) }

// elect leads while a majority of the servers has its token.
func elect[C redis.Cmdable](m *picklock.Machine, servers ...C) call {
	return func(ctx context.Context) error {
		for me := rand.Text(); ctx.Err() == nil; time.Sleep(time.Duration(5e9 + mathrand.Int63n(5e9))) {
			grants, began := 0, time.Now()
			for _, db := range servers {
				if ok, _ := db.Eval(ctx, claim, []string{"leader"}, me).Bool(); ok {
					grants++
				}
			}
			if 2*grants > len(servers) && time.Since(began) < 30*time.Second {
				m.Duty(ctx)
				continue
			}
			for _, db := range servers {
				db.Eval(ctx, release, []string{"leader"}, me)
			}
		}
		return nil
	}
}

const claim = `if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'EX', 60)
return 1`

func testLoop(t *testing.T, loop picklock.Leader, build func(*picklock.Machine) call) {
	loop.Lease, loop.Within = time.Minute, 3*time.Minute
	loop.New = func(m *picklock.Machine) (call, error) { return build(m), nil }
	picklock.TestLeader(t, loop)
}

func TestClusterLoop(t *testing.T) {
	testLoop(t, picklock.Leader{Cluster: true}, func(m *picklock.Machine) call { return elect(m, m.Cluster()) })
}

func TestMajorityLoop(t *testing.T) {
	testLoop(t, picklock.Leader{Servers: 3}, func(m *picklock.Machine) call { return elect(m, m.Redises()...) })
}
