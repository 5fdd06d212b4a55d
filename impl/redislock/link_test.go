package redislock

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
)

// link is a miniredis in simulated time, behind connections that a test can disturb.
type link struct {
	*miniredis.Miniredis
	t *testing.T

	// Each of these hits the next script.
	dropReply, dropRequest, delayRequest atomic.Bool
	// dropMessages silences the next connection that receives a published message.
	dropMessages atomic.Bool

	// deaf drops the replies to all scripts, and latency delays all replies.
	deaf    atomic.Bool
	latency atomic.Int64

	scripts, subscriptions atomic.Int64

	outage, outages atomic.Int32 // the present kind, and how many have begun
	resets          atomic.Bool  // whether the latest closed its connections
}

// outage is a fault of the whole link. The connections that it hits never recover.
type outage int32

const (
	noOutage outage = iota
	closedConnections
	droppedPackets
)

func (l *link) begin(kind outage) {
	l.outage.Store(int32(kind))
	l.outages.Add(1)
	l.resets.Store(kind == closedConnections)
}

func (l *link) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	switch outage(l.outage.Load()) {
	case closedConnections:
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	case droppedPackets:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	conn, err := l.Dial()
	return &linkConn{Conn: conn, link: l, outages: l.outages.Load()}, err
}

const requestDelay = 2 * time.Second

func withLink(t *testing.T, test func(*testing.T, *link)) {
	synctest.Test(t, func(t *testing.T) {
		l := &link{Miniredis: miniredis.NewMiniRedis(), t: t}
		t.Cleanup(func() {
			l.Close()
			time.Sleep(time.Hour) // for the retries in the background to end
		})
		test(t, l)
	})
}

// client has go-redis's default timeouts. Its pool is never full, since go-redis shares that timer between tests.
func (l *link) client(maxRetries int) *redis.Client {
	return l.clientWith(redis.Options{MaxRetries: maxRetries})
}

func (l *link) clientWith(o redis.Options) *redis.Client {
	o.Addr, o.PoolSize, o.Protocol, o.DisableIdentity = "127.0.0.1:1", cmp.Or(o.PoolSize, 1000), 2, true
	if o.Dialer == nil {
		o.Dialer = l.dial
	}
	client := redis.NewClient(&o)
	l.t.Cleanup(func() { _ = client.Close() })
	return client
}

// beside returns an independent link to the same server.
func (l *link) beside() *link { return &link{Miniredis: l.Miniredis, t: l.t} }

type linkConn struct {
	net.Conn
	link           *link
	broken, silent bool
	outages        int32 // before it was opened
}

func (c *linkConn) Write(request []byte) (int, error) {
	if c.outages != c.link.outages.Load() {
		c.broken = c.link.resets.Load()
		if c.broken {
			return 0, io.EOF
		}
		return len(request), nil
	}
	if bytes.Contains(request, []byte("subscribe")) {
		c.link.subscriptions.Add(1)
	}
	if bytes.Contains(request, []byte("EVALSHA")) || bytes.Contains(request, []byte(backend.RenewScript)) {
		c.link.scripts.Add(1)
		c.broken = c.link.dropReply.Swap(false) || c.link.deaf.Load()
		if c.link.dropRequest.Swap(false) {
			return len(request), nil
		} else if c.link.delayRequest.Swap(false) {
			time.Sleep(requestDelay)
		}
	}
	return c.Conn.Write(request)
}

func (c *linkConn) Read(reply []byte) (int, error) {
	for {
		n, err := c.Conn.Read(reply)
		time.Sleep(time.Duration(c.link.latency.Load()))
		if c.broken {
			return 0, io.EOF
		}
		c.silent = c.silent || bytes.Contains(reply[:n], []byte("message")) && c.link.dropMessages.Swap(false)
		if err != nil || !c.silent {
			return n, err
		}
	}
}

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}
