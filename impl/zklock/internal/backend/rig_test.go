package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// safeguard checks that a scenario passes, and that it fails with each mutation of the Backend. It runs the client
// library against the simulated server, in simulated time.
func safeguard(t *testing.T, scenario func(*rig) error, mutations ...func(*Backend)) {
	t.Helper()
	if err := run(t, scenario, func(*Backend) {}); err != nil {
		t.Error(err)
	}
	for i, mutate := range mutations {
		if err := run(t, scenario, mutate); err == nil {
			t.Errorf("mutant %d survives", i+1)
		} else {
			t.Logf("mutant %d: %.200v", i+1, err)
		}
	}
}

func run(t *testing.T, scenario func(*rig) error, mutate func(*Backend)) (err error) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, mutate: mutate, timeout: 10 * time.Second, roundTrip: 2 * time.Millisecond}
		t.Cleanup(func() { time.Sleep(time.Minute) }) // the client library ends its goroutines late
		r.startServer()
		err = scenario(r)
	})
	return err
}

type rig struct {
	t         *testing.T
	mutate    func(*Backend)
	clock     clockwork.Clock // of the Lockers; nil for that of the test
	timeout   time.Duration
	roundTrip time.Duration
	service   time.Duration // how long the server takes for each request
	lookup    func(context.Context, string) ([]string, error)
	log       logged
	server    atomic.Pointer[listener]

	skipsIdleSyncs bool
}

// startServer starts an empty server, which gets all new connections.
func (r *rig) startServer() {
	options := zookeeper.Options{Settings: zookeeper.Settings{Tick: 2 * time.Second, Sweep: time.Hour}}
	server, err := servers.NewZooKeeper([]string{"client"}, options, nil)
	r.must(err)
	ctx, stop := context.WithCancel(context.Background())
	l := &listener{make(chan net.Conn), ctx, stop}
	go func() { _ = server.Serve(ctx, []net.Listener{l}) }()
	r.t.Cleanup(stop)
	r.server.Store(l)
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// process is a Locker on a machine of its own.
type process struct {
	*locker.Locker
	*link
	backend *Backend
	counts  *countingClient
}

func testConfig(random io.Reader, timeout time.Duration) Config {
	return Config{
		Random: random, Timing: recipe.Timing{Lease: timeout, Drift: 10_000}, ACL: zk.WorldACL(zk.PermAll),
		Prefix: "lock-", Retry: 50 * time.Millisecond, RetryMax: time.Second,
	}
}

// connect returns a Locker that reaches the server under each of the addresses.
func (r *rig) connect(addresses ...string) process {
	env, l := locker.Production(), &link{rig: r}
	env.Clock = cmp.Or(r.clock, env.Clock)
	runtime := locker.NewRuntime(env, locker.Options{Logger: slog.New(&r.log)})
	b, err := dialBackend(runtime, testConfig(env.Random, r.timeout),
		Ensemble{Servers: append(addresses, "a:1"), Dial: l.dial, Lookup: r.lookup})
	r.must(err)
	counts := &countingClient{Client: b.Client}
	if r.skipsIdleSyncs {
		counts.Client = noIdleSyncs{b.Client}
	}
	b.Client = counts // before the goroutines that read it
	b.start()
	synctest.Wait()
	p := process{locker.New("zklock", runtime, b), l, b, counts}
	library := b.transport.library
	r.t.Cleanup(func() {
		_ = p.Close()
		library.Close()
	})
	r.mutate(b)
	return p
}

// admin returns a plain connection.
func (r *rig) admin() *zk.Conn {
	conn, _, err := zk.Connect([]string{"127.0.0.1"}, r.timeout, zk.WithDialer((&link{rig: r}).dial),
		zk.WithLogger(&transport{}))
	r.must(err)
	r.t.Cleanup(conn.Close)
	return conn
}

func (r *rig) acquire(p process, name string) impl.Hold {
	hold, err := p.Acquire(r.t.Context(), name)
	r.must(err)
	r.t.Cleanup(func() { go hold.Release(context.Background()) })
	return hold
}

// settle lets requests and their consequences finish.
func (r *rig) settle() { time.Sleep(50 * r.roundTrip) }

func lost(hold impl.Hold) error { return context.Cause(hold.Context()) }

func noWork(context.Context, int64) error { return nil }

// logged is a slog.Handler that keeps the errors of its records.
type logged struct {
	slog.Handler
	mutex sync.Mutex
	err   error
}

func (l *logged) Enabled(context.Context, slog.Level) bool { return true }

func (l *logged) Handle(_ context.Context, record slog.Record) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for attribute := range record.Attrs {
		err, _ := attribute.Value.Any().(error)
		l.err = errors.Join(l.err, err)
	}
	return nil
}

// want fails unless an error has been logged since the last call.
func (l *logged) want(target error) error {
	synctest.Wait()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !errors.Is(l.err, target) {
		return fmt.Errorf("the log has %v; want %v", l.err, target)
	}
	l.err = nil
	return nil
}

type countingClient struct {
	Client
	watches, listings, transactions atomic.Int64
}

func (c *countingClient) GetW(path string) ([]byte, *zk.Stat, <-chan zk.Event, error) {
	c.watches.Add(1)
	return c.Client.GetW(path)
}

func (c *countingClient) Children(path string) ([]string, *zk.Stat, error) {
	c.listings.Add(1)
	return c.Client.Children(path)
}

func (c *countingClient) ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error) {
	c.listings.Add(1)
	return c.Client.ChildrenW(path)
}

func (c *countingClient) Multi(ops ...any) ([]zk.MultiResponse, error) {
	c.transactions.Add(1)
	return c.Client.Multi(ops...)
}

type listener struct {
	conns chan net.Conn
	ctx   context.Context
	stop  func()
}

func (l *listener) Addr() net.Addr { return &net.TCPAddr{} }
func (l *listener) Close() error   { l.stop(); return nil }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

type outage int

const (
	none    outage = iota
	closed         // connections are closed, and new ones are refused
	dropped        // packets are dropped, and TCP never repeats them in time
	delayed        // packets are dropped, and TCP repeats them as soon as the outage ends
)

// link is the network of one machine.
type link struct {
	rig *rig

	mutex   sync.Mutex
	outage  outage
	frozen  string // an address that accepts connections and never replies
	removed string // an address whose packets are dropped
	wires   []*wire
}

type wire struct {
	address string
	client  net.Conn
	silent  atomic.Bool
	stalled atomic.Pointer[time.Time] // nothing arrives before this time
}

func (l *link) set(o outage) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.outage = o
	for _, w := range l.wires {
		if o == closed {
			_ = w.client.Close()
		} else if o == dropped {
			w.silent.Store(true)
		}
	}
}

// stall holds back what is sent on the current connection for a while.
func (l *link) stall(length time.Duration) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	until := time.Now().Add(length)
	l.wires[len(l.wires)-1].stalled.Store(&until)
}

// freezeServer stops the server of the current connection.
func (l *link) freezeServer() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	current := l.wires[len(l.wires)-1]
	l.frozen = current.address
	current.silent.Store(true)
}

// removeServer closes the current connection, and drops all further packets to its address.
func (l *link) removeServer() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	current := l.wires[len(l.wires)-1]
	l.removed = current.address
	_ = current.client.Close()
}

func (l *link) dial(_, address string, timeout time.Duration) (net.Conn, error) {
	l.mutex.Lock()
	o := l.outage
	if address == l.removed {
		o = dropped
	}
	l.mutex.Unlock()
	if o == dropped || o == delayed {
		time.Sleep(timeout)
		return nil, errors.New("timeout")
	}
	if time.Sleep(l.rig.roundTrip); o == closed {
		return nil, errors.New("refused")
	}
	client, near := net.Pipe()
	far, accepted := net.Pipe()
	server := l.rig.server.Load()
	select {
	case server.conns <- accepted:
	case <-server.ctx.Done():
		return nil, errors.New("refused")
	}
	w := &wire{address: address, client: near}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	w.silent.Store(address == l.frozen)
	l.wires = append(l.wires, w)
	context.AfterFunc(server.ctx, func() { _, _ = near.Close(), far.Close() })
	go w.carry(far, near, l.rig.roundTrip/2, l.rig.service)
	go w.carry(near, far, l.rig.roundTrip/2, 0)
	return client, nil
}

// carry forwards one direction. Each write is delayed, and takes the service time after the one before it.
func (w *wire) carry(to, from net.Conn, delay, service time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 1<<12)
	go func() {
		for p := range packets {
			if until := w.stalled.Load(); until != nil {
				time.Sleep(time.Until(*until))
			}
			if time.Sleep(max(time.Until(p.due), service)); !w.silent.Load() {
				_, _ = to.Write(p.data)
			}
		}
		if !w.silent.Load() {
			_ = to.Close()
		}
	}()
	defer close(packets)
	for buffer := make([]byte, 64<<10); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		packets <- packet{append([]byte(nil), buffer[:n]...), time.Now().Add(delay)}
	}
}
