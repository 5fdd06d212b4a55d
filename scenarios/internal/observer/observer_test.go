package observer

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

const latency = 10 * time.Millisecond

// observe runs programs on c1, c2, ... against the machines "redis" and "zookeeper". The history has only the faults,
// so the n-th that is injected has the index n.
func observe(t *testing.T, plan []string, programs ...func(*sim.Process)) (log *evidence.Log) {
	t.Helper()
	var o *Observer
	var injector *faults.Injector
	var armed faults.Plan
	for _, line := range plan {
		fault, err := faults.Parse(line)
		if err != nil {
			t.Fatal(err)
		}
		armed = append(armed, fault)
	}
	config := sim.Config{Trace: sim.Full, Latency: sim.Fixed(latency), RuntimeTimers: true, Taps: []sim.Tap{
		func(point sim.Point, m *sim.Message) {
			injector.Tap(point, m)
			o.Tap(point, m, requests.Request{})
		},
	}}
	result := sim.Run(t, config, func(w *sim.World) {
		h := &history.History{}
		o = New(w, h)
		var r *redis.Machine
		var z *zookeeper.Machine
		redisOptions := redis.Options{Name: "redis", OnCommand: func(redis.Executed) {}}
		o.Redis(&redisOptions, func() *redis.Machine { return r })
		zkOptions := zookeeper.Options{Name: "zookeeper", OnRequest: func(zookeeper.Executed) {}}
		o.ZooKeeper(&zkOptions, func() *zookeeper.Machine { return z })
		r, z = redis.NewMachine(w, redisOptions), zookeeper.NewMachine(w, zkOptions)
		for i, program := range programs {
			p := w.NewNode(sim.NodeConfig{Name: fmt.Sprint("c", i+1)}).Process()
			w.At(time.Millisecond, func() { p.Go("program", func() { program(p) }) })
		}
		injector = faults.NewInjector(w, armed, faults.InjectorOptions{
			Act:        func(_ string, f *faults.Fault) bool { return servers.StrikeRedis(r, *f) },
			FailScript: func(_ string, conn uint64, n int64, strike func() bool) { r.FailScript(conn, n, strike) },
			Hit:        o.Hit,
			Struck: func(place int, f faults.Fault, machine string) {
				h.Events = append(h.Events, history.Event{F: history.FaultApplied, Time: w.Now(), Node: machine})
				o.Struck(place, f, machine)
			},
		})
		w.RunUntil(5*time.Second, func() bool { return false })
		log = o.Finish()
	})
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	return log
}

// client writes a segment every 100 ms without waiting for replies. A segment is commands with ";" between them.
func client(segments ...string) func(*sim.Process) {
	return func(p *sim.Process) {
		conn, err := p.Dial(p.Context(), "tcp", "redis")
		if err != nil {
			return
		}
		for _, segment := range segments {
			p.Clock().Sleep(100 * time.Millisecond)
			var b []byte
			for command := range strings.SplitSeq(segment, ";") {
				words := strings.Fields(command)
				b = fmt.Appendf(b, "*%d\r\n", len(words))
				for _, word := range words {
					b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(word), word)
				}
			}
			_, _ = conn.Write(b)
		}
		_, _ = io.Copy(io.Discard, conn)
	}
}

// fate is what has become of a request. Times are in milliseconds.
type fate struct {
	Command        string
	Executed       bool
	Arrived, Reset int64
	Faults         []int64
}

func fates(entries []evidence.Entry) (all []fate) {
	for _, e := range entries {
		if e.Client != "" && len(e.Args) > 0 {
			all = append(all, fate{
				e.Args[0], e.Kind == evidence.Executed, e.Arrived.Milliseconds(), e.Reset.Milliseconds(), e.Faults,
			})
		}
	}
	return all
}

func TestFaultsOfRequests(t *testing.T) {
	first, second, both := []int64{1}, []int64{2}, []int64{1, 2}
	set, get := fate{"SET", true, 141, 0, nil}, fate{"GET", true, 241, 0, nil}
	for plan, want := range map[string][]fate{
		"clock redis step +1s at 100ms":                   {set, get},
		"lose request of c1>redis reset on c1 before GET": {set, {"GET", false, 0, 221, first}},
		"lose reply of c1>redis reset on c1 before GET":   {set, {"GET", true, 0, 231, first}},
		"lose reply of c1>redis silent on c1 before SET":  {{"SET", true, 0, 0, first}, {"GET", false, 0, 0, first}},
		"delay c1>redis by 50ms on c1 before SET":         {{"SET", true, 191, 0, first}, get},
		"delay c1>redis by 1s on c1 before SET":           {{"SET", true, 1141, 0, first}, {"GET", true, 1141, 0, first}},
		"slow redis>c1 by 20ms for 50ms at 100ms":         {{"SET", true, 161, 0, first}, get},
		"cut c1>redis for 100ms silent at 200ms":          {set, {"GET", true, 470, 0, first}},
		"cut c1-redis for 1s reset at 235ms":              {set, {"GET", true, 0, 235, first}},
		"pause redis for 100ms at 200ms":                  {set, {"GET", true, 310, 0, first}},
		"pause c1 for 100ms at 235ms":                     {set, {"GET", true, 335, 0, first}},
		"crash redis silent at 200ms":                     {set, {"GET", false, 0, 0, first}},
		"crash redis reset at 225ms":                      {set, {"GET", false, 0, 235, first}},
		"crash redis reset at 235ms":                      {set, get},
		"crash c1 reset at 235ms":                         {set, {"GET", true, 0, 0, first}},
		"oom redis for 1s at 100ms":                       {{"SET", true, 141, 0, first}, get},

		"pause redis for 100ms at 200ms;pause redis for 100ms at 250ms":               {set, {"GET", true, 360, 0, both}},
		"cut c1>redis for 100ms silent at 200ms;cut c1>redis for 1s silent at 250ms":  {set, {"GET", true, 2077, 0, both}},
		"cut c1>redis for 10ms silent at 200ms;cut c1>redis for 50ms silent at 205ms": {set, {"GET", true, 470, 0, second}},
	} {
		log := observe(t, strings.Split(plan, ";"), client("SET k v", "GET k"))
		if diff := cmp.Diff(want, fates(log.Entries)); diff != "" {
			t.Errorf("%s:\n%s", plan, diff)
		}
	}
}

func TestHandshakes(t *testing.T) {
	for plan, want := range map[string][]fate{
		"clock redis step +1s at 100ms":                    nil,
		"down redis for 1s at start":                       {{evidence.Dial, false, 0, 21, []int64{1}}},
		"lose reply of c1>redis silent on c1 before HELLO": {{"HELLO", true, 0, 0, []int64{1}}},
		"lose reply of c1>redis silent on c1 before PING":  nil,
	} {
		log := observe(t, []string{plan}, client("HELLO 2", "GET k", "PING"))
		if diff := cmp.Diff(want, fates(log.Handshakes)); diff != "" {
			t.Errorf("%s:\n%s", plan, diff)
		}
	}
}

// answer is the typed part of an entry.
type answer struct {
	Command, Error string
	Items, Topics  []string
	Arrived        bool
}

func answers(log *evidence.Log) (all []answer) {
	for _, e := range log.Entries {
		for _, nested := range e.Nested {
			all = append(all, answer{"nested " + nested.Args[0], nested.Error, nested.Items, nil, false})
		}
		if e.Client != "" {
			all = append(all, answer{append(e.Args, "push")[0], e.Error, e.Items, e.Topics, e.Arrived > e.Time})
		}
	}
	return all
}

func TestRedisReplies(t *testing.T) {
	words := strings.Fields
	log := observe(t, nil,
		client("EVALSHA 0000000000000000000000000000000000000000 0;GET k;BLPOP q 0;SET k NOSCRIPT", "BLPOP a b 0"),
		client("HELLO 3;PSUBSCRIBE c*", "HSET h f 1 e 2;HGETALL h", "RPUSH q x;PUBLISH ch hi",
			"EVAL return(redis.pcall('incr','h')) 0;MULTI;GET k;EXEC"))
	want := []answer{
		{"EVALSHA", "NOSCRIPT", nil, nil, true},
		{"GET", "", nil, nil, true},
		{"PSUBSCRIBE", "", words("psubscribe c* 1"), words("c*"), true},
		{"HSET", "", words("2"), nil, true},
		{"HGETALL", "", words("e 2 f 1"), nil, true},
		{"RPUSH", "", words("1"), nil, true},
		{"BLPOP", "", words("q x"), words("q"), true},
		{"PUBLISH", "", words("1"), nil, true},
		{"SET", "", words("OK"), nil, true},
		{"push", "", words("pmessage c* ch hi"), words("ch c*"), true},
		{"BLPOP", "", nil, words("a b"), false},
		{"nested incr", "WRONGTYPE", nil, nil, false},
		{"EVAL", "WRONGTYPE", nil, nil, true},
		{"MULTI", "", words("OK"), nil, true},
		{"nested GET", "", words("NOSCRIPT"), nil, false},
		{"EXEC", "", words("NOSCRIPT"), nil, true},
	}
	if diff := cmp.Diff(want, answers(log)); diff != "" {
		t.Error(diff)
	}
}

func TestLongReply(t *testing.T) {
	log := observe(t, nil, client("RPUSH q"+strings.Repeat(" x", 2*maxItems), "LRANGE q 0 -1"))
	if n := len(log.Entries[1].Items); n != maxItems {
		t.Errorf("%d items", n)
	}
}

func TestValues(t *testing.T) {
	log := observe(t, nil, client(`SET s {a};DEL s;SADD s a;HSET h {"a":1} b;ZADD z 1.5 m;RPUSH l b a`))
	var got []*evidence.Value
	for _, e := range log.Entries {
		got = append(got, e.Changes[0].After)
	}
	want := []*evidence.Value{
		{Data: "{a}"},
		nil,
		{Data: "{a}", Collection: true, Members: []evidence.Member{{Name: "a"}}},
		{Data: `{{"a":1}=b}`, Collection: true, Members: []evidence.Member{{Name: `{"a":1}`, Value: "b"}}},
		{Data: "{m=1.5}", Collection: true, Members: []evidence.Member{{Name: "m", Value: "1.5"}}},
		{Data: "[b a]", Collection: true, Members: []evidence.Member{{Name: "b"}, {Name: "a"}}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Both clients send in the same millisecond, so the second request leaves the key as it was.
func TestEqualWrites(t *testing.T) {
	const relative, absolute = "SET k v PX 9000", "SET k v EXAT 4000000000"
	for _, c := range []struct {
		first, second string
		changes       int
	}{
		{relative, relative, 1},
		{relative, "SETEX k 9 v", 1},
		{relative, "PEXPIRE k 9000", 1},
		{absolute, "EXPIREAT k 4000000000", 1},
		{absolute, "PEXPIREAT k 4000000000000", 1},
		{relative, relative + " NX", 0},
		{"SET k 1 PX 9000", "SET k 1 PX 9000 NX GET", 0},
		{relative, "PEXPIRE k 9000 NX", 0},
		{relative, "EXISTS k", 0},
	} {
		log := observe(t, nil, client(c.first), client(c.second))
		if e := log.Entries[1]; e.Client != "c2" || len(e.Changes) != c.changes {
			t.Errorf("%+v: %s has %d changes", c, e.Client, len(e.Changes))
		}
	}
}

func TestKeysOfOtherDatabases(t *testing.T) {
	log := observe(t, nil, client("SET db2:k v", "SELECT 1", "SET k v", "SELECT 0", "SET k v", "SELECT 3", "SET k v"))
	var names []string
	for _, e := range log.Entries {
		for _, c := range e.Changes {
			names = append(names, c.Key+"="+log.Qualified[c.Key])
		}
	}
	if want := []string{"db2:k=", "k=db1:k", "db0:k=k", "db3:k="}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
}

type quiet struct{}

func (quiet) Printf(string, ...any) {}

func TestZooKeeperReplies(t *testing.T) {
	log := observe(t, nil, func(p *sim.Process) {
		dial := func(network, _ string, _ time.Duration) (net.Conn, error) {
			return p.Dial(p.Context(), network, "zookeeper")
		}
		conn, _, err := zk.Connect([]string{"127.0.0.1"}, 10*time.Second, zk.WithDialer(dial), zk.WithLogger(quiet{}))
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()
		acl := zk.WorldACL(zk.PermAll)
		_, _, _, _ = conn.GetW("/a")
		_, _, _, _ = conn.ExistsW("/a")
		_, _ = conn.Create("/a", []byte("NoNode"), 0, acl)
		_, _, _ = conn.Get("/a")
		_, _ = conn.Multi(&zk.CreateRequest{Path: "/a/n", Acl: acl, Flags: zk.FlagSequence})
		_, _ = conn.Multi(&zk.DeleteRequest{Path: "/a/n0000000000", Version: -1}, &zk.DeleteRequest{Path: "/b"})
		_, _, _, _ = conn.ChildrenW("/a")
	})
	words := strings.Fields
	want := []answer{
		{"getData", "NoNode", nil, nil, true},
		{"exists", "NoNode", nil, words("/a"), true},
		{"create", "", words("/a"), nil, true},
		{"push", "", words("NodeCreated /a"), words("/a"), true},
		{"getData", "", words("NoNode"), nil, true},
		{"nested create", "", words("/a/n0000000000"), nil, false},
		{"multi", "", words("/a/n0000000000"), nil, true},
		{"nested delete", "NoNode", nil, nil, false},
		{"multi", "NoNode", nil, nil, true},
		{"getChildren", "", words("n0000000000"), words("/a"), true},
		{"closeSession", "", nil, nil, true},
	}
	if diff := cmp.Diff(want, answers(log)); diff != "" {
		t.Error(diff)
	}
}
