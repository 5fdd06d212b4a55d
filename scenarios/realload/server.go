// Package realload measures a real Redis or ZooKeeper: its service times, and built-in locks under load. Everything
// that it writes there has a random name, and is removed.
package realload

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// Server is a real server.
type Server struct {
	Kind    string // scenarios.RedisMachine or scenarios.ZooKeeperMachine
	Address string // host:port; for Redis also the path of a socket, or a redis:// URL
}

// patience bounds connecting, a request, and the clean-up.
const patience = 5 * time.Second

// session is one use of a server, with names of its own.
type session interface {
	// lockName is a key or path that nobody else uses.
	lockName() string
	// connect gives one more client its connection.
	connect(ctx context.Context, environment *impl.Environment) error
	// ping makes the cheapest request.
	ping(ctx context.Context) error
	// calibrate measures each service time once.
	calibrate(ctx context.Context, probe time.Duration) (scenarios.Profile, error)
	// close disconnects all clients and removes what they wrote.
	close(ctx context.Context) error
}

// use runs f in a session. sent, if not nil, is told of each request of a client.
func (s Server) use(ctx context.Context, sent func(), f func(session) error) error {
	open := openRedis
	if s.Kind == scenarios.ZooKeeperMachine {
		open = openZooKeeper
	}
	name := "picklock-" + strings.ToLower(rand.Text())
	opened, err := open(ctx, s.Address, name, sent)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Kind, err)
	}
	err = f(opened)
	cleanUp, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	if left := opened.close(cleanUp); left != nil {
		err = errors.Join(err, fmt.Errorf("cannot clean up; remove what has %s in its name: %w", name, left))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", s.Kind, err)
	}
	return nil
}

// RoundTrip is the mean time of a request to the idle server.
func (s Server) RoundTrip(ctx context.Context) (trip time.Duration, err error) {
	err = s.use(ctx, nil, func(opened session) error {
		trips := make([]time.Duration, 5) // their median ignores a passing disturbance
		for i := range trips {
			if trips[i], err = alone(ctx, 100*time.Millisecond, func() error { return opened.ping(ctx) }); err != nil {
				return err
			}
		}
		trip = median(trips)
		return nil
	})
	return trip, err
}

// alone is the mean time of a request that finds the server idle. Its threads must then wake up, as they must for
// most requests of a lock.
func alone(ctx context.Context, span time.Duration, request func() error) (time.Duration, error) {
	var sum time.Duration
	n, err := repeat(ctx, span, 1, func(int) error {
		time.Sleep(time.Millisecond)
		defer func(start time.Time) { sum += time.Since(start) }(time.Now())
		return request()
	})
	return sum / time.Duration(n), err
}

func median(values []time.Duration) time.Duration {
	slices.Sort(values)
	return values[len(values)/2]
}

// countedConn tells of each write. Both client libraries write one request at a time.
type countedConn struct {
	net.Conn

	wrote func(p []byte)
}

func (c countedConn) Write(p []byte) (int, error) {
	c.wrote(p)
	return c.Conn.Write(p)
}

type silence struct{}

func (silence) Printf(string, ...any) {}
