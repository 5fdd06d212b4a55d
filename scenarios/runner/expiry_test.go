package runner

import (
	"maps"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// TestCausesOfTheClassicLock gives each weakness of redis/getset-classic a scenario without the others. The overlaps of
// its seeds must have that one pattern. The race alone overwrites the winner's expiry time, and harms nobody.
func TestCausesOfTheClassicLock(t *testing.T) {
	const (
		race = "  c1: [lock, work 1s, unlock]\n  c2, c3: [wait 195ms..200ms, lock for 1s, work "
		hold = "  c1: [lock, work 190ms, unlock]\n  c2: [wait 20ms, lock for 1s, work 30ms, unlock]\n  c3: [wait 1ms]\n"
	)
	for _, test := range []struct {
		name, program, faults string
		want                  []string
		overwrites            bool
	}{
		{"race", race + "20ms, unlock]\n", "crash c1 at 10ms", nil, true},
		{"race, then a long hold", race + "300ms, unlock]\n", "crash c1 at 10ms", []string{"R13"}, true},
		{"skew within the slack of the lease", hold, "clock c2 offset +2ms..3ms", nil, false},
		{"waiter ahead", hold, "clock c2 offset +15ms..1s", []string{"R36"}, false},
		{"holder behind", hold, "clock c1 offset -1s..-15ms", []string{"R36"}, false},
		{"all ahead", hold, "clock c1 offset +1s\n  clock c2 offset +1s\n  clock c3 offset +1s", nil, false},
		{"server ahead", hold, "clock redis offset +1s", nil, false},
		{
			"late GETSET",
			"  c1: [lock, work 1s, unlock]\n  c2: [wait 300ms, lock for 1s, work 150ms, unlock]\n" +
				"  c3: [wait 210ms, lock for 1s, unlock]\n",
			"crash c1 at 10ms\n  pause c3 for 120ms on c3 before GETSET #1",
			[]string{"R3"},
			true,
		},
	} {
		s, err := scenarios.Parse("classic.yaml", []byte("name: classic\nlock: {name: job, lease: 200ms}\nclients: 3\n"+
			"network: 500us..2ms\nheal: 500ms\nuntil: 1s\nprogram:\n"+test.program+"faults: |\n  "+test.faults+"\n"))
		if err != nil {
			t.Fatalf("%s: %v", test.name, err)
		}
		patterns, overwrites, overlaps := map[string]bool{}, false, false
		for seed := range uint64(12) {
			o := mustRun(t, Setup{Scenario: s, Implementation: "redis/getset-classic", Seed: seed + 1})
			for _, f := range o.Mechanisms {
				if f.Property == checker.MutualExclusion {
					patterns[f.Mechanism.Ref] = true
				}
			}
			_, clobbered := o.Find(Wanted{Property: checker.Clobber})
			_, overlapped := o.Find(Wanted{Property: checker.MutualExclusion}, Wanted{Property: checker.ReleaseByOwner})
			overwrites, overlaps = overwrites || clobbered, overlaps || overlapped
		}
		got := slices.Sorted(maps.Keys(patterns))
		if !slices.Equal(got, test.want) || overlaps != (test.want != nil) || overwrites != test.overwrites {
			t.Errorf("%s: patterns %v, overlaps %v, overwrites %v; want %v and overwrites %v", test.name, got, overlaps,
				overwrites, test.want, test.overwrites)
		}
	}
}
