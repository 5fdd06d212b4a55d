package runner

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/warning"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/timeserver"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// backend is the servers that keep the lock of a run: redises or a zooKeeper. What a run has to know of them is here;
// the recorder follows the lock's record on either.
type backend interface {
	// prepare makes the process ready for the run and returns what is to be done after it.
	prepare() (end func())
	// build adds the server machines to the world.
	build()
	// connect gives a client its link and puts what the lock uses of it into its environment. Elder are the threads that
	// its machine has already.
	connect(c *client, environment *impl.Environment, elder []*client) (link, error)

	// next is the client machine whose turn at the lock is next; "" when nobody waits.
	next() string
	// act has a third party change the data of a server, the server drop a session of a client machine, or a replica take
	// its place. It reports whether there was something to change.
	act(machine string, fault *faults.Fault) bool
	// failScript has a script on a server fail, see faults.InjectorOptions.
	failScript(machine string, conn uint64, n int64, strike func() bool)
	// shortened is by how much earlier the lease of a holder ends if the clock of a server jumps ahead.
	shortened(machine string, by time.Duration) time.Duration

	// injected is told of each fault, and records the allowances that follow from it for these servers.
	injected(fault faults.Fault)
	// available reports whether no server that the lock needs is down for good.
	available() bool
	// contents are the keys on Redis.
	contents() snapshot
	// candidates are the keys or nodes that may be an application's lock.
	candidates() []string
	// remove has a third party delete some of them.
	remove(keys []string)
	// keepsLock reports whether a lock depends on the process of a client machine, which renews it or has its session.
	keepsLock(client *sim.Node) bool
	// census counts what the servers keep for clients, sessionCensus only what ends with a session.
	census() warning.Census
	sessionCensus() warning.Census
	// nextExpiry is sim.Oversleep.Expiry.
	nextExpiry(after time.Duration) (time.Duration, bool)
	// leftovers lists what the servers keep for calls that have ended.
	leftovers() []warning.Leftover
	// endedHold finds the write by which the sender of a request took the hold that it names. It is nil if there is
	// none, or if the servers still have that hold.
	endedHold(idleRequest) *history.Event
	// finish is called when the world has ended.
	finish()
}

// link is a client's way to the servers.
type link interface {
	// open connects before the run begins.
	open(ctx context.Context)
	// settle is told of each error of the lock. It passes the time that the client library takes to settle.
	settle(err error)
	// session is until when the client can rely on its session; false where the servers have none.
	session() (until time.Time, has bool)
	// unused reports whether the client's holds depend on other sessions than this one.
	unused(session uint64) bool
}

// noLink is the link of a thread that uses the lock of another one, and of a lock that connects by itself.
type noLink struct{}

func (noLink) open(context.Context)       {}
func (noLink) settle(error)               {}
func (noLink) session() (time.Time, bool) { return time.Time{}, false }
func (noLink) unused(uint64) bool         { return false }

// timeService is the time server as a machine of the world: its protocol is the real one, its clock the machine's.
type timeService struct {
	node  *sim.Node
	conns []*sim.ServiceConn // all since its start; closing one that is gone does nothing
	asked bool               // it has told a client the time
}

type timeSession struct {
	service *timeService
	conn    *sim.ServiceConn
	session timeserver.Session
	answers []byte
}

func (t *timeService) Accept(conn *sim.ServiceConn) sim.Session {
	t.conns = append(t.conns, conn)
	return &timeSession{service: t, conn: conn}
}

func (t *timeService) Describe(request []byte) []string { return timeserver.Describe(request) }
func (t *timeService) Restart(bool)                     { t.conns = nil }

// stop closes all connections in good order, as the system does for a program that is stopped: its clients read an end
// and no reset.
func (t *timeService) stop() {
	for _, conn := range t.conns {
		conn.Close()
	}
}

func (s *timeSession) Bytes(p []byte) {
	var err error
	s.answers, err = s.session.Answer(s.answers[:0], p, s.service.node.Wall().UnixMilli())
	if len(s.answers) > 0 {
		s.service.asked = true
		s.conn.Write(s.answers)
	}
	if err != nil {
		s.conn.Close()
	}
}

// Command is never used: every client of the time server speaks its protocol.
func (s *timeSession) Command([]string) (any, []byte, bool) {
	return nil, []byte("the time server has a wire protocol only"), false
}

func (s *timeSession) Closed() {}

// storeService is the resource that the lock protects. A write names its token; a token below the highest seen is
// refused, unless the writer has none (0). What was written is known to the recorder alone.
type storeService struct {
	highest int64
	applied func(client string, process int, token int64, accepted bool)
}

type storeSession struct {
	store  *storeService
	client string
}

func (s *storeService) Accept(conn *sim.ServiceConn) sim.Session {
	return &storeSession{s, conn.Client().Name()}
}

func (s *storeService) Describe([]byte) []string { return nil }

func (s *storeService) Restart(empty bool) {
	if empty {
		s.highest = 0
	}
}

// Command executes "READ" or "WRITE process token". Nobody sends anything else: only client.write talks to it.
func (s *storeSession) Command(args []string) (any, []byte, bool) {
	if args[0] == "READ" {
		return "read", []byte("read"), false
	}
	process, _ := strconv.Atoi(args[1])
	token, _ := strconv.ParseInt(args[2], 10, 64)
	accepted := token == 0 || token >= s.store.highest
	s.store.highest = max(s.store.highest, token)
	s.store.applied(s.client, process, token, accepted)
	if accepted {
		return "written", []byte("written"), false
	}
	return "stale", []byte("stale"), false
}

func (s *storeSession) Bytes([]byte) {}
func (s *storeSession) Closed()      {}

// ownerOf is the identity of a client machine; generation rises when it restarts as somebody new, and is then shared
// with nobody.
func ownerOf(s *scenarios.Scenario, number, generation int) impl.Owner {
	switch {
	case s.Identity == scenarios.PrefixIdentity:
		return prefixOwner(number, generation)
	case s.Identity == scenarios.SharedIdentity && generation == 0:
		number = 1
	}
	return impl.Owner{
		Machine: fmt.Sprintf("28-D2-44-0E-%02X-%02X", 0x0D+number>>8, number&0xFF),
		Process: int64(22000 + number + 1000*generation), Thread: 11,
	}
}

// prefixOwner is the identity of a client machine whose text begins with that of the client before: of one process of
// one machine, threads 1, 11, 111 and so on.
func prefixOwner(number, generation int) impl.Owner {
	owner := impl.Owner{Machine: "28-D2-44-0E-0D-01", Process: int64(22001 + 1000*generation)}
	for range number {
		owner.Thread = 10*owner.Thread + 1
	}
	return owner
}

// share gives a younger thread the lock that it has from the eldest, and reports whether there is one.
func (c *client) share(eldest *client) bool {
	if c.run.scenario.Threads == scenarios.SameHandle || c.run.policy.sharesHandle {
		c.lock = eldest.lock
		c.newLock = func() error { return c.awaitHandle(eldest) }
		return true
	}
	shared, ok := eldest.lock.(impl.Shared)
	if ok {
		c.lock = shared.For(c.owner)
	}
	return ok
}
