package redis

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// TestWritesAreRecorded sends random requests. Whatever one changes must be reported as a change of keys that it names,
// abort a transaction that watches them, reach the replica, and survive a rollback that loses nothing.
func TestWritesAreRecorded(t *testing.T) {
	g := readGrammar(t, "testdata/requests.txt")
	for seed := range uint64(12) {
		p, random := newSimulatedPair(fixedClock, fixedClock), newGenerator(seed)
		primary, replica := p.primary.(*simulated).server, p.replica.(*simulated).server
		var last Executed
		primary.config.onCommand = func(e Executed) { last, last.Raw = e, slices.Clone(e.Raw) }
		primary.KeepJournal()
		runScript(t, p, strings.Join(g["SETUP"], "\n"))
		for range 200 {
			args := g.request(random)
			if cmd, _ := lookup(args); args[0][0] == 'X' || !cmd.arityFits(len(args)) {
				continue // a consumer group changes by other rules
			}
			before, watchers := states(primary), map[string]*conn{}
			for _, key := range (Executed{Args: args}).Keys() {
				watchers[key] = primary.newConn(0, nil)
				watchers[key].watch(keyOf{0, key})
			}
			p.send(1, args)
			p.receive(1)
			after := states(primary)
			for _, key := range slices.Compact(slices.Sorted(slices.Values(append(sortedKeys(before), sortedKeys(after)...)))) {
				if w := watchers[key]; before[key] != after[key] &&
					(w == nil || !w.watchedChanged() || !last.Changed()) {
					t.Fatalf("seed %d: %q has changed %s unnoticed", seed, args, key)
				}
			}
			if got, want := replica.dump(), primary.dump(); string(got) != string(want) {
				t.Fatalf("seed %d: after %q the replica has\n%q\nand the primary\n%q", seed, args, got, want)
			}
		}
		want := primary.dump()
		if primary.RollBack(-time.Second); string(primary.dump()) != string(want) {
			t.Fatalf("seed %d: the journal gives\n%q\nfor\n%q", seed, primary.dump(), want)
		}
	}
}

// states has the requests that recreate each key.
func states(s *server) map[string]string {
	all := map[string]string{}
	for _, key := range s.allKeys() {
		c := s.newConn(0, nil)
		c.writeState(key, 0)
		all[key.key] = string(c.out)
	}
	return all
}

// A rollback repeats no read, so a random read must not decide what SPOP takes.
func TestRandomReadsSurviveRollback(t *testing.T) {
	b := newBench(t, config{})
	b.server.KeepJournal()
	b.do("SADD s a b c d e f g h i j k l m n o p")
	drawn := map[any]bool{}
	for range 8 {
		drawn[b.do("SRANDMEMBER s")] = true
		b.do("SPOP s")
	}
	want := string(b.server.dump())
	if b.server.RollBack(0); string(b.server.dump()) != want || len(drawn) < 2 {
		t.Errorf("drew %v; the journal gives\n%q\nfor\n%q", drawn, b.server.dump(), want)
	}
}
