package zookeeper_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// ourServer is this package's server behind connections in memory.
type ourServer struct {
	machine *zookeeper.Machine
	client  *sim.Node // who connects
	accept  chan net.Conn
	closed  chan struct{}
	open    []net.Conn
}

// startOurs starts a server that ends with the test. It deals with the end of a counter as ZooKeeper 3.8.0 does, or as
// is documented.
func startOurs(t *testing.T, sweep time.Duration, documented bool) *ourServer {
	s := &ourServer{accept: make(chan net.Conn), closed: make(chan struct{})}
	world := sim.NewLive(sim.Config{})
	s.client = world.NewNode(sim.NodeConfig{Name: "client"})
	s.machine = zookeeper.NewMachine(world, zookeeper.Options{
		Name: "zookeeper", ClientIP: "127.0.0.1",
		Settings: zookeeper.Settings{Tick: realTick * time.Millisecond, Sweep: sweep, CounterSticks: !documented},
	})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 2)
	go func() { done <- s.client.Forward(ctx, s, s.machine.Node()) }()
	go func() { done <- world.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		for range cap(done) {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
	return s
}

// Accept, Close and Addr make the server its own listener.
func (s *ourServer) Accept() (net.Conn, error) {
	select {
	case conn := <-s.accept:
		return conn, nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

func (s *ourServer) Close() error {
	select {
	case <-s.closed:
	default:
		close(s.closed)
	}
	return nil
}

func (s *ourServer) Addr() net.Addr { return loopback{} }

// loopback is the address of a connection in memory: the one that a client of the real server has.
type loopback struct{ net.Conn }

func (loopback) Network() string        { return "tcp" }
func (loopback) String() string         { return "127.0.0.1:2181" }
func (l loopback) RemoteAddr() net.Addr { return loopback{} }

func (s *ourServer) dial() (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case s.accept <- loopback{far}:
		s.open = append(s.open, far)
		return near, nil
	case <-s.closed:
		return nil, errors.New("the server is closed")
	}
}

// do runs f while nothing else happens to the server.
func (s *ourServer) do(f func()) {
	done := make(chan struct{})
	s.client.Process().Do(0, func() {
		defer close(done)
		f()
	})
	<-done
}

func (s *ourServer) setCounter(path string, n int32) error {
	err := fmt.Errorf("%s: no such node", path)
	s.do(func() {
		if s.machine.SetCounter(path, n) {
			err = nil
		}
	})
	s.restart()
	return err
}

func (s *ourServer) restart() {
	s.do(func() { s.machine.Node().Restart(false) })
	for _, conn := range s.open { // at once, not when the network has told them
		_ = conn.Close()
	}
	s.open = nil
}
