package zklock_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// exclusive is a critical section that fails on an overlap, or on a token that does not rise. The token 0 is none.
type exclusive struct{ inside, token atomic.Int64 }

func (e *exclusive) work(_ context.Context, token int64) error {
	defer e.inside.Add(-1)
	if e.inside.Add(1) > 1 {
		return errors.New("two holders")
	}
	if token != 0 && e.token.Swap(token) >= token {
		return errors.New("the token did not rise")
	}
	time.Sleep(time.Millisecond)
	return nil
}

// contend has four clients of each kind take one lock repeatedly.
func contend(t *testing.T, address, path string, turns int, kinds ...string) {
	var section exclusive
	var all sync.WaitGroup
	begin := make(chan struct{})
	for i := range 4 * len(kinds) {
		_, env := connect(t, address)
		lock, err := lookUp(t, kinds[i%len(kinds)]).New(env, settings(path))
		must(t, err)
		all.Go(func() {
			<-begin
			for turn := 0; turn < turns && !t.Failed(); turn++ {
				wantError(t, lock.Lock(t.Context()), nil)
				var token int64
				if fenced, ok := lock.(impl.Fenced); ok {
					token = fenced.Token()
				}
				wantError(t, errors.Join(section.work(t.Context(), token), lock.Unlock(t.Context())), nil)
			}
		})
	}
	close(begin)
	all.Wait()
}

func TestLocksShareADirectory(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		contend(t, address, "/job", 10, "zk/locker", "zk/fair-repaired", "zk/herd", "zk/go-zookeeper")
	})
}

func TestCounterEnd(t *testing.T) {
	long.ForRelease(t)
	server := realserver.NewNetwork(t).ZooKeeper(tick)
	server.Kill()
	must(t, os.RemoveAll(filepath.Join(server.Dir, "version-2")))
	seed := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-cp", "/usr/share/java/zookeeper.jar",
		"testdata/CounterEnd.java", server.Dir, "/repaired", "/mixed")
	if out, err := seed.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	server.Start()
	server.AwaitServing()
	contend(t, server.Direct, "/repaired", 100, "zk/fair-repaired", "zk/fair-repaired")
	contend(t, server.Direct, "/mixed", 25, "zk/locker", "zk/fair-repaired", "zk/herd")
	conn, _ := connect(t, server.Direct)
	path, err := conn.Create("/repaired/", nil, zk.FlagSequence, zk.WorldACL(zk.PermAll))
	if path != "/repaired/2147483647" {
		t.Errorf("the counter is not at its end: %q, %v", path, err)
	}
}

func TestLateUnlock(t *testing.T) {
	long.ForChange(t)
	network := realserver.NewNetwork(t)
	server := network.ZooKeeper(tick)
	conn, env := connect(t, server.Addr)
	for kind, survives := range map[string]bool{"zk/fair-repaired": true, "zk/fair-repaired!delete-by-name": false} {
		path, machine := fmt.Sprint("/", survives), network.Node()
		_, err := conn.CreateContainer(path, nil, zk.FlagContainer, zk.WorldACL(zk.PermAll))
		must(t, err)
		dial, granted := zklock.WatchTimeout(machine.DialTimeout)
		oldConn, events, err := zk.Connect([]string{server.Addr}, 4*tick, zk.WithDialer(dial), zk.WithLogger(silence{}))
		must(t, err)
		t.Cleanup(oldConn.Close)
		oldEnv := env
		oldEnv.ZooKeeper, oldEnv.SessionEvents, oldEnv.SessionTimeout = oldConn, events, granted
		old, err := lookUp(t, kind).New(oldEnv, settings(path))
		must(t, err)
		must(t, old.Lock(t.Context()))
		network.Partition(machine)
		awaitRemoval(t, conn, path)
		network.Heal()

		next, err := zklock.NewRepaired(env, settings(path))
		must(t, err)
		must(t, next.Lock(t.Context()))
		awaitChildren(t, oldConn, path, 1)
		wantError(t, old.Unlock(t.Context()), impl.ErrLost)
		if won, err := old.TryLock(t.Context()); err != nil || won == survives {
			t.Errorf("%s: a try beside the next holder gives %v, %v", kind, won, err)
		}
	}
}

func TestIdleHandlesHaveNoGoroutines(t *testing.T) {
	conn, env := connect(t, startOurs(t))
	awaitChildren(t, conn, "/", 1)
	before := runtime.NumGoroutine()
	for i := range 100 {
		lock, err := zklock.NewRepaired(env, settings(fmt.Sprint("/orders/", i)))
		must(t, err)
		must(t, lock.Lock(t.Context()))
		must(t, lock.Unlock(t.Context()))
	}
	awaitGoroutines(t, before)
}
