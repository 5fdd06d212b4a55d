package redis

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// pair is a primary with a replica as a target. Connections from onReplica on are to the replica.
type pair struct{ primary, replica target }

const onReplica = 11

func (p pair) of(conn int) target {
	if conn >= onReplica && conn < 2*onReplica {
		return p.replica
	}
	return p.primary
}

func (p pair) send(conn int, args []string) { p.of(conn).send(conn, args) }
func (p pair) receive(conn int) string      { return p.of(conn).receive(conn) }
func (p pair) parked(n int)                 { p.primary.parked(n) }

// simulatedPair joins two of this package's servers by a network that delivers what was sent once a command is done.
type simulatedPair struct {
	pair
	wires []*wire
}

// wire carries what one side writes to the other.
type wire struct {
	recorder
	to func([]byte)
}

func newSimulatedPair(now, ofReplica func() time.Time) *simulatedPair {
	one, two := newSimulated(config{now: now}), newSimulated(config{now: ofReplica})
	for _, s := range []*simulated{one, two} {
		s.server.replicate(func() time.Duration { return 0 })
	}
	there, back := &wire{}, &wire{}
	replica := &source{port: there, address: "127.0.0.1", closed: func() {}}
	conn := one.server.connect(1<<20, back)
	conn.address = "127.0.0.1"
	there.to, back.to = conn.Bytes, replica.Bytes
	two.server.follow(replica)
	there.Write(requestOf("PSYNC", "?", "-1"))
	p := &simulatedPair{pair{one, two}, []*wire{there, back}}
	p.deliver()
	return p
}

func (p *simulatedPair) deliver() {
	for moved := true; moved; {
		moved = false
		for _, w := range p.wires {
			if sent := w.written; len(sent) > 0 {
				moved, w.written = true, nil
				w.to(sent)
			}
		}
	}
}

func (p *simulatedPair) send(conn int, args []string) {
	p.pair.send(conn, args)
	p.deliver()
}

// startRealPair starts a redis-server and another one as its replica.
func startRealPair(t *testing.T) pair {
	t.Helper()
	primary := startReal(t, "--repl-diskless-sync-delay", "0")
	replica := startReal(t, "--replicaof", primary.host(), primary.port())
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		primary.send(1000, []string{"INFO", "replication"})
		if strings.Contains(primary.receive(1000), "state=online") {
			return pair{primary, replica}
		}
	}
	t.Fatal("the replica never got to its primary")
	return pair{}
}

// TestReplication holds a pair of this package's servers to replies that were recorded from a pair of redis-servers.
func TestReplication(t *testing.T) {
	replay(t, func(*testing.T) target { return newSimulatedPair(time.Now, time.Now) })
}

// TestReplicationRecorded holds the recorded replies to the redis-server that is installed.
func TestReplicationRecorded(t *testing.T) {
	replay(t, func(t *testing.T) target { return startRealPair(t) })
}

func replay(t *testing.T, start func(*testing.T) target) {
	datadriven.Walk(t, filepath.Join("testdata", "replication"), func(t *testing.T, path string) {
		on := start(t)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			return runScript(t, on, d.Input)
		})
	})
}

// TestReplicaWaitsToBeTold has a replica whose clock is ahead: it hides keys whose lease is over there, and has them
// again when the primary, for which they live, extends them.
func TestReplicaWaitsToBeTold(t *testing.T) {
	now := time.Now()
	ahead := func() time.Time { return now.Add(time.Minute) }
	p := newSimulatedPair(func() time.Time { return now }, ahead)
	got := runScript(t, p, `
		MSET lock a other b
		PEXPIRE lock 10000
		@11 MGET lock other
		@11 KEYS *
		@11 PTTL lock
		@11 EVAL "return {redis.call('exists',KEYS[1]), redis.call('get',KEYS[2])}" 2 lock other
		PEXPIRE lock 100000
		@11 GET lock
		@11 PTTL lock`)
	want := `+OK\r\n
:1\r\n
*2\r\n$-1\r\n$1\r\nb\r\n
*1\r\n$5\r\nother\r\n
:-2\r\n
*2\r\n:0\r\n$1\r\nb\r\n
:1\r\n
$1\r\na\r\n
:40000\r\n
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

// TestReplicationRandom sends random commands to a pair of each kind. What the replicas have then is the same, and the
// same as on their primaries.
func TestReplicationRandom(t *testing.T) {
	long.ForChange(t)
	theirs := startRealPair(t)
	for seed := range uint64(40) {
		ours, generator := newSimulatedPair(time.Now, time.Now), newGenerator(1000+seed)
		for _, args := range [][]string{{"FLUSHALL"}, {"SCRIPT", "FLUSH"}} {
			theirs.send(9, args)
			theirs.receive(9)
		}
		for _, on := range []target{ours, theirs} { // or few commands would take something away
			runScript(t, on, "ZADD z 1 1 2 2 3 x\nRPUSH l 1 2 x\nHSET h f 1 g 2")
		}
		for range 20 {
			var sent []string
			for range 15 {
				_, args := generator.next()
				if slices.Contains([]string{"MULTI", "WATCH"}, args[0]) {
					continue // one connection is enough here
				}
				sent = append(sent, fmt.Sprintf("%q", args))
				for _, on := range []target{ours, theirs} {
					on.send(1, args)
					on.receive(1)
				}
			}
			for _, on := range []target{ours, theirs} {
				on.send(1, []string{"WAIT", "1", "5000"})
				if n := on.receive(1); n != ":1\r\n" {
					t.Fatalf("seed %d: WAIT says %q", seed, n)
				}
			}
			want := contentsOf(theirs, 1)
			for name, got := range map[string]string{
				"our primary": contentsOf(ours, 1), "our replica": contentsOf(ours, onReplica),
				"their replica": contentsOf(theirs, onReplica),
			} {
				if got != want && !withinASecond(got, want) {
					t.Fatalf("seed %d: %s has\n%q\nand their primary\n%q\nafter\n%s", seed, name, got, want,
						strings.Join(sent, "\n"))
				}
			}
		}
	}
}

// contentsOf reads the keys of the generator.
func contentsOf(on target, conn int) string {
	var read strings.Builder
	ask := func(args ...string) string {
		on.send(conn, args)
		return on.receive(conn)
	}
	for _, key := range []string{"a", "b", "c", "h", "l", "z"} {
		kind := strings.Trim(ask("TYPE", key), "+\r\n")
		fmt.Fprintf(&read, "%s %s\r\n%s", key, kind, ask("TTL", key))
		switch kind {
		case "string":
			read.WriteString(ask("GET", key))
		case "hash":
			read.WriteString(ask("HGET", key, "f") + ask("HLEN", key))
		case "list":
			read.WriteString(ask("LRANGE", key, "0", "-1"))
		case "zset":
			read.WriteString(ask("ZRANGE", key, "0", "-1", "WITHSCORES"))
		}
	}
	return read.String()
}
