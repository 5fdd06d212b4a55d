// Package servers knows what faults do to a Redis and to a ZooKeeper, and runs either of them in real time for programs
// in any language, with the same server, network and faults as in a simulated run.
package servers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// Server is one server in real time. Serve lets it run.
type Server struct {
	World     *sim.World
	Redis     *redis.Machine     // nil where it is a ZooKeeper
	ZooKeeper *zookeeper.Machine // nil where it is a Redis

	node     *sim.Node
	clients  []*sim.Node
	injector *faults.Injector
	behind   string // the address of the server that is behind this one; "" = it answers by itself
}

// Struck is told of a fault and of the machine that it strikes, which is empty for a connection.
type Struck func(fault faults.Fault, machine string)

// The names of the servers in faults.
const (
	Redis     = "redis"
	ZooKeeper = "zookeeper"
)

// NewRedis makes an empty Redis for clients of these names, with the hooks of the options. struck, when set, is told of
// each fault that strikes, before its effect.
func NewRedis(clients []string, options redis.Options, struck Struck) (*Server, error) {
	s := newServer()
	options.Name = Redis
	m := redis.NewMachine(s.World, options)
	m.KeepJournal()
	s.Redis, s.node = m, m.Node()
	return s, s.arm(clients, faults.InjectorOptions{
		Act:        func(_ string, fault *faults.Fault) bool { return StrikeRedis(m, *fault) },
		FailScript: func(_ string, conn uint64, n int64, strike func() bool) { m.FailScript(conn, n, strike) },
	}, struck)
}

// NewZooKeeper makes an empty ZooKeeper, as NewRedis does a Redis.
func NewZooKeeper(clients []string, options zookeeper.Options, struck Struck) (*Server, error) {
	s := newServer()
	options.Name = ZooKeeper
	options.ClientIP = cmp.Or(options.ClientIP, "127.0.0.1")
	m := zookeeper.NewMachine(s.World, options)
	s.ZooKeeper, s.node = m, m.Node()
	return s, s.arm(clients, faults.InjectorOptions{
		Act: func(machine string, fault *faults.Fault) bool {
			return StrikeZooKeeper(m, s.World.Node(machine), *fault)
		},
	}, struck)
}

// NewRelay stands in front of the Redis at an address, for clients of these names. What happens between them and that
// server can go wrong, see NewRedis.
func NewRelay(clients []string, address string, struck Struck) (*Server, error) {
	s := newServer()
	s.behind = address
	relay := &sim.Relay{RelayProtocol: redis.Protocol{}, Address: address}
	s.node = s.World.NewNode(sim.NodeConfig{Name: Redis, Service: relay})
	return s, s.arm(clients, faults.InjectorOptions{}, struck)
}

func newServer() *Server {
	s := &Server{}
	s.World = sim.NewLive(sim.Config{Taps: []sim.Tap{func(point sim.Point, m *sim.Message) { s.injector.Tap(point, m) }}})
	return s
}

func (s *Server) arm(clients []string, options faults.InjectorOptions, struck Struck) error {
	if len(clients) == 0 {
		return errors.New("want at least one")
	}
	for _, name := range clients {
		fault, err := faults.Parse("pause " + name + " for 1s at start")
		if err != nil || fault.Node.IsRole() || s.World.Node(name) != nil {
			return fmt.Errorf("%q cannot be the name of a client: want different names such as c1", name)
		}
		s.clients = append(s.clients, s.World.NewNode(sim.NodeConfig{Name: name}))
	}
	if struck != nil {
		options.Struck = func(_ int, fault faults.Fault, machine string) { struck(fault, machine) }
	}
	s.injector = faults.NewInjector(s.World, nil, options)
	return nil
}

// Serve lets programs in until ctx ends, which is no error: whoever connects to a listener is the client of that place.
func (s *Server) Serve(ctx context.Context, listeners []net.Listener) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	failed := make(chan error, len(listeners))
	for i, listener := range listeners {
		go func() {
			if err := s.clients[i].Forward(ctx, listener, s.node); err != nil {
				failed <- err
				stop()
			}
		}()
	}
	if err := s.World.Serve(ctx); err != nil {
		return err
	}
	select {
	case err := <-failed:
		return err
	default:
		return nil
	}
}

// Inject arms the fault that a line says. Times and numbers count from now, and a line without a moment means now. It
// may be called from any goroutine, also before Serve. No request that is sent once armed is closed can be missed.
func (s *Server) Inject(line string) (armed <-chan struct{}, err error) {
	done := make(chan struct{})
	if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
		close(done)
		return done, nil
	}
	fault, err := faults.Parse(line)
	if err != nil {
		var now error
		if fault, now = faults.Parse(line + " at start"); now != nil {
			return nil, err
		}
	}
	if err := s.check(fault); err != nil {
		return nil, err
	}
	s.clients[0].Process().Do(0, func() {
		now := s.World.Now()
		for i := range fault.When {
			if fault.When[i].Moment == faults.AtTime {
				fault.When[i].At += now
			}
		}
		s.injector.Add(faults.Plan{fault})
		s.World.At(now, func() { close(done) }) // behind what the fault does now
	})
	return done, nil
}

// check refuses what can only happen to a simulated client, or what only such a one could tell.
func (s *Server) check(fault faults.Fault) error {
	clients := make([]string, len(s.clients))
	for i, client := range s.clients {
		clients[i] = client.Name()
	}
	server := s.node.Name()
	for _, name := range fault.Mentions() {
		if string(name) != server && !slices.Contains(clients, string(name)) {
			return fmt.Errorf("there is no %q here: write %s, or %s for any client", name, server, clients[0])
		}
	}
	for _, trigger := range fault.When {
		if trigger.Call != 0 || trigger.Moment == faults.AtDeadline || trigger.Moment == faults.InSection {
			return fmt.Errorf("%q: the server does not know the lock: write \"on %s before COMMAND\"", trigger, clients[0])
		}
	}
	struck, kind := string(fault.Node), fault.Kind
	needs := func(part faults.Topology) bool { return kind.Needs()&part != 0 }
	if s.behind != "" && (kind.SetsClock() || kind.StrikesProgram() || needs(faults.WithSimulatedServer) || fault.Empty) {
		return fmt.Errorf("%s: the Redis at %s is an external server: only requests and replies can fail", kind,
			s.behind)
	}
	switch {
	case needs(faults.WithSimulatedClients):
		return fmt.Errorf("%s happens inside a client, which is an external program here", fault.Kind)
	case needs(faults.WithReplicas):
		return errors.New("this server has no replicas")
	case needs(faults.WithCluster):
		return errors.New("this server is not part of a cluster")
	case needs(faults.WithRedis) && server != Redis:
		return fmt.Errorf("%s is for a Redis", fault.Kind)
	case needs(faults.WithZooKeeper):
		if server != ZooKeeper || struck == server {
			return fmt.Errorf("only a ZooKeeper client has a session: expire session of %s", clients[0])
		}
		return nil
	}
	switch link := fault.Link; {
	case kind == faults.Drop && link == (faults.Link{}):
	case struck != "" && struck != server:
		return fmt.Errorf("%s is an external program here: only %s can %s", struck, server, fault.Kind)
	case struck == "" && (string(link.From) == server) == (string(link.To) == server),
		kind != faults.Cut && kind != faults.Slow && kind != faults.Drop && string(link.From) == server:
		return fmt.Errorf("%s: want %s>%s", link, clients[0], server)
	}
	return nil
}
