package backend

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// pausedFollower returns the nodes that a call leaves on a simulated ensemble. Its follower pauses with the create
// unread, and wakes long after the call has finished. A balancer gives it the first toPaused connections.
func pausedFollower(t *testing.T, pause time.Duration, toPaused int, mutate func(*Backend)) (left []string) {
	result := sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
		var machines []*zookeeper.Machine
		for _, name := range []string{"leader", "paused", "other"} {
			options := zookeeper.Options{Name: name, Settings: zookeeper.Settings{Tick: 2 * time.Second}}
			machines = append(machines, zookeeper.NewMachine(w, options))
		}
		ensemble := zookeeper.NewEnsemble(machines...)
		ensemble.SetSyncLimit(100)
		ensemble.Order(func(m *zookeeper.Machine) { m.MakePath("/job") })
		w.At(time.Second/2, machines[1].Node().Pause)
		w.At(pause, machines[1].Node().Resume)
		p := w.NewNode(sim.NodeConfig{Name: "client"}).Process()
		p.Go("main", func() {
			// The kernel of a paused process accepts connections, but a paused simulated machine does not.
			var accepted []net.Conn
			for range toPaused {
				conn, _ := p.Dial(p.Context(), "tcp", "paused:2181")
				accepted = append(accepted, conn)
			}
			dial := func(network, _ string, _ time.Duration) (conn net.Conn, err error) {
				if len(accepted) == 0 {
					return p.Dial(p.Context(), network, "other:2181")
				}
				conn, accepted = accepted[0], accepted[1:]
				return conn, nil
			}
			env := impl.Environment{Clock: p.Clock(), Go: func(f func()) { p.Go("locker", f) }, Context: p.Context()}
			runtime := locker.NewRuntime(env, locker.Options{})
			b, err := Connect(runtime, testConfig(rand.NewChaCha8([32]byte{}), 10*time.Second),
				Ensemble{Servers: []string{"balancer"}, Dial: dial})
			if err != nil {
				t.Error(err)
				return
			}
			mutate(b)
			locks := locker.New("zklock", runtime, b)
			defer locks.Close()
			// The outer hold makes the Locker reconnect before its session expires.
			if err := locks.Do(p.Context(), "leader", func(ctx context.Context, _ int64) error {
				p.Clock().Sleep(600 * time.Millisecond)
				return locks.Do(ctx, "job", noWork)
			}); err != nil {
				t.Error(err)
			}
			p.Clock().Sleep(pause + 10*time.Second)
		})
		w.At(pause+5*time.Second, func() { left = machines[0].Sessions()[0].Ephemerals })
		w.RunUntil(pause+time.Minute, nil)
	})
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	return left
}

func noSweeps(b *Backend) { b.limits.orphans = 0 }

func TestLateCreateIsRemoved(t *testing.T) {
	const abandoned, control = 2, 1
	for _, pause := range []time.Duration{9 * time.Second, 3 * time.Minute} {
		if left := pausedFollower(t, pause, abandoned, func(*Backend) {}); len(left) > 0 {
			t.Errorf("a pause of %v leaves %q", pause, left)
		}
		if left := pausedFollower(t, pause, abandoned, noSweeps); len(left) != 1 {
			t.Errorf("without sweeps, a pause of %v leaves %q; want one node", pause, left)
		}
		if left := pausedFollower(t, pause, control, noSweeps); len(left) > 0 {
			t.Errorf("without an abandoned handshake, the leader has accepted %q", left)
		}
	}
}

// heldCreate fails the first create as a lost connection does, and lets the test send it later.
type heldCreate struct {
	Client
	send func() error
}

func (c *heldCreate) Create(prefix string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	if c.send != nil {
		return c.Client.Create(prefix, data, flags, acl)
	}
	c.send = func() error {
		_, err := c.Client.Create(prefix, data, flags, acl)
		return err
	}
	return "", zk.ErrConnectionClosed
}

func wantFree(r *rig, name string) error {
	ctx, cancel := context.WithTimeout(r.t.Context(), r.timeout/4)
	defer cancel()
	return r.connect().Do(ctx, name, noWork)
}

// The directory does not exist when the call ends, and the connection changes before the node appears.
func TestOrphanIsAwaitedWithoutRequests(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		client := &heldCreate{Client: p.backend.Client}
		p.backend.Client = client
		if _, err := p.TryAcquire(r.t.Context(), "job"); !errors.Is(err, zk.ErrConnectionClosed) {
			return fmt.Errorf("the try got %v", err)
		}
		time.Sleep(10 * r.timeout)
		if n := p.counts.listings.Load(); n > 2 {
			return fmt.Errorf("%d listings of an unchanged directory", n)
		}
		p.set(closed)
		p.set(none)
		time.Sleep(r.timeout)
		hold := r.acquire(p, "job")
		r.must(client.send())
		time.Sleep(r.timeout)
		r.must(hold.Release(r.t.Context())) // it fails if the sweep has deleted the holder's node
		orphans := &p.backend.orphans
		orphans.mutex.Lock()
		planned := orphans.planned
		orphans.mutex.Unlock()
		if planned {
			return errors.New("the sweeps go on although each create is accounted for")
		}
		return wantFree(r, "job")
	}, noSweeps)
}

func TestRefusedDeleteIsLoggedAndRepeated(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		_, err := admin.Create("/job", nil, 0, zk.WorldACL(zk.PermAll&^zk.PermDelete))
		r.must(err)
		r.must(p.Do(r.t.Context(), "job", noWork))
		r.must(r.log.want(zk.ErrNoAuth))
		_, _ = p.TryAcquire(r.t.Context(), "job")
		time.Sleep(r.timeout)
		r.must(r.log.want(zk.ErrNoAuth))
		_, err = admin.SetACL("/job", zk.WorldACL(zk.PermAll), -1)
		r.must(err)
		return wantFree(r, "job")
	}, noSweeps)
}

func TestLossAtTheReleaseIsLogged(t *testing.T) {
	safeguard(t, func(r *rig) error {
		hold, admin := r.acquire(r.connect(), "job"), r.admin()
		names, _, err := admin.Children("/job")
		r.must(err)
		r.must(admin.Delete("/job/"+names[0], -1))
		_ = hold.Release(r.t.Context())
		return r.log.want(errNodeDeleted)
	})
}
