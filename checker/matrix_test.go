package checker

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// column is one way to judge a history; it reports whether it flags it.
type column struct {
	name  string
	flags func(tl *timeline.Timeline, options Options) bool
}

// The columns of the matrix of seeded bugs.
var (
	searched = column{"search", func(tl *timeline.Timeline, options Options) bool {
		return stepsOf(tl, options).Check().Result == linearizability.Illegal
	}}
	byClaims = column{"claims", func(tl *timeline.Timeline, options Options) bool {
		return checkProperty(tl, &ofLock[0], options).Result == Violated
	}}
	byReplay = column{"witness", func(tl *timeline.Timeline, options Options) bool {
		legal, usable := answers.Witness(tl, tl.Locks[0], options)
		return usable && !legal
	}}
)

// TestMatrix builds bugs into a server and counts the runs, of 300 with 300 operations of 5 clients each, that each
// checker flags. No checker that is used here may flag a correct server; what each has to find is what it found when
// the matrix was made, so that none gets weaker unnoticed.
func TestMatrix(t *testing.T) {
	long.ForRelease(t)
	const runs = 300
	columns := []column{searched, byClaims, byReplay}
	tests := []struct {
		name      string
		defect    defect
		reentrant bool
		least     [3]int // by column
		most      [3]int
	}{
		{name: "none"},
		{name: "none, reentrant", reentrant: true},
		{
			name: "double grant", defect: doubleGrant,
			least: [3]int{300, 150, 300}, most: [3]int{300, 300, 300},
		},
		{
			name: "release of another's lock accepted", defect: foreignRelease,
			least: [3]int{300, 250, 300}, most: [3]int{300, 300, 300},
		},
		{
			name: "inner release frees", defect: freesAtFirst, reentrant: true,
			least: [3]int{300, 250, 300}, most: [3]int{300, 300, 300},
		},
		{
			name: "free lock refused", defect: refusesFree,
			least: [3]int{100, 0, 290}, most: [3]int{300, 0, 300},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			g := generator{clients: 5, operations: 300, defect: test.defect, reentrant: test.reentrant, served: true}
			options := Options{Guarantees: Guarantees{Reentrant: g.reentrant}}.WithDefaults()
			var flagged [3]int
			for seed := range uint64(runs) {
				tl := NewTimeline(g.generate(seed))
				for i, c := range columns {
					if c.flags(tl, options) {
						flagged[i]++
					}
				}
			}
			for i, c := range columns {
				t.Logf("%-24s %3d of %d", c.name, flagged[i], runs)
				if flagged[i] < test.least[i] || flagged[i] > test.most[i] {
					t.Errorf("%s flagged %d of %d runs, want %d to %d", c.name, flagged[i], runs, test.least[i], test.most[i])
				}
			}
		})
	}
}

// TestLeases shows what each way to specify a lock with leases is worth, over 100 runs of 400 operations in which one
// holder in ten works longer than its lease: how many runs of a correct server it flags, and how many of one with a
// double grant.
func TestLeases(t *testing.T) {
	long.ForChange(t)
	const runs = 100
	base := generator{clients: 5, operations: 400, lease: 3 * time.Second, pauses: 10}
	told := base
	told.facts = true
	wary := base
	wary.deadlines = true
	brief := base
	brief.pauses = 0
	leased := Guarantees{Leased: true}
	linear := []Property{Linearizability}
	tests := []struct {
		name             string
		g                generator
		options          Options
		correct, defects [2]int // least and most runs that are flagged
	}{
		{ // An expiry that may come at any time allows everything. It is not judged at all.
			name: "leases of which nobody tells the end", g: base,
			options: Options{Properties: linear, Guarantees: leased},
		},
		{
			name: "the server tells when holds expire", g: told, defects: [2]int{100, 100},
			options: Options{Properties: linear, Guarantees: leased},
		},
		{
			name: "clients tell when their leases end", g: wary, defects: [2]int{95, 100},
			options: Options{Properties: linear, Guarantees: leased},
		},
		{
			name: "overlap of claims", g: base, correct: [2]int{95, 100}, defects: [2]int{100, 100},
			options: Options{Properties: []Property{MutualExclusion}},
		},
		{
			name: "overlap of claims, nobody pauses", g: brief, defects: [2]int{40, 100},
			options: Options{Properties: []Property{MutualExclusion}},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			for _, defective := range []bool{false, true} {
				g, want := test.g, test.correct
				if defective {
					g.defect, want = doubleGrant, test.defects
				}
				flagged := 0
				for seed := range uint64(runs) {
					if v := Check(g.generate(seed), test.options)[0]; v.Result == Violated {
						flagged++
					}
				}
				t.Logf("double grant %v: %d of %d flagged", defective, flagged, runs)
				if flagged < want[0] || flagged > want[1] {
					t.Errorf("double grant %v: flagged %d of %d runs, want %d to %d", defective, flagged, runs, want[0], want[1])
				}
			}
		})
	}
}
