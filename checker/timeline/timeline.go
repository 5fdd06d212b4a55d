package timeline

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// Timeline is a history taken apart once: its calls, who believed it held which lock, and which call changed which
// record. The properties read it, and whoever explains or draws the run reads the same.
type Timeline struct {
	*history.History
	// Err says why the history cannot be judged; then it has no calls. See History.Validate.
	Err error

	Owners       *ownership.Record
	Clients      []Client
	numbers      history.Processes[int] // of clients, plus one
	byNode       map[string]*machine
	ByOwner      map[string][]int
	ownerClients map[string]int   // see holderOf
	IsExternal   bool             // see history.History.External
	Notices      map[string][]int // by key: positions of the reports of a renewal or a loss
	Operations   []Operation
	at           []int32 // see OperationAt
	cause        []int32 // see CauseOf
	Locks        []*Lock
	ByKey        map[string]int
	latest       int // the lock that lockOf found last
	Writes       []Write
	Impacts      impact.List        // of the faults
	Requests     []int              // positions of the requests to servers, without those that are Aside
	Probes       []int              // positions of the results of the recovery check
	Recovery     time.Duration      // see history.AllowRecovery
	Election     time.Duration      // see history.AllowElection
	Resending    time.Duration      // see history.AllowRetransmission
	Leads        []int              // positions at which a client began to lead, or stepped down
	EarlyEnds    []*impact.EarlyEnd // those that the Excuses cover
	KeysLost     bool               // a server can have lost keys, whether or not that is excused
	OwnDeadlines bool               // the lock states deadlines; known only if a lease has ended early
	Keys         []string           // that calls name, see Access
	Readers      bool               // some call is that of a reader
	MultiKey     bool               // some call names several keys
	Weighted     bool               // some call asks for several permits
	SeveralHolds bool               // some process has several holds of a lock at once
	Queries      []int              // the operations that are queries
	Healed       int                // position of the last heal, none if there was none
	Live         int                // position from which liveness is checked: the heal, also if packet loss outlasts it
	End          int                // position of the end of the workload, none if there was none
}

// Lock gathers what concerns one lock.
type Lock struct {
	Key        string
	Operations []int               // its acquires and releases in the order of their calls
	returns    []int               // those of them that returned, in the order of their returns
	Served     []int               // positions of the facts that tell where the server executed them, the latest of each
	repeated   bool                // Served still has facts that are not the latest of their operation
	Facts      []int               // positions of its record facts
	grants     int                 // how many acquires succeeded
	Holds      []Claim             // as their clients believed them
	Claims     []Claim             // the same without what is exempt: the lock has to protect these
	Excuses    []Excuse            // by hold; nil if none is exempt
	Promises   map[int32][]Promise // by hold; kept only where a server ended leases early
	Extensions []Extension
	Expiries   []Expiry
	Terms      []Term
	termEnds   []int // the latest end of the terms up to each
	Lapses     []Lapse
	Spread     bool // over several servers
}

// Write is one write that the resource executed.
type Write struct {
	Fact      int // position of the Applied event
	Client    int
	Operation int // none when the call is unknown
}

// New takes a history apart. Nothing changes the timeline afterwards, so it can be read concurrently.
func New(h *history.History, excuses Excuses) *Timeline {
	h = h.WithCallIDs()
	tl := &Timeline{
		History:    h,
		Owners:     ownership.Of(h),
		Err:        h.Validate(),
		Operations: make([]Operation, 0, len(h.Events)/2+1),
		byNode:     make(map[string]*machine),
		ByOwner:    make(map[string][]int),
		ByKey:      make(map[string]int),
		at:         make([]int32, len(h.Events)),
		cause:      make([]int32, len(h.Events)),
		Notices:    make(map[string][]int),
		IsExternal: h.External(),
		Healed:     none,
		Live:       none,
		End:        none,
	}
	if h.Header.OwnersAreClients {
		tl.ownerClients = make(map[string]int)
	}
	for i := range h.Events {
		tl.at[i], tl.cause[i] = none, none
	}
	if tl.Err == nil {
		tl.Err = tl.findKinds()
	}
	if tl.Err == nil {
		tl.read(excuses)
	}
	return tl
}

// read goes through the events once, and then through what it has found of each lock.
func (tl *Timeline) read(excuses Excuses) {
	for i := range tl.Events {
		e := &tl.Events[i]
		switch {
		case e.ByClient():
			tl.clientEvent(i, e)
		case e.F == history.RecordSet || e.F == history.RecordGone:
			tl.recordFact(i, e)
		case e.F == history.Applied:
			tl.appliedFact(i, e)
		case e.F == history.Served:
			tl.servedFact(i, e)
		case e.F == history.Request:
			if !e.Aside {
				tl.Requests = append(tl.Requests, i)
			}
		case e.F == history.Probe:
			tl.Probes = append(tl.Probes, i)
		case e.F == history.Allowance && e.Command == history.AllowRecovery:
			tl.Recovery = e.Wait
		case e.F == history.Allowance && e.Command == history.AllowElection:
			tl.Election = e.Wait
		case e.F == history.Allowance && e.Command == history.AllowRetransmission:
			tl.Resending = e.Wait
		case e.F == history.Healed:
			tl.Healed, tl.Live = i, i
		case e.F == history.Allowance && e.Command == history.AllowPacketLoss:
			tl.Live = i
		case e.F == history.WorkloadEnd:
			tl.End = i
		}
	}
	tl.readImpacts(excuses)
	tl.sortLocks()
	tl.findHolds()
	for _, log := range tl.Locks {
		tl.protect(log, excuses.Of(tl, log))
	}
	for _, log := range tl.Locks {
		if log.repeated {
			log.Served = slices.DeleteFunc(log.Served, func(i int) bool { return tl.OperationAt(i) == none })
		}
		tl.findLapses(log)
		tl.findTerms(log)
	}
}

// OperationAt is the operation that an event calls or returns, or that caused the fact; none where there is none.
func (tl *Timeline) OperationAt(i int) int { return int(tl.at[i]) }

// CauseOf is the client that caused a fact; none when nobody knows.
func (tl *Timeline) CauseOf(i int) int { return int(tl.cause[i]) }

// sortLocks puts the locks in order of their names, which is the order of all reports, and drops the names that
// only facts mention: they are not locks. Those of the form LOCK@MACHINE tell that several servers keep a lock.
func (tl *Timeline) sortLocks() {
	order := make([]int, 0, len(tl.Locks))
	for i, log := range tl.Locks {
		if len(log.Operations) > 0 {
			order = append(order, i)
		}
	}
	sort.Slice(order, func(i, j int) bool { return tl.Locks[order[i]].Key < tl.Locks[order[j]].Key })
	moved := make([]int, len(tl.Locks))
	for i := range moved {
		moved[i] = none
	}
	locks := make([]*Lock, len(order))
	tl.ByKey = make(map[string]int, len(order))
	for to, from := range order {
		locks[to], moved[from] = tl.Locks[from], to
		tl.ByKey[locks[to].Key] = to
	}
	for _, log := range tl.Locks {
		key, _, part := strings.Cut(log.Key, "@")
		if to, known := tl.ByKey[key]; part && known {
			locks[to].Spread = true
		}
	}
	tl.Locks = locks
	for i := range tl.Operations {
		if o := &tl.Operations[i]; o.Lock != none {
			o.Lock = moved[o.Lock]
		}
	}
}

// lockOf finds or adds the lock named key. Mostly it is the one that was asked for before.
func (tl *Timeline) lockOf(key string) int {
	if tl.latest < len(tl.Locks) && tl.Locks[tl.latest].Key == key {
		return tl.latest
	}
	i, known := tl.ByKey[key]
	if !known {
		i = len(tl.Locks)
		tl.ByKey[key] = i
		tl.Locks = append(tl.Locks, &Lock{Key: key})
	}
	tl.latest = i
	return i
}

// clientEvent pairs calls with returns.
func (tl *Timeline) clientEvent(i int, e *history.Event) {
	c := tl.clientOf(i, e)
	holder := tl.holderOf(c, e)
	p := &tl.Clients[c]
	switch {
	case e.F == history.Crash:
		p.Crashed = i
		tl.close(c)
	case p.Crashed != none:
	case e.F == history.Lead || e.F == history.StepDown:
		tl.Leads = append(tl.Leads, i)
	case e.F == history.Renew || e.F == history.Lost:
		tl.Notices[e.Key] = append(tl.Notices[e.Key], i)
	case e.StandsAlone():
	case e.Type == history.Invoke:
		tl.call(i, e, c, holder)
	default:
		tl.at[i] = int32(p.open)
		o := &tl.Operations[p.open]
		o.Ret, o.result = i, placeOf(outcomeWords[:], e.Type)
		if e.Type == history.Fail && e.Inconclusive {
			o.failInconclusively()
		}
		if e.Token != 0 {
			o.Token = e.Token
		}
		if o.Lock != none {
			log := tl.Locks[o.Lock]
			log.returns = append(log.returns, p.open)
			if o.Acquires() && o.Outcome() == history.OK {
				log.grants++
			}
		}
		tl.close(c)
	}
}

// call opens an operation.
func (tl *Timeline) call(i int, e *history.Event, c, holder int) {
	o := Operation{
		word: placeOf(operationWords[:], e.F), Lock: none, Client: holder, Call: i, Ret: none,
		result: placeOf(outcomeWords[:], history.Info), Token: e.Token, Timed: e.Wait > 0, Claim: none,
		Served: none,
	}
	id := len(tl.Operations)
	m := tl.Clients[c].Machine
	switch e.F {
	case history.Acquire, history.TryAcquire, history.Release:
		o.Lock = tl.lockOf(e.Key)
		log := tl.Locks[o.Lock]
		log.Operations = append(log.Operations, id)
	case history.Write:
		m.writes = append(m.writes, id)
	case history.IsLocked, history.IsHeld:
		tl.Queries = append(tl.Queries, id)
	}
	tl.Operations = append(tl.Operations, o)
	tl.at[i] = int32(id)
	tl.Clients[c].open = id
	if tl.Clients[c].Node != "" { // guessCause asks only for a named node, and all other clients share one machine
		m.open = append(m.open, id)
	}
}

// close ends the open operation of a client, if there is one.
func (tl *Timeline) close(c int) {
	p := &tl.Clients[c]
	at, found := slices.BinarySearch(p.Machine.open, p.open)
	if found {
		p.Machine.open = slices.Delete(p.Machine.open, at, at+1)
	}
	p.open = none
}

// recordFact notes a fact about a record and who caused it.
func (tl *Timeline) recordFact(i int, e *history.Event) {
	lock := tl.lockOf(e.Key)
	tl.Locks[lock].Facts = append(tl.Locks[lock].Facts, i)
	if e.Node == "" {
		return
	}
	if call := tl.PositionOf(e.Call, i); e.Call != 0 && call != none && tl.OperationAt(call) != none {
		id := tl.OperationAt(call)
		tl.cause[i] = int32(tl.Operations[id].Client)
		if tl.Clients[tl.Operations[id].Client].open == id {
			tl.at[i] = int32(id)
		}
		return
	}
	tl.guessCause(i, e, lock)
}

// guessCause finds who caused a fact that names no call: the client of the node that has an operation on the lock under
// way or, for a request that arrives after its caller gave up, the latest client of the node. One that goes by another
// name than the owner whose request it was is not to blame, if an earlier one went by that.
func (tl *Timeline) guessCause(i int, e *history.Event, lock int) {
	m := tl.byNode[e.Node]
	if m == nil {
		return
	}
	candidates := 0
	for _, id := range m.open {
		if o := &tl.Operations[id]; o.Lock == lock {
			candidates++
			tl.at[i], tl.cause[i] = int32(id), int32(o.Client)
			if owner := tl.Clients[o.Client].Owner; owner != "" && owner == e.Owner {
				return
			}
		}
	}
	switch {
	case candidates > 1:
		tl.at[i], tl.cause[i] = none, none
	case candidates == 0:
		tl.cause[i] = int32(m.Clients[len(m.Clients)-1])
	}
	if c := tl.CauseOf(i); c == none || e.Owner == "" || tl.Clients[c].Owner == e.Owner {
		return
	}
	for _, c := range slices.Backward(m.Clients) {
		if tl.Clients[c].Owner == e.Owner {
			tl.at[i], tl.cause[i] = none, int32(c)
			return
		}
	}
}

// servedFact notes where the server executed a request. One that names no call on this lock is left out.
func (tl *Timeline) servedFact(i int, e *history.Event) {
	call := tl.PositionOf(e.Call, i)
	if call == none || tl.OperationAt(call) == none || tl.Operations[tl.OperationAt(call)].Call != call {
		return
	}
	if o := &tl.Operations[tl.OperationAt(call)]; o.Lock != none && tl.Locks[o.Lock].Key == e.Key {
		log := tl.Locks[o.Lock]
		if o.Served != none {
			tl.at[o.Served], tl.cause[o.Served] = none, none
			log.repeated = true
		}
		o.Served = int32(i)
		log.Served = append(log.Served, i)
		tl.at[i], tl.cause[i] = tl.at[call], int32(o.Client)
		if i > 0 && e.Type == history.OK && tl.Events[i-1].Call == 0 && tl.isRecordOf(i-1, e.Key, &tl.Clients[o.Client]) {
			tl.at[i-1], tl.cause[i-1] = tl.at[i], tl.cause[i]
		}
	}
}

// isRecordOf reports whether an event is a fact about the record of a lock that a client's request caused.
func (tl *Timeline) isRecordOf(i int, key string, c *Client) bool {
	e := &tl.Events[i]
	return (e.F == history.RecordSet || e.F == history.RecordGone) && e.Key == key && e.Node != "" && e.Node == c.Node
}

// appliedFact notes an executed write and finds its writer.
func (tl *Timeline) appliedFact(i int, e *history.Event) {
	w := Write{Fact: i, Client: none, Operation: none}
	if e.Process >= 0 {
		w.Client = tl.ClientNumber(e.Process)
	}
	m := tl.byNode[e.Node]
	if w.Client != none {
		m = tl.Clients[w.Client].Machine
	}
	if m != nil {
		tl.matchWrite(&w, m, e)
	}
	tl.Writes = append(tl.Writes, w)
}

// matchWrite finds the call of a write: the latest of the machine with the same token that is not matched yet.
func (tl *Timeline) matchWrite(w *Write, m *machine, e *history.Event) {
	// A machine has few writes under way; older ones were lost.
	const depth = 64
	for n, k := 0, len(m.writes)-1; k >= 0 && n < depth; n, k = n+1, k-1 {
		id := m.writes[k]
		o := &tl.Operations[id]
		call := &tl.Events[o.Call]
		if call.Key != e.Key || call.Token != e.Token || w.Client != none && w.Client != o.Client {
			continue
		}
		w.Client, w.Operation = o.Client, id
		m.writes = append(m.writes[:k], m.writes[k+1:]...)
		return
	}
	if w.Client == none && len(m.Clients) > 0 {
		w.Client = m.Clients[len(m.Clients)-1]
	}
}

// RecordedCalls reports whether a run of a user-supplied lock recorded the history, with its faults and writes.
func (tl *Timeline) RecordedCalls() bool { return tl.Header.Opaque && tl.Header.Checks != nil }

// ObservedOnly reports whether the lock is checked by what its clients observe, without a model of its server state.
func (tl *Timeline) ObservedOnly() bool { return tl.Header.Opaque || !tl.IsMutex() }

// RecordedEffects reports whether the history has the Effect of every write.
func (tl *Timeline) RecordedEffects() bool {
	return tl.Header.Checks != nil && tl.Header.Checks.Effects
}
