// Package chaos_test runs the two Lockers on real servers under random faults. It needs none of the simulator, so it is
// quick to build with the race detector.
package chaos_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realhistory"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

var (
	faults = flag.Int("faults", 12, "how many faults each Locker meets")
	seed   = flag.Uint64("seed", 1, "chooses the faults; the timing of real servers still varies")
)

const (
	lease                     = 3 * time.Second
	processes, callers, names = 3, 8, 4
)

type namedLocks interface {
	Acquire(ctx context.Context, name string) (impl.Hold, error)
	TryAcquire(ctx context.Context, name string) (impl.Hold, error)
	Inspect(ctx context.Context, name string) (impl.Status, error)
	Close() error
}

func TestRedis(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	logging.Disable()
	network := realserver.NewNetwork(t)
	server := network.Redis("appendonly yes", "appendfsync no") // a killed process loses no write
	run(t, network, []*realserver.Server{server.Server}, func(node *realserver.Node) (namedLocks, error) {
		client := redis.NewClient(&redis.Options{Addr: server.Addr, Dialer: node.Dial, PoolSize: callers})
		t.Cleanup(func() { _ = client.Close() })
		return redislock.New(client, redislock.WithLease(lease))
	})
}

func TestZooKeeper(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	network := realserver.NewNetwork(t)
	var servers []*realserver.Server
	for _, member := range network.Ensemble(lease / 6) {
		servers = append(servers, member.Server)
	}
	run(t, network, servers, func(node *realserver.Node) (namedLocks, error) {
		// A balancer can send a reconnect to the server that has just been given up.
		balancer := func(network, _ string, timeout time.Duration) (net.Conn, error) {
			return node.DialTimeout(network, servers[rand.N(len(servers))].Addr, timeout)
		}
		return zklock.Connect([]string{"balancer"}, zklock.WithDialer(balancer), zklock.WithSessionTimeout(lease))
	})
}

func run(
	t *testing.T, network *realserver.Network, servers []*realserver.Server,
	connect func(*realserver.Node) (namedLocks, error),
) {
	nodes, lockers := make([]*realserver.Node, processes), make([]namedLocks, processes)
	for i := range processes {
		nodes[i] = network.Node()
		realserver.Await(t, "a Locker", func() bool {
			var err error
			lockers[i], err = connect(nodes[i])
			return err == nil
		})
		t.Cleanup(func() { _ = lockers[i].Close() })
	}
	w := &workload{recorder: &realhistory.Recorder{Start: time.Now()}}
	defer w.check(t)
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for i := range processes * callers {
		running.Go(func() { w.call(ctx, lockers[i%processes]) })
	}
	random := rand.New(rand.NewPCG(*seed, 0))
	for range *faults {
		before := w.grants.Load()
		realserver.Await(t, "grants between two faults", func() bool { return w.grants.Load() > before+2*names })
		heal := inject(random.IntN(5), network, nodes[random.IntN(processes)], servers[random.IntN(len(servers))])
		time.Sleep(time.Duration(random.Int64N(int64(2*lease))) >> random.IntN(3))
		heal()
	}
	stop()
	running.Wait()
	t.Logf("%d faults, %d grants, %d lost holds", *faults, w.grants.Load(), w.losses.Load())

	// The Lockers are still open, so whatever they have left behind would stay.
	for name := range names {
		realserver.Await(t, fmt.Sprintf("lock %d to be free", name), func() bool {
			status, err := lockers[0].Inspect(t.Context(), fmt.Sprint(name))
			return err == nil && status == impl.Status{}
		})
		for _, locks := range lockers {
			realserver.Await(t, fmt.Sprintf("each Locker to get lock %d", name), func() bool {
				hold, err := locks.TryAcquire(t.Context(), fmt.Sprint(name))
				return err == nil && hold.Release(t.Context()) == nil
			})
		}
	}
}

func inject(kind int, network *realserver.Network, client *realserver.Node, server *realserver.Server) (heal func()) {
	switch kind {
	case 0:
		server.Pause()
		return server.Resume
	case 1:
		server.Kill()
		return func() {
			server.Start()
			server.AwaitServing()
		}
	case 2:
		network.Partition(server.Node, client)
	case 3:
		network.Partition(client)
		network.Reject(client)
	default: // what the client has sent arrives after it has gone on over new connections
		network.Partition(client)
		time.Sleep(lease / 6)
		network.Reconnect(client)
	}
	return network.Heal
}

type workload struct {
	recorder       *realhistory.Recorder
	grants, losses atomic.Int64

	mutex  sync.Mutex
	latest [names]grant
}

// grant is a hold, which is a process of its own in the history.
type grant struct {
	hold    impl.Hold
	process int
}

// call tries, waits, gives up and holds, until ctx ends.
func (w *workload) call(ctx context.Context, locks namedLocks) {
	for ctx.Err() == nil {
		time.Sleep(rand.N(lease / 10))
		name, acquire := rand.N(names), locks.Acquire
		if rand.N(5) == 0 {
			acquire = locks.TryAcquire
		}
		waiting, cancel := context.WithTimeout(ctx, rand.N(2*lease)>>rand.N(8))
		hold, err := acquire(waiting, fmt.Sprint(name))
		if err == nil {
			w.enter(name, hold)
			time.Sleep(rand.N(3*lease) >> rand.N(14))
			err = hold.Release(waiting)
		}
		cancel()
		if errors.Is(err, impl.ErrLost) {
			w.losses.Add(1)
		}
	}
}

// enter records a grant as an instant, so that its token must be above the previous one. The previous hold counts as
// open unless its context has ended, even if its release has begun.
func (w *workload) enter(name int, hold impl.Hold) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if hold.Context().Err() != nil { // on a slow machine its successor can have come first
		return
	}
	key := fmt.Sprint(name)
	if old := w.latest[name]; old.hold != nil && old.hold.Context().Err() != nil {
		w.recorder.Add(history.Event{Process: old.process, Type: history.Info, F: history.Lost, Key: key})
	}
	process := int(w.grants.Add(1))
	w.latest[name] = grant{hold, process}
	token := cmp.Or(hold.Token(), -1) // the check would take 0 for a lock without tokens
	w.recorder.Add(history.Event{Process: process, Type: history.Invoke, F: history.Acquire, Key: key})
	w.recorder.Add(history.Event{Process: process, Type: history.OK, F: history.Acquire, Key: key, Token: token})
}

func (w *workload) check(t *testing.T) {
	finding := w.recorder.Check(0)
	for _, a := range finding.Anomalies {
		t.Errorf("lock %s: %s at %v", a.Events[0].Key, a.Kind, a.From)
	}
	if finding.StaleToken {
		t.Errorf("a token is not above the previous one of its lock:%v", w.recorder)
	}
}
