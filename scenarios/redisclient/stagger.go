package redisclient

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Dialer opens a connection.
type Dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// staggeredDialer opens the go-redis connections of a built-in lock, which never report two failures in one instant.
//
// go-redis retries after timers of the runtime. Outside the instrumented build, two of those with one deadline fire in
// no fixed order, and the retries would race for connections.
type staggeredDialer struct {
	world   *sim.World
	process *sim.Process

	mutex sync.Mutex    // never held across a wait
	free  time.Duration // the first instant that no failure has
}

// Staggered returns the dialer for the built-in lock of a process.
func Staggered(world *sim.World, process *sim.Process) Dialer {
	d := &staggeredDialer{world: world, process: process, free: world.Now()}
	return d.dial
}

func (d *staggeredDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := d.process.Dial(ctx, network, address)
	if err != nil {
		return nil, d.stagger(err)
	}
	return staggeredConn{conn, d}, nil
}

// stagger returns an error in an instant of its own, if need be some nanoseconds late.
func (d *staggeredDialer) stagger(err error) error {
	if err == nil || d.process.Context().Err() != nil {
		return err
	}
	d.process.Turn()
	now := d.world.Now()
	d.mutex.Lock()
	at := max(now, d.free)
	d.free = at + 1
	d.mutex.Unlock()
	time.Sleep(at - now) //nolint:forbidigo // this is the simulated clock that go-redis uses
	return err
}

type staggeredConn struct {
	net.Conn

	dialer *staggeredDialer
}

func (c staggeredConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	return n, c.dialer.stagger(err)
}

func (c staggeredConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.dialer.stagger(err)
}
