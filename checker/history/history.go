package history

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"
)

// Schema is the version of the format that this package writes and reads.
const Schema = 1

// Header says what a history is a history of.
type Header struct {
	// Schema is the version of the format; 0 stands for the current one.
	Schema         int    `json:"schema"`
	Scenario       string `json:"scenario,omitzero"`
	Implementation string `json:"implementation,omitzero"`
	Seed           uint64 `json:"seed"`
	Transport      string `json:"transport,omitzero"`
	// Lock is the name of the lock under test, Resource that of what it protects.
	Lock     string        `json:"lock,omitzero"`
	Resource string        `json:"resource,omitzero"`
	Lease    time.Duration `json:"lease,omitzero"`
	// ServerOnly says that the server alone was recorded. Calls are what it saw of them, and nobody knows what clients
	// were told or believed.
	ServerOnly bool `json:"server_only,omitzero"`
	// Opaque says that the lock's data on the server was not interpreted, as for every user-supplied lock.
	Opaque bool `json:"opaque,omitzero"`
	// OwnersAreClients says that events with the same Owner are those of one client, whatever their processes.
	OwnersAreClients bool `json:"owners_are_clients,omitzero"`
	// Guest says that the code under test is in another language than Go.
	Guest bool `json:"guest,omitzero"`
	// Renews and Replicated are the declared guarantees that decide how long a client may rely on a hold.
	Renews     bool `json:"renews,omitzero"`
	Replicated bool `json:"replicated,omitzero"`
	// Permits is how many clients may hold the lock at once; 0 means 1.
	Permits int `json:"permits,omitzero"`
	// LockKeys are the keys or nodes that are such a lock, if fault-free runs have shown which they are.
	LockKeys []string `json:"lock_keys,omitempty"`
	// Job or Loop is set if the subject is a function of an application.
	Job  *Job  `json:"job,omitzero"`
	Loop *Loop `json:"loop,omitzero"`
	// Checks is nil unless a run of picklock recorded the history.
	Checks *Checks `json:"checks,omitzero"`
	// Clocks are those that judge leases. A run records them if it has a clock fault or a coarse tick.
	Clocks []Clock `json:"clocks,omitempty"`
	// Resends are those after the heal, if packet loss outlasts it; see AllowPacketLoss.
	Resends Resends `json:"resends,omitempty"`
	// Parameters are the values that were drawn for the run, in the order of drawing.
	Parameters []Parameter `json:"parameters,omitempty"`
	// Conditions are those that the run was under. A shrunk run keeps the ones that its violation needs.
	Conditions []string `json:"conditions,omitempty"`
	// Plan holds the faults of the run as text, one each.
	Plan []string `json:"plan,omitempty"`
}

// Name names the run by its scenario, implementation and seed, as far as they are known.
func (h *Header) Name() string {
	var parts []string
	for _, part := range []string{h.Scenario, h.Implementation} {
		if part != "" {
			parts = append(parts, part)
		}
	}
	if h.Scenario != "" || h.Seed != 0 {
		parts = append(parts, fmt.Sprintf("seed %d", h.Seed))
	}
	return strings.Join(parts, ", ")
}

// Parameter is one drawn value.
type Parameter struct{ Name, Value string }

// History is everything that was observed of one run, in order.
type History struct {
	Header Header
	Events []Event
	// Ignored is what Decode found in a file and no checker will look at.
	Ignored []Ignored `json:",omitempty"`
}

// lockOperations are what clients ask of a lock.
var lockOperations = []string{Acquire, TryAcquire, Release}

// Locks lists the locks that clients asked for, in order of their names.
func (h *History) Locks() []string {
	var locks []string
	known := make(map[string]bool)
	for i := range h.Events {
		e := &h.Events[i]
		if e.Type == Invoke && e.ByClient() && slices.Contains(lockOperations, e.F) && !known[e.Key] {
			known[e.Key] = true
			locks = append(locks, e.Key)
		}
	}
	slices.Sort(locks)
	return locks
}

// Validate reports the first reason for which the history cannot be judged: events out of order, a return without
// its call, a second call of a process that is still in its first. Calls without return are fine: they stay open.
func (h *History) Validate() error {
	_, err := h.firstFault()
	return err
}

// firstFault is Validate with the position of the event that does not fit.
func (h *History) firstFault() (int, error) {
	var processes Processes[activity]
	for i := range h.Events {
		e := &h.Events[i]
		if i > 0 {
			if err := inOrder(&h.Events[i-1], e); err != nil {
				return i, err
			}
		}
		if err := e.validate(); err != nil {
			return i, err
		}
		if e.Process == ProcessServer && e.F == Served {
			if err := servesCall(h.Events[:i], e); err != nil {
				return i, err
			}
		}
		if !e.ByClient() {
			continue
		}
		if err := processes.Of(e.Process).follows(h.Events, i); err != nil {
			return i, err
		}
	}
	return 0, nil
}

// servesCall checks that a Served fact names a call among the events before it.
func servesCall(before []Event, e *Event) error {
	k := sort.Search(len(before), func(k int) bool { return before[k].Index >= e.Call })
	if k == len(before) || before[k].Index != e.Call || before[k].Type != Invoke || !before[k].ByClient() {
		return fmt.Errorf("event %d says that call %d was served: want the index of a call before it", e.Index, e.Call)
	}
	return nil
}

// inOrder checks that b may come right after a.
func inOrder(a, b *Event) error {
	if b.Index <= a.Index {
		return fmt.Errorf("event %d comes after event %d: indices must rise", b.Index, a.Index)
	}
	if b.Time < a.Time {
		return fmt.Errorf(
			"event %d at %d ns is earlier than event %d at %d ns: sort the events by time and renumber them",
			b.Index, b.Time.Nanoseconds(), a.Index, a.Time.Nanoseconds())
	}
	return nil
}

// validate checks one event by itself.
func (e *Event) validate() error {
	switch e.Type {
	case Invoke, OK, Fail, Info:
	default:
		return fmt.Errorf("event %d has type %q: want invoke, ok, fail or info", e.Index, e.Type)
	}
	if e.F == "" {
		return fmt.Errorf("event %d has no f: say what it is about, such as %q", e.Index, Acquire)
	}
	if e.Process < ProcessFault {
		return fmt.Errorf("event %d has process %d: want 0 or more for a client", e.Index, e.Process)
	}
	if e.Wait < 0 {
		return fmt.Errorf("event %d has a wait of %d ns: want 0 for one attempt, or more", e.Index, e.Wait.Nanoseconds())
	}
	if e.Deadline < 0 {
		return fmt.Errorf("event %d has a deadline of %d ns: want a time since the start, or 0 for none", e.Index,
			e.Deadline.Nanoseconds())
	}
	if e.Permits < 0 || e.Hold < 0 {
		return fmt.Errorf("event %d has %d permits and hold %d: want 0 or more of both", e.Index, e.Permits, e.Hold)
	}
	if e.Time < 0 {
		return fmt.Errorf("event %d is at %d ns: times start at 0", e.Index, e.Time.Nanoseconds())
	}
	return nil
}

// activity is what a client process is doing while the history is read, by positions of events plus one, 0 for none.
type activity struct{ open, crashed int }

// Processes keeps something for each client process. Small numbers, which are the rule, need no map.
type Processes[T any] struct {
	low  []T
	high map[int]*T
}

// Of finds or adds what is kept for a process. It is good until the next call.
func (p *Processes[T]) Of(number int) *T {
	const most = 1 << 12
	if number < most {
		for number >= len(p.low) {
			p.low = append(p.low, *new(T))
		}
		return &p.low[number]
	}
	if p.high == nil {
		p.high = make(map[int]*T)
	}
	if p.high[number] == nil {
		p.high[number] = new(T)
	}
	return p.high[number]
}

// follows checks that the event at position i may come now.
func (p *activity) follows(events []Event, i int) error {
	e := &events[i]
	switch {
	case e.F == Crash:
		p.crashed, p.open = i+1, 0
		return nil
	case e.StandsAlone():
		return nil
	case e.Type == Invoke:
		return p.call(events, i)
	case p.crashed != 0: // What unwinds after a crash is heard by nobody.
		return nil
	case p.open == 0:
		return fmt.Errorf("event %d returns %s for process %d, which called nothing", e.Index, e.F, e.Process)
	}
	call := &events[p.open-1]
	if call.F != e.F || call.Key != e.Key {
		return fmt.Errorf("event %d returns %s of %q for process %d, which called %s of %q at event %d",
			e.Index, e.F, e.Key, e.Process, call.F, call.Key, call.Index)
	}
	p.open = 0
	return nil
}

// call checks that a process may make a call.
func (p *activity) call(events []Event, i int) error {
	e := &events[i]
	if p.crashed != 0 {
		return fmt.Errorf("event %d calls %s for process %d, which crashed at event %d: a restarted client needs a new "+
			"process", e.Index, e.F, e.Process, events[p.crashed-1].Index)
	}
	if p.open != 0 {
		before := &events[p.open-1]
		return fmt.Errorf("event %d calls %s for process %d, whose %s of event %d has not returned: give concurrent "+
			"calls processes of their own", e.Index, e.F, e.Process, before.F, before.Index)
	}
	p.open = i + 1
	return nil
}

// ByClient tells events of clients from facts and faults.
func (e *Event) ByClient() bool { return e.Process >= 0 && e.F != Applied }

// StandsAlone says that e is no part of a call: it happens to a process at any time.
func (e *Event) StandsAlone() bool {
	switch e.F {
	case Lost, Crash, Renew, Lead, StepDown, Return, Duty, Stop, Access, Asserted:
		return true
	}
	return false
}
