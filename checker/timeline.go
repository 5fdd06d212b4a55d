package checker

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// none stands for "no such index" wherever an index is kept.
const none = -1

// operation is one call with its return.
type operation struct {
	lock   int // in Timeline.locks, none for operations on other things
	client int // in Timeline.clients
	call   int // position of the call in the history
	ret    int // position of the return, none while open for ever
	token  int64

	// There may be a million operations, so their size matters: words are kept as their places in operationWords and
	// outcomeWords.
	word, result uint8
	timed        bool // a try that was ready to wait
	again        bool // a release of what the release before it, of unknown outcome, may have released already
	lapsed       bool // an acquire inside a critical section whose hold has ended, which a lock may refuse
	ineffective  bool // a release that failed inconclusively, and so left the lock unchanged

	// The client's own view, see claims.go.
	before int32 // levels held when it was called
	after  int32 // levels held once it had returned
	// stale counts the levels whose hold had ended by itself before the call.
	stale int32
	// doubtful counts the earlier operations of this client on this lock of which nobody knows whether they took effect.
	doubtful int32
	served   int32 // position of the latest fact that tells where the server executed it
	claim    int32 // the claim that was open at the call of a release or after an acquire, in lockLog.claims
}

// The words that operations are about, and their outcomes; the first of each stands for any other.
var (
	operationWords = [...]string{
		"", history.Acquire, history.TryAcquire, history.Release, history.Write, history.Extend, history.IsLocked,
		history.IsHeld,
	}
	outcomeWords = [...]history.Type{"", history.OK, history.Fail, history.Info}
)

// f says what the operation is about, in the words of events.
func (o *operation) f() string { return operationWords[o.word] }

// outcome is its result.
func (o *operation) outcome() history.Type { return outcomeWords[o.result] }

// placeOf finds a word among those that operations know, 0 when it is none.
func placeOf[W comparable](words []W, word W) uint8 {
	return uint8(max(slices.Index(words, word), 0))
}

func (o *operation) acquires() bool { return o.f() == history.Acquire || o.f() == history.TryAcquire }

// failInconclusively keeps a failure from counting as a refusal by the lock.
func (o *operation) failInconclusively() {
	switch o.f() {
	case history.TryAcquire:
		o.word = placeOf(operationWords[:], history.Acquire) // which may fail for any reason
	case history.Release:
		o.result, o.ineffective = placeOf(outcomeWords[:], history.Info), true
	}
}

// client is one process, or one owner; see holderOf.
type client struct {
	process int
	node    string
	owner   string
	isOwner bool
	first   int // position of its first event
	crashed int // position of its crash, none if it lived
	open    int // its open operation, none between calls
	holds   []hold
	holdBy  map[[2]int]int // by lock and number, in holds; nil while they are few
	machine *machine
}

// lockLog gathers what concerns one lock.
type lockLog struct {
	key        string
	operations []int               // its acquires and releases in the order of their calls
	returns    []int               // those of them that returned, in the order of their returns
	served     []int               // positions of the facts that tell where the server executed them, the latest of each
	repeated   bool                // served still has facts that are not the latest of their operation
	facts      []int               // positions of its record facts
	grants     int                 // how many acquires succeeded
	holds      []claim             // as their clients believed them
	claims     []claim             // the same without what is exempt: the lock has to protect these
	promises   map[int32][]promise // by hold; kept only where a server ended leases early
	extensions []extension
	expiries   []expiry
	terms      []term
	termEnds   []int // the latest end of the terms up to each
	lapses     []lapse
	spread     bool // over several servers
}

// Timeline is a history taken apart once: its calls, who believed it held which lock, and which call changed which
// record. Check judges it, and whoever explains or draws the run reads the same.
type Timeline struct {
	*history.History
	// Err says why the history cannot be judged; then it has no calls. See History.Validate.
	Err error

	rules        *rules
	owners       *ownership.Record
	clients      []client
	numbers      history.Processes[int] // of clients, plus one
	byNode       map[string]*machine
	byOwner      map[string][]int
	ownerClients map[string]int   // see holderOf
	external     bool             // see history.History.External
	notices      map[string][]int // by key: positions of the reports of a renewal or a loss
	operations   []operation
	at           []int32 // see operationAt
	cause        []int32 // see causeOf
	locks        []*lockLog
	byKey        map[string]int
	latest       int // the lock that lockOf found last
	writes       []write
	impacts      impact.List        // of the faults
	requests     []int              // positions of the requests to servers, without those that are Aside
	pace         time.Duration      // see longestRenewalPause; 0 = not needed yet
	probes       []int              // positions of the results of the recovery check
	recovery     time.Duration      // see history.AllowRecovery
	election     time.Duration      // see history.AllowElection
	resending    time.Duration      // see history.AllowRetransmission
	leads        []int              // positions at which a client began to lead, or stepped down
	earlyEnds    []*impact.EarlyEnd // those that the exemption table excuses
	keysLost     bool               // a server can have lost keys, whether or not that is excused
	ownDeadlines bool               // the lock states deadlines; known only if a lease has ended early
	exempted     excuses            // of overlapping holds
	keys         []string           // that calls name, see access
	readers      bool               // some call is that of a reader
	multiKey     bool               // some call names several keys
	weighted     bool               // some call asks for several permits
	severalHolds bool               // some process has several holds of a lock at once
	queries      []int              // the operations that are queries
	healed       int                // position of the last heal, none if there was none
	live         int                // position from which liveness is checked: the heal, also if packet loss outlasts it
	end          int                // position of the end of the workload, none if there was none
}

// machine keeps track of what the clients of one node do while the history is read.
type machine struct {
	clients  []int       // in order of appearance
	numbered []int       // the same by process, which is the order of the threads in a scenario
	open     []int       // operations that are open right now
	writes   []int       // write operations in order of their calls
	impacts  impact.List // those that reached it
}

// write is one write that the resource executed.
type write struct {
	fact      int // position of the Applied event
	client    int
	operation int // none when the call is unknown
}

// NewTimeline takes a history apart.
func NewTimeline(h *history.History) *Timeline {
	h = h.WithCallIDs()
	tl := &Timeline{
		History:    h,
		rules:      rulesOf(&h.Header),
		owners:     ownership.Of(h),
		Err:        h.Validate(),
		operations: make([]operation, 0, len(h.Events)/2+1),
		byNode:     make(map[string]*machine),
		byOwner:    make(map[string][]int),
		byKey:      make(map[string]int),
		at:         make([]int32, len(h.Events)),
		cause:      make([]int32, len(h.Events)),
		notices:    make(map[string][]int),
		external:   h.External(),
		healed:     none,
		live:       none,
		end:        none,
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
		tl.read()
	}
	return tl
}

// read goes through the events once, and then through what it has found of each lock.
func (tl *Timeline) read() {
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
				tl.requests = append(tl.requests, i)
			}
		case e.F == history.Probe:
			tl.probes = append(tl.probes, i)
		case e.F == history.Allowance && e.Command == history.AllowRecovery:
			tl.recovery = e.Wait
		case e.F == history.Allowance && e.Command == history.AllowElection:
			tl.election = e.Wait
		case e.F == history.Allowance && e.Command == history.AllowRetransmission:
			tl.resending = e.Wait
		case e.F == history.Healed:
			tl.healed, tl.live = i, i
		case e.F == history.Allowance && e.Command == history.AllowPacketLoss:
			tl.live = i
		case e.F == history.WorkloadEnd:
			tl.end = i
		}
	}
	tl.readImpacts()
	tl.sortLocks()
	tl.findClaims()
	for _, log := range tl.locks {
		if log.repeated {
			log.served = slices.DeleteFunc(log.served, func(i int) bool { return tl.operationAt(i) == none })
		}
		tl.findLapses(log)
		tl.findTerms(log)
	}
}

// operationAt is the operation that an event calls or returns, or that caused the fact; none where there is none.
func (tl *Timeline) operationAt(i int) int { return int(tl.at[i]) }

// causeOf is the client that caused a fact; none when nobody knows.
func (tl *Timeline) causeOf(i int) int { return int(tl.cause[i]) }

// sortLocks puts the locks in order of their names, which is the order of all reports, and drops the names that
// only facts mention: they are not locks. Those of the form LOCK@MACHINE tell that several servers keep a lock.
func (tl *Timeline) sortLocks() {
	order := make([]int, 0, len(tl.locks))
	for i, log := range tl.locks {
		if len(log.operations) > 0 {
			order = append(order, i)
		}
	}
	sort.Slice(order, func(i, j int) bool { return tl.locks[order[i]].key < tl.locks[order[j]].key })
	moved := make([]int, len(tl.locks))
	for i := range moved {
		moved[i] = none
	}
	locks := make([]*lockLog, len(order))
	tl.byKey = make(map[string]int, len(order))
	for to, from := range order {
		locks[to], moved[from] = tl.locks[from], to
		tl.byKey[locks[to].key] = to
	}
	for _, log := range tl.locks {
		key, _, part := strings.Cut(log.key, "@")
		if to, known := tl.byKey[key]; part && known {
			locks[to].spread = true
		}
	}
	tl.locks = locks
	for i := range tl.operations {
		if o := &tl.operations[i]; o.lock != none {
			o.lock = moved[o.lock]
		}
	}
}

// clientNumber finds the client of a process, none if it is not known.
func (tl *Timeline) clientNumber(process int) int {
	if process < 0 {
		return none
	}
	return *tl.numbers.Of(process) - 1
}

// addClient adds the client of a process that was not known.
func (tl *Timeline) addClient(i int, e *history.Event) int {
	c := len(tl.clients)
	*tl.numbers.Of(e.Process) = c + 1
	m := tl.machineOf(e.Node)
	m.clients = append(m.clients, c)
	at := sort.Search(len(m.numbered), func(k int) bool { return tl.clients[m.numbered[k]].process > e.Process })
	m.numbered = slices.Insert(m.numbered, at, c)
	tl.clients = append(tl.clients, client{
		process: e.Process, node: e.Node, machine: m, first: i, crashed: none, open: none,
	})
	return c
}

// clientOf finds or adds the client of an event.
func (tl *Timeline) clientOf(i int, e *history.Event) int {
	c := tl.clientNumber(e.Process)
	if c == none {
		c = tl.addClient(i, e)
	}
	if p := &tl.clients[c]; p.owner == "" && e.Owner != "" {
		p.owner = e.Owner
		tl.byOwner[e.Owner] = append(tl.byOwner[e.Owner], c)
	}
	return c
}

func (tl *Timeline) machineOf(node string) *machine {
	m := tl.byNode[node]
	if m == nil {
		m = &machine{}
		tl.byNode[node] = m
	}
	return m
}

// lockOf finds or adds the lock named key. Mostly it is the one that was asked for before.
func (tl *Timeline) lockOf(key string) int {
	if tl.latest < len(tl.locks) && tl.locks[tl.latest].key == key {
		return tl.latest
	}
	i, known := tl.byKey[key]
	if !known {
		i = len(tl.locks)
		tl.byKey[key] = i
		tl.locks = append(tl.locks, &lockLog{key: key})
	}
	tl.latest = i
	return i
}

// clientEvent pairs calls with returns.
func (tl *Timeline) clientEvent(i int, e *history.Event) {
	c := tl.clientOf(i, e)
	holder := tl.holderOf(c, e)
	p := &tl.clients[c]
	switch {
	case e.F == history.Crash:
		p.crashed = i
		tl.close(c)
	case p.crashed != none:
	case e.F == history.Lead || e.F == history.StepDown:
		tl.leads = append(tl.leads, i)
	case e.F == history.Renew || e.F == history.Lost:
		tl.notices[e.Key] = append(tl.notices[e.Key], i)
	case e.StandsAlone():
	case e.Type == history.Invoke:
		tl.call(i, e, c, holder)
	default:
		tl.at[i] = int32(p.open)
		o := &tl.operations[p.open]
		o.ret, o.result = i, placeOf(outcomeWords[:], e.Type)
		if e.Type == history.Fail && e.Inconclusive {
			o.failInconclusively()
		}
		if e.Token != 0 {
			o.token = e.Token
		}
		if o.lock != none {
			log := tl.locks[o.lock]
			log.returns = append(log.returns, p.open)
			if o.acquires() && o.outcome() == history.OK {
				log.grants++
			}
		}
		tl.close(c)
	}
}

// call opens an operation.
func (tl *Timeline) call(i int, e *history.Event, c, holder int) {
	o := operation{
		word: placeOf(operationWords[:], e.F), lock: none, client: holder, call: i, ret: none,
		result: placeOf(outcomeWords[:], history.Info), token: e.Token, timed: e.Wait > 0, claim: none,
		served: none,
	}
	id := len(tl.operations)
	m := tl.clients[c].machine
	switch e.F {
	case history.Acquire, history.TryAcquire, history.Release:
		o.lock = tl.lockOf(e.Key)
		log := tl.locks[o.lock]
		log.operations = append(log.operations, id)
	case history.Write:
		m.writes = append(m.writes, id)
	case history.IsLocked, history.IsHeld:
		tl.queries = append(tl.queries, id)
	}
	tl.operations = append(tl.operations, o)
	tl.at[i] = int32(id)
	tl.clients[c].open = id
	m.open = append(m.open, id)
}

// close ends the open operation of a client, if there is one.
func (tl *Timeline) close(c int) {
	p := &tl.clients[c]
	p.machine.open = slices.DeleteFunc(p.machine.open, func(id int) bool { return id == p.open })
	p.open = none
}

// recordFact notes a fact about a record and who caused it.
func (tl *Timeline) recordFact(i int, e *history.Event) {
	lock := tl.lockOf(e.Key)
	tl.locks[lock].facts = append(tl.locks[lock].facts, i)
	if e.Node == "" {
		return
	}
	if call := tl.positionOf(e.Call, i); e.Call != 0 && call != none && tl.operationAt(call) != none {
		id := tl.operationAt(call)
		tl.cause[i] = int32(tl.operations[id].client)
		if tl.clients[tl.operations[id].client].open == id {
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
		if o := &tl.operations[id]; o.lock == lock {
			candidates++
			tl.at[i], tl.cause[i] = int32(id), int32(o.client)
			if owner := tl.clients[o.client].owner; owner != "" && owner == e.Owner {
				return
			}
		}
	}
	switch {
	case candidates > 1:
		tl.at[i], tl.cause[i] = none, none
	case candidates == 0:
		tl.cause[i] = int32(m.clients[len(m.clients)-1])
	}
	if c := tl.causeOf(i); c == none || e.Owner == "" || tl.clients[c].owner == e.Owner {
		return
	}
	for _, c := range slices.Backward(m.clients) {
		if tl.clients[c].owner == e.Owner {
			tl.at[i], tl.cause[i] = none, int32(c)
			return
		}
	}
}

// servedFact notes where the server executed a request. One that names no call on this lock is left out.
func (tl *Timeline) servedFact(i int, e *history.Event) {
	call := tl.positionOf(e.Call, i)
	if call == none || tl.operationAt(call) == none || tl.operations[tl.operationAt(call)].call != call {
		return
	}
	if o := &tl.operations[tl.operationAt(call)]; o.lock != none && tl.locks[o.lock].key == e.Key {
		log := tl.locks[o.lock]
		if o.served != none {
			tl.at[o.served], tl.cause[o.served] = none, none
			log.repeated = true
		}
		o.served = int32(i)
		log.served = append(log.served, i)
		tl.at[i], tl.cause[i] = tl.at[call], int32(o.client)
		if i > 0 && e.Type == history.OK && tl.Events[i-1].Call == 0 && tl.isRecordOf(i-1, e.Key, &tl.clients[o.client]) {
			tl.at[i-1], tl.cause[i-1] = tl.at[i], tl.cause[i]
		}
	}
}

// isRecordOf reports whether an event is a fact about the record of a lock that a client's request caused.
func (tl *Timeline) isRecordOf(i int, key string, c *client) bool {
	e := &tl.Events[i]
	return (e.F == history.RecordSet || e.F == history.RecordGone) && e.Key == key && e.Node != "" && e.Node == c.node
}

// positionOf finds the event with an index among those before position limit, none if there is none. Indices mostly
// rise by one, so that it is mostly found at the first look.
func (tl *Timeline) positionOf(index int64, limit int) int {
	if guess := index - tl.Events[0].Index; guess >= 0 && guess < int64(limit) && tl.Events[guess].Index == index {
		return int(guess)
	}
	k := sort.Search(limit, func(k int) bool { return tl.Events[k].Index >= index })
	if k == limit || tl.Events[k].Index != index {
		return none
	}
	return k
}

// appliedFact notes an executed write and finds its writer.
func (tl *Timeline) appliedFact(i int, e *history.Event) {
	w := write{fact: i, client: none, operation: none}
	if e.Process >= 0 {
		w.client = tl.clientNumber(e.Process)
	}
	m := tl.byNode[e.Node]
	if w.client != none {
		m = tl.clients[w.client].machine
	}
	if m != nil {
		tl.matchWrite(&w, m, e)
	}
	tl.writes = append(tl.writes, w)
}

// matchWrite finds the call of a write: the latest of the machine with the same token that is not matched yet.
func (tl *Timeline) matchWrite(w *write, m *machine, e *history.Event) {
	// A machine has few writes under way; older ones were lost.
	const depth = 64
	for n, k := 0, len(m.writes)-1; k >= 0 && n < depth; n, k = n+1, k-1 {
		id := m.writes[k]
		o := &tl.operations[id]
		call := &tl.Events[o.call]
		if call.Key != e.Key || call.Token != e.Token || w.client != none && w.client != o.client {
			continue
		}
		w.client, w.operation = o.client, id
		m.writes = append(m.writes[:k], m.writes[k+1:]...)
		return
	}
	if w.client == none && len(m.clients) > 0 {
		w.client = m.clients[len(m.clients)-1]
	}
}

// Name renders a process as its machine, see name.
func (tl *Timeline) Name(process int) string {
	if c := tl.clientNumber(process); c != none {
		return tl.name(c)
	}
	return "somebody"
}

// name renders a client as its machine, such as c1. The second thread there is c1/2, as in scenarios, and whoever runs
// after a crash of the machine is c1 (restarted).
func (tl *Timeline) name(c int) string {
	p := &tl.clients[c]
	if p.isOwner {
		return p.owner
	}
	if p.node == "" {
		return fmt.Sprintf("process %d", p.process)
	}
	thread, restarts, crash := 1, 0, none
	for _, earlier := range tl.byNode[p.node].numbered {
		if earlier == c {
			break
		}
		thread++
		if at := tl.clients[earlier].crashed; at != none && at < p.first {
			thread = 1
			if crash == none || tl.Events[at].Time != tl.Events[crash].Time {
				restarts++
			}
			crash = at
		}
	}
	name := p.node
	if thread > 1 {
		name = fmt.Sprintf("%s/%d", name, thread)
	}
	switch restarts {
	case 0:
		return name
	case 1:
		return name + " (restarted)"
	}
	return fmt.Sprintf("%s (restarted %d times)", name, restarts)
}

// names renders several clients, each once.
func (tl *Timeline) names(clients []int) []string {
	var names []string
	seen := make(map[int]bool, len(clients))
	for _, c := range clients {
		if !seen[c] {
			seen[c] = true
			names = append(names, tl.name(c))
		}
	}
	return names
}

// indices turns positions into indices of events, sorted and each once. None and the end of the history are left out.
func (tl *Timeline) indices(positions ...int) []int64 {
	indices := make([]int64, 0, len(positions))
	for _, p := range positions {
		if p != none && p < len(tl.Events) {
			indices = append(indices, tl.Events[p].Index)
		}
	}
	slices.Sort(indices)
	return slices.Compact(indices)
}

// None stands for "no such position" and "no such call".
const None = none

// Call is a call of a client and its return, as positions of events.
type Call struct {
	Begin int
	End   int // None while it is open
}

// Calls lists all calls in their order.
func (tl *Timeline) Calls() []Call {
	calls := make([]Call, len(tl.operations))
	for id := range tl.operations {
		calls[id] = Call{tl.operations[id].call, tl.operations[id].ret}
	}
	return calls
}

// CallOf is the place in Calls of the call that the event at a position begins or ends, or whose request caused it:
// that may have been over by then. It is None where there is none, or nobody knows.
func (tl *Timeline) CallOf(position int) int {
	if id := tl.operationAt(position); id != none {
		return id
	}
	e := &tl.Events[position]
	if e.ByClient() {
		return none
	}
	if call := tl.positionOf(e.Call, position); e.Call != 0 && call != none {
		return tl.operationAt(call)
	}
	if lock, known := tl.byKey[e.Key]; known && e.Node != "" && e.Process == history.ProcessServer {
		return tl.latestCall(tl.locks[lock], e.Node, tl.causeOf(position), position)
	}
	return none
}

// latestCall is the last call on a lock that began before a position, of a client or else of any on a machine.
func (tl *Timeline) latestCall(log *lockLog, node string, c, position int) int {
	k := sort.Search(len(log.operations), func(i int) bool { return tl.operations[log.operations[i]].call > position })
	for k--; k >= 0; k-- {
		id := log.operations[k]
		if of := tl.operations[id].client; of == c || c == none && tl.clients[of].node == node {
			return id
		}
	}
	return none
}

// Position finds the event with an index.
func (tl *Timeline) Position(index int64) (position int, known bool) {
	if len(tl.Events) == 0 {
		return none, false
	}
	position = tl.positionOf(index, len(tl.Events))
	return position, position != none
}
