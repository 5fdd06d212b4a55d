package chronicle

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Lock is a history with one lock in view: who is who, who held it when, and what became of its record.
type Lock struct {
	*timeline.Timeline
	Key       string
	CallAt    []int            // for each event: the call that it begins, ends or was caused by; None
	Facts     []int            // positions of the facts about the lock's record, in order
	Holds     []checker.Claim  // of the lock, by start
	Nodes     map[string][]int // the processes that ran on a machine, in order of appearance
	MachineOf map[int]string   // of each process
	Owners    map[string][]int // the processes that go by an identity, in order of appearance
	Clocks    clocks
	calls     []timeline.Call
	factsOf   map[string][]int           // by lock
	holdsOf   map[string][]checker.Claim // by lock
}

// Of takes from a timeline what is about one lock.
func Of(tl *timeline.Timeline, lock string) *Lock {
	c := &Lock{
		Timeline: tl, calls: tl.Calls(), CallAt: make([]int, len(tl.Events)), Owners: map[string][]int{},
		Nodes: map[string][]int{}, MachineOf: map[int]string{}, Clocks: readClocks(&tl.Header, tl.Events),
		factsOf: map[string][]int{}, holdsOf: map[string][]checker.Claim{},
	}
	for i := range c.Events {
		c.CallAt[i] = tl.CallOf(i)
		e := &c.Events[i]
		if e.ByClient() {
			c.meet(e)
		}
		if IsFact(e) {
			c.factsOf[e.Key] = append(c.factsOf[e.Key], i)
		}
	}
	for _, claim := range checker.Claims(tl) {
		c.holdsOf[claim.Lock] = append(c.holdsOf[claim.Lock], claim)
	}
	return c.About(lock)
}

// About has another lock of the same history in view.
func (c *Lock) About(lock string) *Lock {
	other := *c
	other.Key, other.Facts, other.Holds = lock, c.factsOf[lock], c.holdsOf[lock]
	return &other
}

// IsFact reports whether an event says what became of the record of a lock.
func IsFact(e *history.Event) bool { return e.F == history.RecordSet || e.F == history.RecordGone }

// Acquires reports whether an event is about asking for a lock.
func Acquires(e *history.Event) bool { return e.F == history.Acquire || e.F == history.TryAcquire }

// meet gets to know the process of an event and its identity.
func (c *Lock) meet(e *history.Event) {
	if _, known := c.MachineOf[e.Process]; !known {
		c.MachineOf[e.Process] = e.Node
		c.Nodes[e.Node] = append(c.Nodes[e.Node], e.Process)
	}
	if e.Owner != "" && !slices.Contains(c.Owners[e.Owner], e.Process) {
		c.Owners[e.Owner] = append(c.Owners[e.Owner], e.Process)
	}
}

// Process is who caused an event: the client itself, or the one whose request the server executed; none if unknown.
func (c *Lock) Process(i int) int {
	e := &c.Events[i]
	switch {
	case e.Process >= 0:
		return e.Process
	case c.CallAt[i] != timeline.None:
		return c.Events[c.calls[c.CallAt[i]].Begin].Process
	}
	if on := c.Nodes[e.Node]; e.Process != history.ProcessFault && len(on) > 0 {
		return on[len(on)-1]
	}
	return timeline.None
}

// FactAfter is the first fact about the record after a position, none if there is none.
func (c *Lock) FactAfter(position int) int {
	k, _ := slices.BinarySearch(c.Facts, position+1)
	if k == len(c.Facts) {
		return timeline.None
	}
	return c.Facts[k]
}

// Names lists processes by name, each once.
func (c *Lock) Names(processes []int) string {
	var names []string
	for _, p := range processes {
		if name := c.Name(p); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return quantity.List(names)
}

// OwnerOf is the process that a record names: of those with its identity the one that wrote it, as far as that is
// known. The record is the one that the fact at position set.
func (c *Lock) OwnerOf(r *history.Record, position int) int {
	processes := c.Owners[r.Owner]
	writer := timeline.None
	if position != timeline.None {
		writer = c.Process(position)
	}
	switch {
	case len(processes) == 0, slices.Contains(processes, writer):
		return writer
	}
	return processes[0]
}

// OwnerName renders whom a record names.
func (c *Lock) OwnerName(r *history.Record, position int) string {
	if owner := c.OwnerOf(r, position); owner != timeline.None {
		return c.Name(owner)
	}
	if r.Owner == "" {
		return "somebody"
	}
	return fmt.Sprintf("%q", r.Owner)
}

// FaultEnd is when a fault that struck for a while was over: after its time, or when all was healed.
func FaultEnd(tl *timeline.Timeline, i int) time.Duration {
	return impact.End(tl.History, i, func(text string) history.Fault {
		return history.Fault{For: ReadFault(text).For} //nolint:forbidigo // package impact cannot parse the text
	})
}

// jump is by how much two readings of one deadline may differ before the clock behind them must have been set.
const jump = 250 * time.Millisecond

// LeaseEnd is the simulated time at which the lease of the record that a fact set was over, if it ended while that
// record was in force and by the passing of time: where the clock that judges it was set meanwhile, no such moment
// exists.
func (c *Lock) LeaseEnd(i int) (time.Duration, bool) {
	e := &c.Events[i]
	if !e.Record.Judged() || e.Record.Lapsed() {
		return 0, false
	}
	end := e.Time + e.Record.Left()
	if c.Clocks.Known && c.Clocks.LeaseReading(e.Record, e.Time) == "" {
		end = max(c.Clocks.At(e.Record.Expires), e.Time)
	}
	next := c.FactAfter(i)
	if next == timeline.None {
		return end, true
	}
	n := &c.Events[next]
	if n.F == history.RecordGone && n.Command == history.CommandExpire {
		return 0, false
	}
	if n.Previous == nil || n.Previous.Now == 0 || n.Previous.Judge != "" || n.Previous.Expires != e.Record.Expires {
		return end, end <= n.Time
	}
	if !n.Previous.Lapsed() {
		return 0, false
	}
	seen := n.Time + n.Previous.Left()
	if off := seen - end; off < -jump || off > jump {
		return 0, false
	}
	return min(end, n.Time), true
}

// LockOf is the lock that a violation is about. One at a resource is about the lock that guards it.
func LockOf(tl *timeline.Timeline, v checker.Violation) string {
	only := ""
	for i := range tl.Events {
		if e := &tl.Events[i]; Acquires(e) {
			if e.Key == v.Key {
				return v.Key
			}
			only = e.Key
		}
	}
	if tl.Header.Lock != "" {
		return tl.Header.Lock
	}
	return only
}

// Callers lists the machines whose processes asked for the lock, c2 before c10.
func (c *Lock) Callers() []string {
	var machines []string
	for i := range c.Events {
		e := &c.Events[i]
		if Acquires(e) && e.Key == c.Key && !slices.Contains(machines, c.Machine(e.Process)) {
			machines = append(machines, c.Machine(e.Process))
		}
	}
	slices.SortFunc(machines, CompareNames)
	return machines
}

// Machine is where a process ran, or the name of the process where nobody knows.
func (c *Lock) Machine(process int) string {
	if node := c.MachineOf[process]; node != "" {
		return node
	}
	return c.Name(process)
}

// CompareNames orders names by their text, and where they end in numbers by these: c2 before c10.
func CompareNames(a, b string) int {
	textA, textB := strings.TrimRight(a, "0123456789"), strings.TrimRight(b, "0123456789")
	numberA, errA := strconv.Atoi(a[len(textA):])
	numberB, errB := strconv.Atoi(b[len(textB):])
	if textA == textB && errA == nil && errB == nil && numberA != numberB {
		return numberA - numberB
	}
	return strings.Compare(a, b)
}

// Lease is what the record said from one fact on: while the lease lasted, and then until the record was replaced.
type Lease struct {
	Fact, Next     int // positions; next is none if it was never replaced
	Owner          int // process, none if unknown
	From, Ends, To time.Duration
}

// Leases lists what the record said, one fact after the other.
func (c *Lock) Leases() []Lease {
	var leases []Lease
	for _, i := range c.Facts {
		e := &c.Events[i]
		if e.Record == nil {
			continue
		}
		l := Lease{
			Fact:  i,
			Next:  c.FactAfter(i),
			Owner: c.OwnerOf(e.Record, i),
			From:  e.Time,
			To:    c.Events[len(c.Events)-1].Time,
		}
		if l.Next != timeline.None {
			l.To = c.Events[l.Next].Time
		}
		l.Ends = l.To
		if e.Record.Lapsed() {
			l.Ends = l.From
		} else if ends, ok := c.LeaseEnd(i); ok {
			l.Ends = min(ends, l.To)
		}
		leases = append(leases, l)
	}
	return leases
}

// Overlap is a stretch in which the same holders, two or more, believed they held the lock.
type Overlap struct {
	From, To time.Duration
	Holders  []int // places in Holds
}

// conflicting omits the holders that may be there: readers among readers, and holders of other keys or of a permit.
func (c *Lock) conflicting(holders []int) []int {
	if c.IsMutex() {
		return holders
	}
	return slices.DeleteFunc(slices.Clone(holders), func(i int) bool {
		var others []checker.Claim
		for _, k := range holders {
			if k != i {
				others = append(others, c.Holds[k])
			}
		}
		return !checker.Conflicts(c.Timeline, c.Holds[i], others)
	})
}

// Overlaps lists them in order.
func (c *Lock) Overlaps() []Overlap {
	var overlaps []Overlap
	var edges []time.Duration // where holds begin or end
	for i := range c.Holds {
		if h := &c.Holds[i]; h.Start < h.End {
			edges = append(edges, h.Start, h.End)
		}
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	next, holders := 0, []int(nil)
	for k := 0; k+1 < len(edges); k++ {
		holders = slices.DeleteFunc(slices.Clone(holders), func(i int) bool { return c.Holds[i].End <= edges[k] })
		for ; next < len(c.Holds) && c.Holds[next].Start <= edges[k]; next++ {
			if c.Holds[next].End > edges[k] {
				holders = append(holders, next)
			}
		}
		if rivals := c.conflicting(holders); len(rivals) > 1 {
			overlaps = append(overlaps, Overlap{edges[k], edges[k+1], rivals})
		}
	}
	return overlaps
}
