package runner

import (
	"context"
	"net"
	"sync/atomic"
	"time"
)

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// redisDialer is for the go-redis clients of a built-in lock.
//
// A lock on several servers has requests that fail in the same instant. go-redis retries them after timers of the
// runtime, which fire in no fixed order outside the instrumented build. So connection n reports a failure n nanoseconds
// late, and the retries do not race for connections. The scenario must ask for this, so that a run that was saved
// without it keeps its trace.
func (c *client) redisDialer() dialFunc {
	process := c.process
	if !c.run.scenario.StaggerFailures {
		return process.Dial
	}
	var dials atomic.Int64
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn := staggeredConn{machine: process.Context(), delay: time.Duration(dials.Add(1))}
		var err error
		conn.Conn, err = process.Dial(ctx, network, address)
		if err != nil {
			return nil, conn.stagger(err)
		}
		return conn, nil
	}
}

type staggeredConn struct {
	net.Conn

	machine context.Context
	delay   time.Duration
}

func (c staggeredConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	return n, c.stagger(err)
}

func (c staggeredConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.stagger(err)
}

func (c staggeredConn) stagger(err error) error {
	if err != nil && c.machine.Err() == nil {
		time.Sleep(c.delay) //nolint:forbidigo // this is the simulated clock that go-redis uses
	}
	return err
}
