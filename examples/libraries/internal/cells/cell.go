// Package cells reads and writes examples/libraries/cells.jsonl, from which the tables of libraries are generated.
package cells

import (
	"cmp"
	"math"
	"slices"
)

// Result is what a cell can say.
type Result string

// The results, in the words of "picklock compare".
const (
	OK        Result = "ok"
	Fenced    Result = "fenced"
	GivesUp   Result = "gives up"
	NotTested Result = "not tested"
	Overlap   Result = "overlap"
	Stale     Result = "stale"
	Refused   Result = "refused"
	Stuck     Result = "stuck"
	Failed    Result = "failed"
)

var badResults = []Result{Overlap, Stale, Refused, Stuck, Failed}

// Cell is one way to use a library under one kind of fault.
type Cell struct {
	Row     string `json:"row"`
	Version string `json:"version,omitempty"`
	Column  string `json:"column"`
	Search  Search `json:"search"`
	// Real is what the test on real servers shows; nil if that has no trial for the cell.
	Real *Trial `json:"real,omitempty"`
	// Missed is a trial on real servers that showed more than the search. No test repeats it.
	Missed *Trial `json:"missed,omitempty"`
}

// Search is the simulated part of a cell. Its numbers have the names and the meanings of compare.csv.
type Search struct {
	Lease           float64          `json:"lease_seconds"`
	Seeds           uint             `json:"seeds"`
	Runs            uint             `json:"runs"`
	Drawn           uint             `json:"drawn"`
	LeftOut         uint             `json:"left_out"`
	Fenced          uint             `json:"fenced"`
	CutShort        uint             `json:"cut_short"`
	GaveUp          uint             `json:"gave_up"`
	LongestIdle     float64          `json:"longest_idle_seconds"`
	LongestOverlap  float64          `json:"longest_overlap_seconds"`
	Counterexamples []Counterexample `json:"counterexamples"`
}

// Counterexample names the simplest run with a bad result.
type Counterexample struct {
	Result Result `json:"result"`
	Case   string `json:"case"`
	Seed   uint64 `json:"seed"`
}

// Trial has the bad results of runs on real servers.
type Trial struct {
	Results        []Result `json:"results"`
	LongestOverlap float64  `json:"longest_overlap_seconds,omitempty"` // 0 if it is unknown
	Method         string   `json:"method,omitempty"`
}

// Bad returns the results that have a counterexample.
func (s *Search) Bad() (results []Result) {
	for _, c := range s.Counterexamples {
		results = append(results, c.Result)
	}
	return results
}

// Results is the verdict. A bad result counts wherever it was seen.
func (c *Cell) Results() []Result {
	bad := c.Search.Bad()
	if c.Missed != nil {
		bad = append(bad, c.Missed.Results...)
	}
	switch {
	case len(bad) > 0:
		return Ordered(bad)
	case c.Search.Runs == 0:
		return []Result{NotTested}
	case c.Search.Fenced > 0:
		return []Result{Fenced}
	case c.Search.GaveUp > 0:
		return []Result{GivesUp}
	}
	return []Result{OK}
}

// Confirmed reports whether the test on real servers shows one of the cell's bad results. A few trials cannot confirm
// a good one.
func (c *Cell) Confirmed(r Result) bool { return c.Real != nil && slices.Contains(c.Real.Results, r) }

// OnlyReal reports whether the search has missed one of the cell's results.
func (c *Cell) OnlyReal(r Result) bool {
	return slices.Contains(badResults, r) && !slices.Contains(c.Search.Bad(), r)
}

// Brief reports whether no overlap has lasted a second, in the simulator or on real servers.
func (c *Cell) Brief() bool {
	longest := c.Search.LongestOverlap
	for _, t := range []*Trial{c.Real, c.Missed} {
		if t != nil && slices.Contains(t.Results, Overlap) {
			longest = max(longest, cmp.Or(t.LongestOverlap, math.Inf(1)))
		}
	}
	// With a shorter lease, the search ends before it could know.
	const leastLease = 5
	return longest < 1 && c.Search.Lease >= leastLease
}

// Ordered returns the bad ones of some results, each once.
func Ordered(results []Result) []Result { return Without(badResults, Without(badResults, results)) }

// Without returns the results that are not among some others.
func Without(results, others []Result) []Result {
	return slices.DeleteFunc(slices.Clone(results), func(r Result) bool { return slices.Contains(others, r) })
}
