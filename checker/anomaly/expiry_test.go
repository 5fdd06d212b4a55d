package anomaly

import (
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func machine(p int) string { return fmt.Sprint("c", p) }

func (s *script) request(at time.Duration, p int, e history.Event, keys ...history.KeyState) *script {
	e.Node, e.Effect = machine(p), &history.Effect{Keys: keys}
	return s.add(at, history.ProcessServer, history.Info, history.Request, e)
}

// take is an acquire that sets a key on each of the servers.
func (s *script) take(at time.Duration, p int, servers ...string) *script {
	s.ask(at, p)
	for _, server := range servers {
		s.request(at, p, history.Event{Server: server}, history.KeyState{Created: true, Leased: true, Expires: at + 100})
	}
	return s.granted(at, p)
}

func (s *script) prolong(at time.Duration, p int, ttl time.Duration, servers ...string) *script {
	for _, server := range servers {
		s.request(at, p, history.Event{Server: server}, history.KeyState{Leased: true, Expires: at + ttl})
	}
	return s
}

// step has the clock of a server jump. The name "redis" stands for the only one.
func (s *script) step(at, by time.Duration, server string) *script {
	return s.clock(server, reading(at, at), reading(at, at+by))
}

func (s *script) clock(server string, readings ...history.Reading) *script {
	if server == "redis" {
		server = ""
	}
	s.Header.Clocks = append(s.Header.Clocks, history.Clock{Server: server, Readings: readings})
	return s
}

func reading(at, shows time.Duration) history.Reading {
	return history.Reading{Time: at, Shows: time.Unix(0, 0).Add(shows)}
}

func (s *script) enqueue(at time.Duration, p int, session int64) *script {
	node := history.KeyState{Created: true, Ephemeral: true}
	return s.ask(at, p).request(at, p, history.Event{Command: "create", Session: session}, node).granted(at, p)
}

func (s *script) expire(at time.Duration, p int, session int64) *script {
	return s.request(at, p, history.Event{Command: "expire", Session: session})
}

func TestExpiries(t *testing.T) {
	const one = ""
	held := func() *script { return leased().take(10, 1, one) }
	onThree := func(servers ...string) *script {
		return leased().take(1, 3, "a", "b", "c").unlock(2, 3).take(10, 1, servers...)
	}
	lease := func(at time.Duration) Expiry { return Expiry{Node: "c1", Time: at} }
	renewed := func(at time.Duration) Expiry { return Expiry{Node: "c1", Time: at, Renewed: true} }
	stepped := func(at time.Duration) Expiry { return Expiry{Node: "c1", Time: at, ByWrongClock: true} }
	session := func(at time.Duration) Expiry {
		return Expiry{Node: "c1", Time: at, OfSession: true, Never: at == never}
	}
	dataKey := history.KeyState{Leased: true, Expires: 160, Aside: true}
	for _, test := range []struct {
		name         string
		run          *script
		linearizable bool
		want         Expiry
	}{
		{"a renewed key after 1.3 leases", held().prolong(60, 1, 100, one).lock(140, 2), false, renewed(155)},
		{"a lease after the renewal", held().prolong(60, 1, 100, one).lock(155, 2), true, renewed(155)},
		{"two renewals", held().prolong(60, 1, 100, one).prolong(150, 1, 100, one).lock(200, 2), false, renewed(245)},
		{"a renewal after the end", held().prolong(106, 1, 100, one).lock(140, 2), true, lease(105)},
		{"a shorter renewal", held().prolong(60, 1, 70, one).lock(140, 2), true, renewed(130)},
		{"a rival's renewal", held().prolong(60, 3, 100, one).lock(140, 2), true, lease(105)},
		{"a TTL on other data", held().request(60, 1, history.Event{}, dataKey).lock(140, 2), true, lease(105)},
		{
			"a renewal after the hold's deadline",
			leased().lease(10, 1, 50).lock(21, 2).prolong(60, 1, 100, one), false, lease(105),
		},

		{"a step beyond the lease", held().step(20, 300, "redis").lock(21, 2), true, stepped(20)},
		{"a short step", held().step(20, 30, "redis").lock(70, 2), false, stepped(75)},
		{"a step before the grant", leased().step(5, 300, "redis").take(10, 1, one).lock(21, 2), false, lease(105)},
		{"a renewal after a step", held().step(20, 30, "redis").prolong(30, 1, 100, one).lock(110, 2), false, renewed(125)},
		{
			"a step ends only one hold",
			leased().take(1, 3, one).ask(2, 1).step(10, 300, "redis").granted(11, 1).unlock(12, 3).lock(21, 2), false,
			lease(105),
		},

		{
			"a step right after a renewal", held().prolong(60, 1, 100, one).step(60, 300, "redis").lock(61, 2), true,
			Expiry{Node: "c1", Time: 60, Renewed: true, ByWrongClock: true},
		},
		{"a fast clock", held().clock("", reading(0, 0), reading(1000, 5000)).lock(30, 2), true, stepped(29)},
		{"within a fast lease", held().clock("", reading(0, 0), reading(1000, 5000)).lock(28, 2), false, stepped(29)},
		{"a slow clock", held().clock("", reading(0, 0), reading(1000, 500)).lock(150, 2), false, stepped(200)},
		{"a step back", held().step(20, -300, "redis").lock(200, 2), false, stepped(405)},
		{
			"a renewal after a step back", held().step(20, -300, "redis").prolong(30, 1, 100, one).lock(200, 2), true,
			renewed(125),
		},
		{
			"a step back during the acquire", leased().ask(1, 1).step(5, -300, "redis").granted(10, 1).lock(110, 2), true,
			lease(100),
		},
		{"jitter", held().clock("", history.Reading{Error: 20}).lock(70, 2), true, stepped(65)},

		{"renewed on a majority", onThree("a", "b", "c").prolong(60, 1, 100, "a", "c").lock(140, 2), false, renewed(155)},
		{"renewed on a minority", onThree("a", "b", "c").prolong(60, 1, 100, "a").lock(140, 2), true, lease(105)},
		{"a step on one of three", onThree("a", "b", "c").step(20, 300, "a").lock(21, 2), false, lease(105)},
		{"a step on one of its two", onThree("a", "b").step(20, 300, "a").lock(21, 2), true, stepped(20)},

		{"a live session, long after a lease", leased().enqueue(10, 1, 7).enqueue(500, 2, 8), false, session(never)},
		{"an expired session, within a lease", leased().enqueue(10, 1, 7).expire(20, 1, 7).lock(21, 2), true, session(20)},
		{"a session that expires later", leased().enqueue(10, 1, 7).lock(21, 2).expire(30, 1, 7), false, session(30)},
		{"a rival's session", leased().enqueue(10, 1, 7).expire(20, 3, 9).lock(21, 2), false, session(never)},
		{"a former session", leased().enqueue(10, 1, 7).expire(20, 1, 6).lock(21, 2), false, session(never)},
		{
			"a session without a node",
			leased().request(9, 1, history.Event{Command: "exists", Session: 7}).lock(10, 1).lock(500, 2), false,
			session(never),
		},
		{"sessions without names", leased().enqueue(10, 1, 0).expire(20, 1, 0).lock(21, 2), true, session(20)},
	} {
		for i := range test.run.Events {
			if e := &test.run.Events[i]; e.ByClient() {
				e.Node = machine(e.Process)
			}
		}
		report := Check(&test.run.History)
		verdict, overlap := report.Linearizability(), report.Find(Overlap)
		if verdict.Violation != nil {
			overlap = verdict.Violation
		}
		got, found := report.ExpiryIn(*overlap)
		if !verdict.Checked || (verdict.Violation == nil) != test.linearizable || !found || got != test.want {
			t.Errorf("%s: %+v after the expiry %#v, want %#v", test.name, verdict, got, test.want)
		}
	}
}

func TestWrongClockWithoutReadingsGetsNoVerdict(t *testing.T) {
	for machine, checked := range map[string]bool{"redis": false, "c1": true} {
		fault := history.Event{Node: machine, Fault: &history.Fault{Kind: history.FaultClockDrift}}
		s := leased().add(1, history.ProcessFault, history.Info, history.FaultApplied, fault).lock(10, 1).lock(20, 2)
		s.Events[1].Node = "c1"
		report := Check(&s.History)
		if got := report.Linearizability(); got.Checked != checked {
			t.Errorf("a drift of %s: %+v", machine, got)
		}
	}
}

func TestLateReplyIsNotTheWrongGrant(t *testing.T) {
	s := leased().ask(1, 1).request(1, 1, history.Event{}, history.KeyState{Created: true}).ask(2, 2).ask(3, 3).
		request(110, 2, history.Event{}, history.KeyState{}).granted(110, 2).
		request(120, 3, history.Event{}, history.KeyState{}).granted(120, 3).granted(140, 1)
	for i := range s.Events {
		if e := &s.Events[i]; e.ByClient() {
			e.Node = machine(e.Process)
		}
	}
	report := Check(&s.History)
	wrong := report.Linearizability().Violation
	if wrong == nil || wrong.From != 120 || len(wrong.Events) != 2 || wrong.Events[0].Node != "c2" {
		t.Fatalf("the wrong grant is %+v", wrong)
	}
	if expiry, _ := report.ExpiryIn(*wrong); expiry.Node != "c2" || expiry.Time != 191 {
		t.Errorf("it should have waited for %#v", expiry)
	}
}

func TestOverlapBehindAStaleWrite(t *testing.T) {
	overlapping := Check(&run(1).lock(1, 1).lock(6, 2).write(7, 2).write(8, 1).History)
	if a := overlapping.OverlapBehind(*overlapping.Find(StaleWrite)); a == nil || a.From != 6 {
		t.Errorf("a write during an overlap follows from %+v", a)
	}
	late := Check(&run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(7, 2).arrive(8, 1, true).lock(9, 3).History)
	if a := late.OverlapBehind(*late.Find(StaleWrite)); a != nil {
		t.Errorf("a late write follows from %+v", a)
	}
}
