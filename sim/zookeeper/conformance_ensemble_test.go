package zookeeper_test

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// ensemble is three servers under test. They are known by what they were when the test began: 0 led, 1 and 2 followed.
type ensemble interface {
	target
	dialTo(server int) (net.Conn, error)
	// stop ends a server, start has it come back with its data.
	stop(server int)
	start(server int)
	// modes says what the servers are now: leader, follower, or nothing if they serve nobody.
	modes() []string
}

// TestConformanceEnsemble holds three of this package's servers to scripts that were recorded from three of ZooKeeper
// 3.8.0.
func TestConformanceEnsemble(t *testing.T) {
	datadriven.Walk(t, filepath.Join("testdata", "ensemble"), func(t *testing.T, path string) {
		synctest.Test(t, func(t *testing.T) {
			r := newRunner(t, startOurEnsemble(t))
			datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string { return r.run(d.Input) })
		})
	})
}

// TestConformanceEnsembleRecorded holds the recorded replies to an ensemble of the ZooKeeper that is installed. With
// -rewrite it records.
func TestConformanceEnsembleRecorded(t *testing.T) {
	datadriven.Walk(t, filepath.Join("testdata", "ensemble"), func(t *testing.T, path string) {
		onRealEnsemble(t, path, func(r *runner, d *datadriven.TestData) string { return r.run(d.Input) })
	})
}

// silence is the panic of a runner whose real ensemble does not reply.
type silence string

// onRealEnsemble runs a file of scripts. On a busy machine a real ensemble sometimes leaves a sync unanswered, so
// silence starts the file again on new servers. A different reply fails at once.
func onRealEnsemble(t *testing.T, path string, run func(*runner, *datadriven.TestData) string) {
	const attempts = 6
	var silent silence
	for range attempts {
		silent = ""
		t.Run("attempt", func(t *testing.T) {
			r := newRunner(t, startRealEnsemble(t))
			r.base = 1 << 32 // the first leader's
			datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) (replies string) {
				defer func() {
					if cause := recover(); cause != nil {
						if silent, _ = cause.(silence); silent == "" {
							panic(cause)
						}
					}
				}()
				if replies = d.Expected; silent == "" {
					replies = run(r, d)
				}
				return replies
			})
		})
		if silent == "" {
			return
		}
		t.Log(silent)
	}
	t.Fatalf("the ensemble fell silent %d times", attempts)
}

// asOne are scripts for one server that an ensemble has to answer alike, with the sessions spread over its servers.
// That of deletes is not among them: it has a check outside of a multi, which no client sends, and on which an ensemble
// of ZooKeeper hangs up.
var asOne = []string{"acl", "create", "data", "multi", "paths", "watches"}

// answersAsOne holds an ensemble to what one server has answered.
func answersAsOne(t *testing.T, r *runner, name, other string) {
	r.spread = true
	datadriven.RunTest(t, filepath.Join("testdata", "conformance", name+".txt"),
		func(_ *testing.T, d *datadriven.TestData) string { return script(r, d, other) })
}

// TestConformanceEnsembleAsOne has three of this package's servers answer as one.
func TestConformanceEnsembleAsOne(t *testing.T) {
	for _, name := range asOne {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { answersAsOne(t, newRunner(t, startOurEnsemble(t)), name, "real") })
		})
	}
}

// TestConformanceEnsembleAsOneReal shows that the scripts ask nothing to which an ensemble of ZooKeeper has another
// answer.
func TestConformanceEnsembleAsOneReal(t *testing.T) {
	for _, name := range asOne {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join("testdata", "conformance", name+".txt")
			onRealEnsemble(t, path, func(r *runner, d *datadriven.TestData) string {
				r.spread = true
				return script(r, d, "ours")
			})
		})
	}
}

// ensembleTick is so long that no session ends while processes start.
const ensembleTick = 2 * time.Second

// ourEnsemble is three of this package's servers behind connections in memory.
type ourEnsemble struct {
	*ourServer // the first, which has all that a target needs
	servers    []*ourServer
}

func startOurEnsemble(t *testing.T) *ourEnsemble {
	world := sim.NewLive(sim.Config{})
	client := world.NewNode(sim.NodeConfig{Name: "client"})
	e := &ourEnsemble{}
	var machines []*zookeeper.Machine
	for i := range 3 {
		machine := zookeeper.NewMachine(world, zookeeper.Options{
			Name: fmt.Sprintf("zookeeper%d", i+1), Settings: zookeeper.Settings{Tick: ensembleTick, CounterSticks: true},
			ClientIP: "127.0.0.1",
		})
		machines = append(machines, machine)
		e.servers = append(e.servers, &ourServer{
			machine: machine, client: client, accept: make(chan net.Conn), closed: make(chan struct{}),
		})
	}
	zookeeper.NewEnsemble(machines...)
	e.ourServer = e.servers[0]
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 4)
	for _, s := range e.servers {
		go func() { done <- client.Forward(ctx, s, s.machine.Node()) }()
	}
	go func() { done <- world.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		for range cap(done) {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
	return e
}

func (e *ourEnsemble) dialTo(server int) (net.Conn, error) { return e.servers[server].dial() }

func (e *ourEnsemble) stop(server int) {
	s := e.servers[server]
	s.do(func() { s.machine.Node().Crash(false) })
	for _, conn := range s.open {
		_ = conn.Close()
	}
	s.open = nil
}

func (e *ourEnsemble) start(server int) {
	s := e.servers[server]
	s.do(func() { s.machine.Node().Restart(false) })
}

func (e *ourEnsemble) modes() (modes []string) {
	e.do(func() {
		for _, s := range e.servers {
			modes = append(modes, s.machine.Mode())
		}
	})
	return modes
}

// realEnsemble is three ZooKeeper processes. The first led when they began.
type realEnsemble struct {
	*realServer
	servers []*realServer
}

func startRealEnsemble(t *testing.T) *realEnsemble {
	long.ForChange(t)
	long.SkipUnderRace(t)
	e := &realEnsemble{}
	for _, member := range realserver.NewNetwork(t).Ensemble(ensembleTick, realSettings(time.Minute)...) {
		e.servers = append(e.servers, &realServer{member})
	}
	// Among equals, the member with the highest number leads. It has the highest address, and comes first here.
	slices.SortFunc(e.servers[1:], func(a, b *realServer) int { return strings.Compare(b.Direct, a.Direct) })
	e.realServer = e.servers[0]
	return e
}

func (e *realEnsemble) dialTo(server int) (net.Conn, error) { return e.servers[server].dial() }
func (e *realEnsemble) stop(server int)                     { e.servers[server].Kill() }
func (e *realEnsemble) start(server int)                    { e.servers[server].start() }

func (e *realEnsemble) modes() (modes []string) {
	for _, s := range e.servers {
		modes = append(modes, s.Stat("Mode"))
	}
	return modes
}

// lead changes an ensemble, or says what its servers are.
func (r *runner) lead(words []string) {
	e := r.on.(ensemble)
	server := 0
	if len(words) > 1 {
		server = int(words[1][0] - '0')
	}
	switch words[0] {
	case "stop":
		e.stop(server)
		for _, s := range r.sessions { // order-free: the connections are gone
			s.wire = nil
		}
	case "start":
		e.start(server)
	}
	for limit := time.Now().Add(6 * patience); time.Now().Before(limit); time.Sleep(100 * time.Millisecond) {
		modes := e.modes()
		leaders, followers := 0, 0
		for _, mode := range modes {
			switch mode {
			case "leader":
				leaders++
			case "follower":
				followers++
			}
		}
		if words[0] == "stop" && modes[server] != "" {
			continue
		}
		if leaders == 1 && (followers == 2 || followers == 1 && words[0] != "start") {
			r.print("%d leader, %d followers", leaders, followers)
			return
		}
	}
	r.print("the servers do not agree: %q", e.modes())
}

// catchUp waits until the server of a session has carried out all that any client knows of, and shows the events.
func (r *runner) catchUp(s *session) {
	for {
		s.xid++
		var w writer
		w.int(s.xid)
		w.int(9)
		w.string("/")
		s.wire.send(w.b)
		for {
			frame := r.next(s, true)
			if frame == nil {
				return
			}
			in := &reader{b: frame}
			if xid, zxid := in.int(), in.long(); xid != s.xid {
				r.showEvent(s, frame)
				continue
			} else if zxid >= r.newest {
				return
			}
			break
		}
	}
}
