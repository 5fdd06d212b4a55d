package realload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/scenarios"
)

type zooKeeperSession struct {
	address, root string
	sent          func()
	admin         *zk.Conn
	clients       []*zk.Conn
}

// The sizes of the probes. A server allows 60 connections from one address by default.
const (
	zooKeeperConns   = 32
	zooKeeperWorkers = 128
	children         = 256
)

const pingFrame = 12 // bytes: a length and a header

var openACL = zk.WorldACL(zk.PermAll)

func openZooKeeper(ctx context.Context, address, name string, sent func()) (session, error) {
	if _, _, err := net.SplitHostPort(address); err != nil || strings.Contains(address, "@") {
		return nil, errors.New("the address is not valid; want host:port")
	}
	s := &zooKeeperSession{address: address, root: "/" + name, sent: sent}
	var err error
	if s.admin, _, err = s.dial(ctx, nil); err != nil {
		return nil, err
	}
	if _, err := s.admin.Create(s.root, nil, 0, openACL); err != nil {
		s.admin.Close()
		return nil, fmt.Errorf("creating %s: %w", s.root, err)
	}
	return s, nil
}

// dial returns a connection that has its session.
func (s *zooKeeperSession) dial(ctx context.Context, sent func()) (*zk.Conn, <-chan zk.Event, error) {
	conn, events, err := zk.Connect([]string{s.address}, 2*patience, zk.WithLogger(silence{}), zk.WithDialer(
		func(network, address string, timeout time.Duration) (net.Conn, error) {
			conn, err := net.DialTimeout(network, address, timeout)
			if err != nil || sent == nil {
				return conn, err
			}
			return countedConn{conn, func(p []byte) {
				if len(p) != pingFrame {
					sent()
				}
			}}, nil
		}))
	if err != nil {
		return nil, nil, err
	}
	for end := time.Now().Add(patience); conn.State() != zk.StateHasSession; time.Sleep(time.Millisecond) {
		if ctx.Err() != nil || time.Now().After(end) {
			conn.Close()
			return nil, nil, cmp.Or(ctx.Err(), fmt.Errorf("%s grants no session to client %d; check the address, "+
				"and the server's maxClientCnxns", s.address, len(s.clients)+1))
		}
	}
	return conn, events, nil
}

func (s *zooKeeperSession) lockName() string { return s.root + "/lock" }

func (s *zooKeeperSession) ping(context.Context) error {
	_, _, err := s.admin.Exists(s.root)
	return err
}

func (s *zooKeeperSession) connect(ctx context.Context, environment *impl.Environment) error {
	environment.Dialed = environment.Clock.Now()
	conn, events, err := s.dial(ctx, s.sent)
	if err != nil {
		return err
	}
	s.clients = append(s.clients, conn)
	environment.ZooKeeper, environment.SessionEvents = conn, zklock.Watch(events, environment.Go).Events()
	return nil
}

func (s *zooKeeperSession) close(ctx context.Context) error {
	defer s.admin.Close()
	defer context.AfterFunc(ctx, s.admin.Close)()
	var group sync.WaitGroup
	for _, conn := range s.clients {
		group.Go(conn.Close)
	}
	group.Wait()
	return s.remove(s.root)
}

func (s *zooKeeperSession) remove(path string) error {
	names, _, err := s.admin.Children(path)
	for _, name := range names {
		err = cmp.Or(err, s.remove(path+"/"+name))
	}
	if err == nil {
		err = s.admin.Delete(path, -1)
	}
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}

// prepare opens the connections of the probes, and gives the root as many children as a long queue has.
func (s *zooKeeperSession) prepare(ctx context.Context) error {
	for len(s.clients) < zooKeeperConns {
		conn, _, err := s.dial(ctx, nil)
		if err != nil {
			return err
		}
		s.clients = append(s.clients, conn)
	}
	var creates []any
	for i := range children {
		creates = append(creates, &zk.CreateRequest{
			Path: s.root + "/lock-" + strconv.Itoa(1e9+i), Acl: openACL, Flags: zk.FlagEphemeral,
		})
	}
	_, err := s.clients[0].Multi(creates...)
	return err
}

// calibrate takes service times from the throughput at saturation, since ZooKeeper does not report its CPU time. With
// many writes in flight a flush is shared and costs next to nothing; a lone write pays for it in full.
func (s *zooKeeperSession) calibrate(ctx context.Context, probe time.Duration) (_ scenarios.Profile, err error) {
	if len(s.clients) == 0 {
		err = s.prepare(ctx)
	}
	cost := func(workers int, request func(*zk.Conn) error) time.Duration {
		if err != nil {
			return 0
		}
		start := time.Now()
		n, failed := repeat(ctx, probe, workers, func(worker int) error { return request(s.clients[worker%zooKeeperConns]) })
		err = failed
		return time.Since(start) / time.Duration(n)
	}
	exists := func(c *zk.Conn) error {
		_, _, err := c.Exists(s.root)
		return err
	}
	set := func(c *zk.Conn) error {
		_, err := c.Set(s.root, nil, -1)
		return err
	}
	read, write := cost(zooKeeperWorkers, exists), cost(zooKeeperWorkers, set)
	list := cost(zooKeeperWorkers, func(c *zk.Conn) error {
		_, _, err := c.Children(s.root)
		return err
	})
	loneRead, readErr := alone(ctx, probe, func() error { return exists(s.admin) })
	loneWrite, writeErr := alone(ctx, probe, func() error { return set(s.admin) })
	err = cmp.Or(err, readErr, writeErr)
	var watched []time.Duration
	cost(1, func(*zk.Conn) error {
		took, err := s.fireWatches(ctx, set)
		watched = append(watched, took)
		return err
	})
	if err != nil {
		return scenarios.Profile{}, err
	}
	return scenarios.Profile{ZooKeeper: scenarios.ZooKeeperTimes{
		Read: read, Write: write, Sync: loneWrite - loneRead - (write - read), Child: (list - read) / children,
		Watch: (median(watched) - loneWrite) / zooKeeperConns,
	}}, nil
}

// fireWatches times a write to the root until every connection has been told of it.
func (s *zooKeeperSession) fireWatches(ctx context.Context, set func(*zk.Conn) error) (time.Duration, error) {
	var watches []<-chan zk.Event
	for _, conn := range s.clients {
		_, _, watch, err := conn.ExistsW(s.root)
		if err != nil {
			return 0, err
		}
		watches = append(watches, watch)
	}
	start := time.Now()
	if err := set(s.admin); err != nil {
		return 0, err
	}
	for _, watch := range watches {
		select {
		case <-watch:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return time.Since(start), nil
}
