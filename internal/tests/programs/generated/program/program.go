// Package program makes the program that a point describes.
//
// A test tells harmless code from the rest by its file, so all of it is in surroundings.go. keys.go names the keys.
package program

import (
	"context"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

const period = time.Hour

// Entry declares the Go program of a point, and gives it the point's name.
func Entry(p point.Point) (impl.Entry, error) {
	switch {
	case p.IsLibrary():
		return library(p).Entry(p.String())
	case p.Has("loop"):
		return leader(p).Entry(p.String())
	}
	return job(p).Entry(p.String())
}

// Servers is how many the program uses.
func Servers(p point.Point) int {
	if p.Has("servers3") {
		return 3
	}
	return 1
}

// declaredLease is the TTL of the lock, or the timeout of its session.
func declaredLease(p point.Point) time.Duration {
	switch {
	case p.Has("claim"):
		return period
	case p.Has("lease5s"):
		return 5 * time.Second
	case p.Has("lease10m"):
		return 10 * time.Minute
	case p.IsLibrary() && p.OnZooKeeper():
		return 4 * time.Second
	case p.IsLibrary():
		return time.Second
	}
	return 30 * time.Second
}

// outerLease is the TTL of the first lock that a call takes.
func outerLease(p point.Point) time.Duration {
	if p.Has("twoleases") {
		return 4 * declaredLease(p)
	}
	return declaredLease(p)
}

// longest is the length of one piece of work.
func longest(p point.Point) time.Duration {
	all := declaredLease(p) / 10
	switch {
	case p.Has("bug-shortlease"):
		all = outerLease(p) * 9 / 5
	case p.Has("longwork"):
		all = declaredLease(p) * 9 / 5
	case p.Has("halfwork"):
		all = declaredLease(p) / 2
	}
	if p.Has("pieces") {
		return all / pieces
	}
	return all
}

func job(p point.Point) picklock.Job {
	j := picklock.Job{
		Lease: declaredLease(p), Longest: longest(p), ZooKeeper: p.OnZooKeeper(), Servers: Servers(p),
		Stops: p.Has("stops"), FailsOpen: p.Has("failsopen"), Fenced: p.Has("fenced"),
		New: func(m *picklock.Machine) (func(context.Context) error, error) { return processOf(p, m).call, nil },
	}
	if p.Has("periodic", "claim") {
		j.Every = period
	}
	if p.Has("handler") {
		j.Concurrent = true
		j.Calls = []picklock.Call{{Entry: "pay", Inputs: []string{"order-1"}}, {Entry: "pay", Inputs: []string{"order-2"}}}
		if p.Has("entries") {
			j.Calls[1] = picklock.Call{Entry: "settle", Inputs: []string{"order-1"}}
		}
		j.Invariant = func(ctx context.Context, m *picklock.Machine) error { return processOf(p, m).invariant(ctx) }
	}
	return j
}

func leader(p point.Point) picklock.Leader {
	return picklock.Leader{
		Lease: declaredLease(p), Within: 3*declaredLease(p) + 10*time.Second,
		ZooKeeper: p.OnZooKeeper(), Servers: Servers(p),
		New: func(m *picklock.Machine) (func(context.Context) error, error) { return processOf(p, m).loop, nil },
	}
}

func library(p point.Point) picklock.Lock {
	l := picklock.Lock{
		Lease: declaredLease(p), ZooKeeper: p.OnZooKeeper(), Servers: Servers(p),
		Renews: p.Has("watchdog", "stops"), Extends: p.Has("extends"),
		Reentrant: p.Has("reentrant"), SharedHandle: p.Has("threads"),
		New: func(m *picklock.Machine) (picklock.Mutex, error) { return newMutex(processOf(p, m), m), nil },
	}
	if p.Has("semaphore") {
		l.Permits = 2
	}
	return l
}

// process is what the threads of one machine share.
type process struct {
	point.Point

	twin  point.Point
	m     *picklock.Machine
	lease time.Duration
	life  context.Context
	// servers have the locks, and side has everything else. Both are nil on ZooKeeper.
	servers []*redis.Client
	side    *redis.Client
	session *zk.Conn
	tokens  chan string // see feedTokens
}

func processOf(p point.Point, m *picklock.Machine) *process {
	return picklock.PerProcess(m, "process", func() *process {
		life, end := context.WithCancel(context.Background())
		m.Cleanup(end)
		a := &process{Point: p, twin: p.Twin(), m: m, lease: declaredLease(p), life: life}
		if p.OnRedis() {
			a.connect()
		} else {
			a.openSession()
		}
		if p.Has("declared") {
			m.LockKeys(a.lockPatterns()...)
		}
		if p.Has("tokenfeed") {
			a.feedTokens()
		}
		if p.Has("heartbeat") {
			go a.heartbeat()
		}
		return a
	})
}

func (a *process) connect() {
	open := func(db int) []*redis.Client {
		return a.m.Redises(func(o *redis.Options) { o.DB, o.ContextTimeoutEnabled = db, a.Has("servers3") })
	}
	a.servers = open(0)
	a.side = a.servers[0]
	if a.Has("lockdb") {
		a.servers = open(2)
	}
	if a.Has("otherdb") {
		a.side = open(1)[0]
	}
	a.afterConnect()
}

func (a *process) openSession() {
	if a.session = a.m.ZooKeeper(); !a.Has("ownsession") {
		return
	}
	conn, _, err := zk.Connect(a.m.Servers(), a.m.Lease(), zk.WithLogInfo(false))
	if err != nil {
		panic(err)
	}
	a.session = conn
	a.m.Cleanup(conn.Close)
}

// sleep reports whether ctx is still live afterwards.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
	}
	return ctx.Err() == nil
}
