package backend

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

func neverUrgent(b *Backend)    { b.transport.urgent = func() bool { return false } }
func silenceIgnored(b *Backend) { b.transport = nil }

// throughoutAPeriod runs a fault at five moments between two renewals, and returns the first loss of a hold.
func throughoutAPeriod(r *rig, age time.Duration, addresses []string, fault func(process)) error {
	period := r.timeout / 10
	for i, phase := range []time.Duration{period - time.Millisecond, 0, period / 4, period / 2, period * 3 / 4} {
		p := r.connect(addresses...)
		// A create just under T/4 after a sync is the worst case: only the second renewal moves its deadline.
		time.Sleep(2*p.backend.Timing.SyncPeriod() + r.timeout*24/100)
		hold := r.acquire(p, fmt.Sprint(i))
		time.Sleep(age + phase - 2*r.roundTrip) // the hold's first write was sent two round trips before it began
		fault(p)
		if time.Sleep(r.timeout); lost(hold) != nil {
			return fmt.Errorf("%v after a renewal: %w", phase, lost(hold))
		}
		r.must(hold.Release(r.t.Context()))
		r.must(p.Close())
	}
	return nil
}

// TestOutages has the promises of WithSessionTimeout at their limits.
func TestOutages(t *testing.T) {
	long.ForChange(t)
	for _, timeout := range []time.Duration{4 * time.Second, 10 * time.Second} {
		for name, test := range map[string]struct {
			kind        outage
			age, length time.Duration
			mutations   []func(*Backend) // that the shorter timeout shows
		}{
			"new, closed":  {closed, timeout / 10, timeout / 6, []func(*Backend){neverUrgent}},
			"new, dropped": {dropped, timeout / 10, timeout / 6, []func(*Backend){neverUrgent, silenceIgnored}},
			"new, delayed": {delayed, timeout / 10, timeout / 6, nil},
			"old, delayed": {delayed, timeout / 2, timeout * 2 / 5, nil},
			"old, closed":  {closed, timeout / 2, timeout * 2 / 5, []func(*Backend){neverUrgent}},
			"old, dropped": {dropped, timeout / 2, timeout * 2 / 5, []func(*Backend){silenceIgnored}},
		} {
			if timeout > 4*time.Second {
				test.mutations = nil
			}
			t.Run(fmt.Sprint(name, ", ", timeout), func(t *testing.T) {
				safeguard(t, func(r *rig) error {
					r.timeout, r.roundTrip = timeout, timeout/100
					return throughoutAPeriod(r, test.age, nil, func(p process) {
						if p.set(test.kind); test.kind == delayed {
							p.stall(test.length)
						}
						time.Sleep(test.length)
						p.set(none)
					})
				}, test.mutations...)
			})
		}
	}
}

func TestFrozenServerIsReplaced(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.roundTrip = r.timeout / 100
		return throughoutAPeriod(r, r.timeout/10, []string{"b:1", "c:1"}, process.freezeServer)
	}, silenceIgnored)
}

func TestFrozenServerIsSkipped(t *testing.T) {
	safeguard(t, func(r *rig) error {
		return throughoutAPeriod(r, r.timeout/10, []string{"b:1", "c:1"}, func(p process) {
			p.frozen = p.backend.transport.servers[1]
			p.set(closed)
			p.set(none)
		})
	}, neverUrgent)
}

// A slow server is not a silent one.
func TestSlowServerKeepsItsConnection(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.roundTrip = r.timeout / 7
		p := r.connect()
		hold := r.acquire(p, "job")
		if time.Sleep(3 * r.timeout); len(p.wires) > 1 {
			return errors.New("the Locker has reconnected")
		}
		return lost(hold)
	})
}

func TestCallsFailFastWithoutAHold(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		hold := r.acquire(p, "job")
		p.set(closed)
		time.Sleep(time.Second)
		began := time.Now()
		released := hold.Release(r.t.Context())
		_, tried := p.TryAcquire(r.t.Context(), "job")
		if took := time.Since(began); !errors.Is(released, zk.ErrNoServer) || !errors.Is(tried, zk.ErrNoServer) ||
			took > 2*time.Second {
			return fmt.Errorf("after %v: %v, %v", took, released, tried)
		}
		p.set(none)
		return p.Do(r.t.Context(), "job", noWork)
	})
}

func TestRebuiltServer(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		r.must(p.Do(r.t.Context(), "job", noWork))
		old := r.server.Load()
		r.startServer()
		old.stop()
		ctx, cancel := context.WithTimeout(r.t.Context(), r.timeout+3*time.Second)
		defer cancel()
		return p.Do(ctx, "job", noWork)
	}, func(b *Backend) { b.transport.patience = func() time.Duration { return forever } })
}

// The release falls into the outage, so the waiter depends on its restored watch.
func TestWaiterKeepsItsPlaceAcrossAReconnect(t *testing.T) {
	safeguard(t, func(r *rig) error {
		holder, first, second := r.connect(), r.connect(), r.connect()
		hold, order := r.acquire(holder, "job"), make(chan process, 2)
		for _, p := range []process{first, second} {
			go p.Do(r.t.Context(), "job", func(context.Context, int64) error { order <- p; return nil })
			r.settle()
		}
		first.set(closed)
		r.must(hold.Release(r.t.Context()))
		time.Sleep(r.timeout / 2)
		if first.set(none); <-order != first || <-order != second {
			return errors.New("the second waiter has overtaken the first")
		}
		return nil
	})
}

// The requests of the calls fill the library's queue during a slow handshake, so it drops its request to close.
func TestCloseDuringAReconnectEndsTheSession(t *testing.T) {
	for _, libraryOnly := range []bool{false, true} {
		err := run(t, func(r *rig) error {
			r.timeout = 30 * time.Second
			p := r.connect()
			transport, library := p.backend.transport, p.backend.transport.library
			if libraryOnly {
				p.backend.transport = nil
			}
			hold := r.acquire(p, "job")
			transport.dial = func(network, address string, timeout time.Duration) (net.Conn, error) {
				time.Sleep(6 * time.Second)
				return p.dial(network, address, timeout)
			}
			p.set(closed)
			p.set(none)
			r.settle()
			for i := range 20 {
				go p.Do(r.t.Context(), fmt.Sprint(i), noWork)
			}
			r.settle()
			go hold.Release(r.t.Context())
			r.settle()
			_ = p.Close()
			library.Close()
			time.Sleep(2 * r.timeout)
			return wantFree(r, "job")
		}, func(*Backend) {})
		if (err != nil) != libraryOnly {
			t.Errorf("closing only the library: %v; a rival gets %v", libraryOnly, err)
		}
	}
}

func TestDialerWithoutATimeout(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		var hung atomic.Bool
		p.backend.transport.dial = func(network, address string, timeout time.Duration) (net.Conn, error) {
			if !hung.Swap(true) {
				<-r.t.Context().Done()
			}
			return p.dial(network, address, timeout)
		}
		p.set(closed)
		p.set(none)
		ctx, cancel := context.WithTimeout(r.t.Context(), r.timeout)
		defer cancel()
		return p.Do(ctx, "job", noWork)
	})
}

// DNS keeps its order, and is silent together with the server.
func TestFrozenAddressOfAHostIsSkipped(t *testing.T) {
	safeguard(t, func(r *rig) error {
		var silent atomic.Bool
		r.lookup = func(ctx context.Context, _ string) ([]string, error) {
			if silent.Swap(false) {
				<-ctx.Done()
			}
			return []string{"127.0.0.1", "127.0.0.2"}, ctx.Err()
		}
		return throughoutAPeriod(r, r.timeout/10, nil, func(p process) {
			silent.Store(true)
			p.freezeServer()
		})
	}, func(b *Backend) { b.transport.addresses.hosts[0].ips.Store(&[]string{"127.0.0.1"}) })
}

func TestHostGetsANewAddress(t *testing.T) {
	safeguard(t, func(r *rig) error {
		var lookups atomic.Int32
		r.lookup = func(context.Context, string) ([]string, error) {
			return []string{fmt.Sprint("127.0.0.", lookups.Add(1))}, nil
		}
		return throughoutAPeriod(r, r.timeout, nil, process.freezeServer)
	})
}

func TestNewAddressIsFoundWhileTheOldOneIsSilent(t *testing.T) {
	safeguard(t, func(r *rig) error {
		var moved atomic.Bool
		r.lookup = func(context.Context, string) ([]string, error) {
			time.Sleep(r.roundTrip)
			if moved.Load() {
				return []string{"127.0.0.2"}, nil
			}
			return []string{"127.0.0.1"}, nil
		}
		p := r.connect()
		hold := r.acquire(p, "job")
		moved.Store(true)
		p.removeServer()
		time.Sleep(r.timeout)
		return lost(hold)
	}, func(b *Backend) { b.transport.addresses.hosts[0].resolving.Store(true) })
}

// movedSession answers transactions as ZooKeeper 3.5 does, until the connection is replaced.
type movedSession struct {
	Client
	transport *transport
	stale     *conn
}

func (c movedSession) Multi(ops ...any) ([]zk.MultiResponse, error) {
	if c.transport.connection() == c.stale {
		return []zk.MultiResponse{{Error: zk.ErrSessionMoved}}, zk.ErrSessionMoved
	}
	return c.Client.Multi(ops...)
}

func TestMovedSessionIsTakenBack(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		b := p.backend
		b.Client = movedSession{b.Client, b.transport, b.transport.connection()}
		hold := r.acquire(p, "job")
		time.Sleep(r.timeout)
		return lost(hold)
	})
}
