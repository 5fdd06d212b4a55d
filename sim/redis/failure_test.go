package redis

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/sim"
)

const threeWrites = `redis.call('SET', 'a', 1); redis.call('GET', 'a'); redis.call('SET', 'b', 2); ` +
	`redis.call('SET', 'c', 3); return 'done'`

// TestFailedScriptsKeepWhatTheyWrote has a script fail at each of its writes, and at one that it does not have.
func TestFailedScriptsKeepWhatTheyWrote(t *testing.T) {
	for _, test := range []struct {
		at   int64
		want string // the keys that are there afterwards
	}{{1, ""}, {2, "a"}, {3, "a b"}, {4, "a b c"}} {
		b := newBench(t, config{})
		strikes := 0
		b.server.FailScript(b.conn.id, test.at, func() bool { strikes++; return true })
		reply := b.do(`EVAL "` + threeWrites + `" 0`)
		refusal, failed := reply.(ReplyError)
		if wantFailed := test.at <= 3; failed != wantFailed || strikes == 1 != wantFailed {
			t.Errorf("at write %d: %v, asked %d times", test.at, reply, strikes)
		} else if failed && !strings.HasPrefix(string(refusal), "WRONGTYPE Operation") {
			t.Errorf("at write %d: %v", test.at, reply)
		}
		var keys []string
		for _, key := range []string{"a", "b", "c"} {
			if b.do("EXISTS "+key) == int64(1) {
				keys = append(keys, key)
			}
		}
		if got := strings.Join(keys, " "); got != test.want {
			t.Errorf("at write %d: the keys are %q, want %q", test.at, got, test.want)
		}
		if again := b.do(`EVAL "` + threeWrites + `" 0`); test.at <= 3 && again != "done" {
			t.Errorf("the next script: %v", again)
		}
	}
}

// TestScriptFailureWaitsAndAsks goes past scripts with fewer writes and other connections, and asks before it strikes.
func TestScriptFailureWaitsAndAsks(t *testing.T) {
	s := newSimulated(config{now: fixedClock})
	one, other := s.conn(1), s.conn(2)
	do := func(c *conn, words ...string) any { reply, _, _ := c.Command(words); return reply }
	s.server.FailScript(99, 1, func() bool { t.Error("there is no such connection"); return true })
	s.server.FailScript(one.id, 2, func() bool { return true })
	const oneWrite = "return redis.call('INCR', 'n')"
	if got := do(one, "EVAL", oneWrite, "0"); got != int64(1) {
		t.Errorf("a script of one write: %v", got)
	}
	if got := do(other, "EVAL", threeWrites, "0"); got != "done" {
		t.Errorf("another connection: %v", got)
	}
	const caught = "redis.call('SET', 'x', 1); local r = redis.pcall('SET', 'y', 1); return r.err"
	if got, _ := do(one, "EVAL", caught, "0").(string); !strings.HasPrefix(got, "WRONGTYPE") {
		t.Errorf("a script that catches the error: %q", got)
	}
	s.server.FailScript(one.id, 1, func() bool { return false })
	if got := do(one, "EVAL", threeWrites, "0"); got != "done" {
		t.Errorf("called off: %v", got)
	}
}

// TestThirdParty changes data as somebody who has no connection, and wakes who waits for it.
func TestThirdParty(t *testing.T) {
	var seen []string
	b := newBench(t, config{onCommand: func(e Executed) {
		if e.Conn == 0 {
			seen = append(seen, strings.Join(e.Args, " "))
		}
	}})
	if got := b.server.ThirdParty("SET", "k", "v", "NX"); got != "OK" {
		t.Errorf("SET: %v", got)
	}
	if got := b.server.ThirdParty("SET", "k", "w", "NX"); got != nil {
		t.Errorf("SET NX of a key that is there: %v", got)
	}
	b.want("GET k", "v")
	if got := b.server.ThirdParty("DEL", "k"); got != int64(1) {
		t.Errorf("DEL: %v", got)
	}
	if got := strings.Join(seen, "; "); got != "SET k v NX; SET k w NX; DEL k" {
		t.Errorf("observed %q", got)
	}
	if _, _, later := b.conn.Command([]string{"BLPOP", "list", "0"}); !later {
		t.Fatal("BLPOP does not wait")
	}
	if got := b.server.ThirdParty("RPUSH", "list", "x"); got != int64(1) {
		t.Errorf("RPUSH: %v", got)
	}
	if got := b.server.ThirdParty("LLEN", "list"); got != int64(0) {
		t.Errorf("nobody was woken: %v elements are left", got)
	}
}

func TestUnavailable(t *testing.T) {
	const write = `EVAL "return redis.call('SET', 'k', 1)" 0`
	healthy := func(*server, *conn) {}
	under := func(condition Condition) func(*server, *conn) {
		return func(s *server, _ *conn) { s.pressure.conditions[condition]++ }
	}
	failing := func(s *server, c *conn) { s.FailScript(c.id, 1, func() bool { return true }) }
	for _, test := range []struct {
		state    func(*server, *conn)
		requests string
		want     int
	}{
		{healthy, "CLIENT MAINT_NOTIFICATIONS ON|NOSUCH|EVALSHA 00 0|ECHO -1|SET k v|LPOP k", 0},
		{healthy, `EVAL "return redis.error_reply('BUSY')" 0`, 0},
		{under(Loading), "GET k|NOSUCH", 1},
		{under(Busy), "GET k", 1},
		{under(OutOfMemory), "SET k v|GET k|" + write, 2},
		{failing, write + "|SET k v|LPOP k", 1},
		{failing, "MULTI|" + write + "|EXEC", 1},
		{failing, `EVAL "redis.pcall('SET', 'k', 1)" 0|NOSUCH`, 0},
	} {
		got := 0
		b := newBench(t, config{onCommand: func(e Executed) { got += either(e.Unavailable, 1, 0) }})
		test.state(b.server, b.conn)
		for request := range strings.SplitSeq(test.requests, "|") {
			b.do(request)
		}
		if got != test.want {
			t.Errorf("%s: %d commands found the server unavailable, want %d", test.requests, got, test.want)
		}
	}
}

// The keys b and f are on the first shard, and c is on the second.
func TestScriptOnAnotherShard(t *testing.T) {
	sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
		var last Executed
		on := simulate(w, true, Options{OnCommand: func(e Executed) { last = e }})
		check := func(request string, want bool) {
			if reply := runScript(t, on, request); !strings.Contains(reply, "non local key") || last.Unavailable != want {
				t.Errorf("%s: %s, unavailable: %t; want %t", request, reply, last.Unavailable, want)
			}
		}
		check(`EVAL "return redis.call('get', 'c')" 1 b`, false)
		check(`EVAL "return redis.call('get', 'c')" 0`, false)
		on.machines[0].shard.beginMigration([]int{Slot("f")})
		check(`EVAL "return redis.call('get', 'f')" 1 b`, true)
	})
}

func TestReadOnlyNeedsACluster(t *testing.T) {
	newBench(t, config{}).want("READONLY", ReplyError(errNoCluster))
	newBench(t, config{version: mustParse(t, "valkey 8.0")}).want("READONLY", "OK")
}
