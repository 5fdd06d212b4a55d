package checker

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// instant is a point of simulated time. Events at the same time are ordered by their position; a deadline comes before
// all events of its time, because whoever reads its clock at that time finds the deadline reached.
type instant struct {
	time     time.Duration
	position int // none for a deadline
}

func (x instant) before(y instant) bool {
	if x.time != y.time {
		return x.time < y.time
	}
	return x.position < y.position
}

func (x instant) compare(y instant) int {
	return cmp.Or(cmp.Compare(x.time, y.time), cmp.Compare(x.position, y.position))
}

// byItself says that the hold ended without its holder's doing, and that the holder knows it.
func (e Ending) byItself() bool { return e == EndsExpired || e == EndsLost }

// claim is a believed hold: the time during which a client may rightly think that the lock is its own.
//
// It starts when the outermost successful acquire returns. It ends at the first of: the call of the outermost
// release, whatever comes of it; an inner release that is told "not the owner"; the deadline that the lock stated; the
// report of a loss; a crash; the end of the history. What ends it is that the client stops relying on the lock, so
// a release that fails still ended it, and an acquire of unknown outcome never started one.
type claim struct {
	client     int
	acquire    int // the outermost acquire
	last       int // the latest successful acquire inside
	start, end instant
	ending     Ending
	token      int64
	deadline   time.Duration // the one that was stated last, 0 = none
	number     int           // see history.Event.Hold
	access
	// Of the parts that protect cuts a hold into: which hold that is, whether the part ends where an exemption begins,
	// and whether it starts where one ends.
	hold                int32
	exempted, continued bool
	// doubted is from when a fault can have cost the hold its lease; 0 = never.
	doubted time.Duration
	// overdue is set if it has outlasted its excuse.
	overdue *Overdue
}

func (c *claim) empty() bool { return !c.start.before(c.end) }

// givenUp says that the holder released it, or was told that it has nothing to release.
func (c *claim) givenUp() bool { return c.ending == EndsReleased || c.ending == EndsRefused }

// hold is where one client stands with one lock while the history is read.
type hold struct {
	lock      int
	number    int   // see history.Event.Hold
	depth     int32 // levels of the open claim
	disowned  bool  // its latest release was refused, and the client has outer levels left
	stale     int32 // levels that the client has yet to release of claims that ended by themselves
	inherited int32 // those of them that were a dead process's, which the client does not count
	doubtful  int32
	releasing int32 // releases that other threads of an owner have under way
	unsure    bool  // the latest operation was a release of unknown outcome
	claim     int32 // the open claim, none between claims
	resume    int   // the acquire to go on from when a renewal comes after the deadline
	resumes   int32 // the levels that are held again then; further stale ones may be those of a dead process
	lost      bool  // the lock reported the loss: no renewal brings the hold back
	left      bool  // the release of its last level was called: no renewal brings it back either
	deadline  time.Duration
	// confirmed is when the last lease began that the lock itself has won or stated.
	confirmed time.Duration
}

// findClaims turns the events into the holds of every lock, sorted by their start, and these into claims.
func (tl *Timeline) findClaims() {
	for _, log := range tl.locks {
		log.holds = make([]claim, 0, log.grants)
	}
	written := map[int64]writes{} // by call
	for i := range tl.Events {
		e := &tl.Events[i]
		if e.F == history.Request && !e.Aside && len(tl.earlyEnds) > 0 {
			// Those of Redis are on record because they changed something, of ZooKeeper all are: there a node is the place.
			if e.Call != 0 && (e.Command == commandCreate || e.Command == strings.ToUpper(e.Command)) {
				written[e.Call] = written[e.Call].with(e)
			}
		}
		if !e.ByClient() {
			continue
		}
		c := tl.clientNumber(e.Process)
		p := &tl.clients[c]
		if p.crashed != none && p.crashed < i {
			continue
		}
		if id := tl.operationAt(i); id != none {
			c = tl.operations[id].client
		} else {
			c = tl.holderOf(c, e)
		}
		p = &tl.clients[c]
		now := instant{e.Time, i}
		switch e.F {
		case history.Crash, history.Lost:
			for k := range p.holds {
				if h := &p.holds[k]; e.F == history.Crash ||
					h.number == e.Hold && (e.Key == "" || tl.locks[h.lock].key == e.Key) {
					tl.endAt(h, now, map[string]Ending{history.Crash: EndsCrashed, history.Lost: EndsLost}[e.F])
					h.lost = true
					if p.isOwner { // it can come back as another process
						h.stale, h.depth, h.releasing = h.stale+h.depth, 0, 0
					}
				}
			}
		case history.Renew:
			if lock, known := tl.byKey[e.Key]; known {
				tl.renew(tl.holdOf(c, lock, e.Hold), e, now)
			}
		case history.Extend:
			if lock, known := tl.byKey[e.Key]; known {
				tl.extend(tl.holdOf(c, lock, e.Hold), tl.operationAt(i), now)
			}
		case history.Acquire, history.TryAcquire:
			if e.Type != history.Invoke {
				o := tl.operationAt(i)
				call := &tl.Events[tl.operations[o].call]
				tl.acquired(c, o, now, written[call.Index])
			}
		case history.Release:
			if e.Type == history.Invoke {
				tl.releaseCalled(c, tl.operationAt(i), now)
			} else {
				tl.releaseReturned(c, tl.operationAt(i), now)
			}
		}
	}
	tl.endClaims()
	for _, log := range tl.locks {
		tl.protect(log)
	}
}

// endClaims ends what is still open when the history ends.
func (tl *Timeline) endClaims() {
	last := instant{0, len(tl.Events)}
	if n := len(tl.Events); n > 0 {
		last.time = tl.Events[n-1].Time
	}
	for c := range tl.clients {
		for k := range tl.clients[c].holds {
			tl.endAt(&tl.clients[c].holds[k], last, EndsNot)
		}
	}
}

// holdOf finds or adds the hold of a client on a lock. Clients that use many locks get an index of them.
func (tl *Timeline) holdOf(c, lock, number int) *hold {
	const few = 8
	p := &tl.clients[c]
	if p.holdBy != nil {
		if k, known := p.holdBy[[2]int{lock, number}]; known {
			return &p.holds[k]
		}
	} else {
		for k := range p.holds {
			if p.holds[k].lock == lock && p.holds[k].number == number {
				return &p.holds[k]
			}
		}
	}
	p.holds = append(p.holds, hold{lock: lock, number: number, claim: none, resume: none})
	if p.holdBy == nil && len(p.holds) > few {
		p.holdBy = make(map[[2]int]int)
		for k := range p.holds {
			p.holdBy[[2]int{p.holds[k].lock, p.holds[k].number}] = k
		}
	}
	if p.holdBy != nil {
		p.holdBy[[2]int{lock, number}] = len(p.holds) - 1
	}
	return &p.holds[len(p.holds)-1]
}

// numberOf tells which of its client's holds a call is for.
func (tl *Timeline) numberOf(o *operation) int { return tl.Events[o.call].Hold }

// staleAround counts the levels that have ended by themselves in the caller's other holds of the same keys.
func (tl *Timeline) staleAround(o *operation, now instant) (levels int32) {
	for k := range tl.clients[o.client].holds {
		h := &tl.clients[o.client].holds[k]
		if tl.expire(h, now); h.lock == o.lock && h.number != tl.numberOf(o) && h.stale > 0 && h.resume != none &&
			tl.accessOf(&tl.operations[h.resume]).keys&tl.accessOf(o).keys != 0 {
			levels += h.stale
		}
	}
	return levels
}

// endAt ends the open claim of h at now, or at its deadline if that came first.
func (tl *Timeline) endAt(h *hold, now instant, why Ending) {
	if h.claim == none {
		return
	}
	log := tl.locks[h.lock]
	c := &log.holds[h.claim]
	if limit := (instant{h.deadline, none}); h.deadline != 0 && limit.before(now) {
		now, why = limit, EndsExpired
	}
	c.end, c.ending, c.deadline = now, why, h.deadline
	if why == EndsLost && now.time == c.start.time && tl.Events[now.position].F != history.Extend &&
		!tl.wroteBetween(c.start, now) {
		c.end = c.start // it was lost when its acquire returned
	}
	h.claim = none
	if why.byItself() {
		h.resume, h.resumes = c.last, h.depth
		h.stale, h.depth = h.stale+h.depth, 0
		log.expiries = append(log.expiries, tl.expiryAt(now, c.last))
	} else if why == EndsCrashed {
		h.resume = c.last
		if h.deadline != 0 {
			// Nobody gives back what a dead process held. It ends with its lease, whether a record shows that or not.
			log.expiries = append(log.expiries, tl.expiryAt(instant{h.deadline, none}, c.last))
		}
	}
}

// wroteBetween reports whether the client of the event at to has sent a write since from.
func (tl *Timeline) wroteBetween(from, to instant) bool {
	for i := max(from.position, 0); i < to.position; i++ {
		if e := &tl.Events[i]; e.F == history.Write && e.Process == tl.Events[to.position].Process {
			return true
		}
	}
	return false
}

// firstAt is the position of the event at an instant, or of the first that comes after a deadline.
func (tl *Timeline) firstAt(x instant) int {
	if x.position != none {
		return x.position
	}
	return sort.Search(len(tl.Events), func(i int) bool { return tl.Events[i].Time >= x.time })
}

// outlived notes that the deadline of a hold passed while its release was under way: the server may have found it
// ended, although its holder let go in time. Nobody knows when a release ended that did not return.
func (tl *Timeline) outlived(h *hold, o *operation, returned bool, now instant) {
	if o.claim == none || h.deadline == 0 {
		return
	}
	log := tl.locks[o.lock]
	limit := instant{h.deadline, none}
	if c := &log.holds[o.claim]; c.ending == EndsReleased && (!returned || limit.before(now)) {
		log.expiries = append(log.expiries, tl.expiryAt(limit, c.last))
	}
}

// expire ends the claim of h if its deadline came before now.
func (tl *Timeline) expire(h *hold, now instant) {
	if h.claim != none && h.deadline != 0 && (instant{h.deadline, none}).before(now) {
		tl.endAt(h, now, EndsExpired)
	}
}

// inherit takes over what a process held that died and came back as the same owner: its record may still stand, and let
// it in again.
func (tl *Timeline) inherit(h *hold, o *operation) {
	log := tl.locks[o.lock]
	for _, c := range tl.byOwner[tl.clients[o.client].owner] {
		p := &tl.clients[c]
		if p.crashed == none || p.crashed > o.call {
			continue
		}
		for k := range p.holds {
			x := &p.holds[k]
			same := !tl.severalHolds || x.resume != none && tl.accessOf(&tl.operations[x.resume]).like(tl.accessOf(o))
			if x.lock == o.lock && x.depth > 0 && same && (x.deadline == 0 || x.deadline > tl.Events[o.call].Time) {
				h.stale, h.inherited, x.depth = h.stale+x.depth, h.inherited+x.depth, 0
				log.expiries = append(log.expiries, expiry{position: o.call, acquire: x.resume})
			}
		}
	}
}

// start opens a claim at now.
func (tl *Timeline) start(h *hold, now instant, acquire int) {
	log := tl.locks[h.lock]
	h.claim = int32(len(log.holds))
	log.holds = append(log.holds, claim{
		client: tl.operations[acquire].client, acquire: acquire, last: acquire, start: now, end: now,
		token: tl.operations[acquire].token, number: h.number, access: tl.accessOf(&tl.operations[acquire]),
	})
}

// writes has the times of a call's first and last write, and when the key of the last one ends; 0 = not known.
type writes struct {
	first, last, ends time.Duration
	// latest has the last write on each server.
	latest []*history.Event
}

func (w writes) with(e *history.Event) writes {
	others := slices.DeleteFunc(w.latest, func(earlier *history.Event) bool { return earlier.Server == e.Server })
	return writes{cmp.Or(w.first, e.Time), e.Time, ownership.KeyEnd(e), append(others, e)}
}

// leaseBegan is the earliest time at which the lease can have begun that an acquire relies on until its deadline.
func (tl *Timeline) leaseBegan(o *operation, deadline time.Duration, written writes) time.Duration {
	called := tl.Events[o.call].Time
	if deadline == 0 {
		return max(called, written.last)
	}
	lease := cmp.Or(tl.Events[o.ret].Lease, tl.Header.Lease)
	began := deadline - lease
	since := written.last
	for _, e := range written.latest { // a majority is as old as its oldest key
		if e.Time >= began && ownership.KeyEnd(e) > written.last {
			since = min(since, e.Time)
		}
	}
	if written.first >= began {
		since = written.first // it may have been that of a session, and not that of the lock
	}
	if since = max(called, since); began+lease/marginPart < since {
		return began // the lease is older than the call, such as that of a session
	}
	if written.ends != 0 && written.ends < deadline { // an absolute expiry can have been computed before a clock step
		for _, e := range tl.earlyEnds {
			if e.Time >= began && e.Kind == history.FaultClockStep {
				return min(since, e.Time)
			}
		}
	}
	return since
}

// acquired takes the return of an acquire that wrote something on the server at these times.
func (tl *Timeline) acquired(c, id int, now instant, written writes) {
	o := &tl.operations[id]
	h := tl.holdOf(c, o.lock, tl.numberOf(o))
	tl.expire(h, now)
	if o.outcome() == history.OK && h.claim == none {
		tl.inherit(h, o)
	}
	o.before, o.stale, o.doubtful = h.depth, h.stale, h.doubtful
	o.lapsed = h.depth == 0 && (h.disowned || h.stale > h.inherited)
	if h.unsure = false; tl.severalHolds {
		o.stale += tl.staleAround(o, now)
	}
	switch o.outcome() {
	case history.Info:
		h.doubtful++
	case history.OK:
		h.depth++
		h.lost, h.left = false, false
		e, inner := &tl.Events[o.ret], h.claim != none
		if !inner {
			tl.start(h, now, id)
		}
		tl.locks[o.lock].holds[h.claim].last = id
		if !inner || e.Deadline != 0 && e.Deadline != h.deadline { // the same deadline promises nothing new
			// Histories without typed faults do not say which deadlines were assumed.
			uninformed := e.Assumed || len(tl.earlyEnds) > 0 && tl.earlyEnds[0].Untyped
			tl.promised(h, promise{now, tl.leaseBegan(o, e.Deadline, written), e.Deadline, uninformed})
		}
	}
	o.after, o.claim = h.depth, h.claim
}

// releaseCalled takes the call of a release: the outermost one ends the claim.
//
// A client may state how many levels it will have left. That settles whether it repeats a release of unknown outcome
// or goes on to the next level; levels of holds that ended by themselves are among those that it counts.
func (tl *Timeline) releaseCalled(c, id int, now instant) {
	o := &tl.operations[id]
	h := tl.holdOf(c, o.lock, tl.numberOf(o))
	tl.expire(h, now)
	if left := min(tl.Events[o.call].Count, 1<<30); left > 0 && h.claim != none {
		h.depth = max(1, int32(left)+1-h.stale+h.inherited)
	}
	o.before, o.stale, o.doubtful, o.claim = h.depth, h.stale, h.doubtful, h.claim
	o.again = h.unsure && o.before == 0
	h.left = tl.Events[o.call].Count == 0 && h.depth+h.stale-h.inherited <= 1
	if h.depth == 1 || h.releasing > 0 && h.depth <= h.releasing+1 {
		tl.endAt(h, now, EndsReleased)
	}
	h.releasing++
	outermost := h.claim == none && (o.before > 0 || h.resumes <= 1 || tl.Header.OwnersAreClients)
	if tl.external && outermost {
		h.left = true // other programs need not release the holds that have expired
	}
	if o.ret == none {
		h.doubtful++
		tl.outlived(h, o, false, now)
	}
}

// releaseReturned takes the return of a release.
//
// After one of unknown outcome the client may go on as if it had worked, or try it again. A Count on this event or on
// the next call tells which; without it the former is assumed, because that ends claims sooner and so never accuses
// falsely.
func (tl *Timeline) releaseReturned(c, id int, now instant) {
	o := &tl.operations[id]
	h := tl.holdOf(c, o.lock, tl.numberOf(o))
	h.releasing = max(h.releasing-1, 0)
	if o.ineffective && o.before != 1 { // its call ended no claim
		o.after = h.depth
		return
	}
	tl.outlived(h, o, o.outcome() != history.Info, now)
	h.unsure = o.outcome() == history.Info
	h.disowned = o.outcome() == history.Fail && tl.Events[o.ret].Count > 0
	switch {
	case o.outcome() == history.Fail:
		tl.endAt(h, now, EndsRefused)
		h.depth, h.stale = 0, 0
	case o.outcome() == history.Info:
		h.doubtful++
		if count := tl.Events[o.ret].Count; h.depth > 1 && count > 0 {
			h.depth = min(h.depth, int32(min(count, 1<<30)))
		} else if h.depth > 0 {
			h.depth--
		} else if h.stale > 0 {
			h.stale--
		}
	case h.depth > 0:
		h.depth--
	case h.stale > 0:
		h.stale--
	case h.doubtful > 0:
		h.doubtful--
	}
	h.inherited = min(h.inherited, h.stale)
	if h.depth == 0 {
		// A renewal that came while the release was under way had opened the claim again.
		tl.endAt(h, now, EndsReleased)
	}
	o.after = h.depth
}

// promised gives an open hold its next deadline.
func (tl *Timeline) promised(h *hold, p promise) {
	h.deadline = p.deadline
	if log := tl.locks[h.lock]; len(tl.earlyEnds) > 0 {
		if log.promises == nil {
			log.promises = make(map[int32][]promise)
		}
		if !p.uninformed || log.promises[h.claim] == nil {
			h.confirmed = p.began
		}
		log.promises[h.claim] = append(log.promises[h.claim], p)
	}
}

// renew takes the report that a hold was extended. After its deadline that starts a new hold, since the client relies
// on the lock again.
func (tl *Timeline) renew(h *hold, e *history.Event, now instant) {
	tl.expire(h, now)
	endless := tl.external && e.Deadline == 0 && h.deadline == 0
	if e.Deadline == 0 && !endless || h.lost {
		return
	}
	if !endless {
		h.deadline = max(e.Deadline, now.time)
	}
	valid := endless || e.Deadline > now.time
	lapsed, uninformed := h.claim == none, e.Assumed && e.F == history.Renew
	if levels := min(h.resumes, h.stale); lapsed && !h.left && h.resume != none && levels > 0 && valid {
		h.depth, h.stale = levels, h.stale-levels
		tl.start(h, now, h.resume)
	}
	if h.claim != none {
		began := e.Deadline - tl.relianceOn(&tl.locks[h.lock].holds[h.claim], nil).lease
		if lapsed && uninformed { // the deadline may be that of a new session, so an earlier loss is still unknown
			began = min(began, h.confirmed)
		}
		tl.promised(h, promise{now, began, h.deadline, uninformed})
	}
}

// extend takes the call or the return of an extension. One that fails ends the hold at its call: the lock may have
// given the hold up before it returned. The clients of other programs may try again, so there only a refusal ends the
// hold, and a later success resumes it.
func (tl *Timeline) extend(h *hold, id int, now instant) {
	o, log := &tl.operations[id], tl.locks[h.lock]
	inconclusive := o.ret != none && tl.Events[o.ret].Inconclusive
	if now.position == o.ret {
		if inconclusive {
			tl.expire(h, now)
		}
		if o.outcome() == history.OK && (!inconclusive || h.claim != none) {
			tl.renew(h, &tl.Events[o.ret], now)
		}
		return
	}
	tl.expire(h, now)
	x := extension{operation: id, acquire: none}
	if h.claim != none {
		x.acquire = log.holds[h.claim].last
		x.standing = o.ret != none && (h.deadline == 0 || tl.Events[o.ret].Time < h.deadline)
	} else if h.stale > 0 && (!tl.external || !h.left) {
		x.acquire = h.resume
	}
	if inconclusive {
		x.acquire = none
	}
	log.extensions = append(log.extensions, x)
	refused := o.outcome() == history.Fail && !inconclusive
	switch {
	case tl.external && refused:
		tl.endAt(h, now, EndsLost)
	case !tl.external && o.outcome() != history.OK:
		tl.endAt(h, now, EndsLost)
		h.lost = true
	}
}

// Claim is a believed hold: the time in which a client may rightly think that a lock is its own. What starts and ends
// one is told in the package documentation under Claims. The verdict on mutual exclusion is about exactly these.
type Claim struct {
	Lock    string
	Process int
	Node    string
	// Start and End bound the claim in simulated time. They are equal where a claim ended at the instant at which it
	// began.
	Start, End time.Duration
	// Acquire is the index of the event by which the outermost acquire returned.
	Acquire int64
	// EndEvent is the index of the event that ended the claim, 0 where no event did: at a deadline and at the end of
	// the history.
	EndEvent int64
	Ending   Ending
	Token    int64 // fencing token, 0 = none
	// Read, Keys and Permits are those of the acquire, see history.Event.
	Read    bool
	Keys    string
	Permits int `json:",omitzero"`
}

// Ending says why a claim ended.
type Ending string

// The endings of claims.
const (
	EndsNot      Ending = "open"     // it lasted to the end of the history
	EndsReleased Ending = "released" // the outermost release was called
	EndsRefused  Ending = "refused"  // an inner release was told that nothing is held
	EndsExpired  Ending = "expired"  // the deadline that the lock had stated was reached
	EndsLost     Ending = "lost"     // the lock reported the loss
	EndsCrashed  Ending = "crashed"  // the process died
)

// Claims lists the claims of all locks, lock by lock in order of their names, each lock's by their start.
func (tl *Timeline) Claims() []Claim {
	var claims []Claim
	for _, log := range tl.locks {
		for i := range log.claims {
			claims = append(claims, tl.export(log, &log.claims[i]))
		}
	}
	return claims
}

func (tl *Timeline) export(log *lockLog, c *claim) Claim {
	p := &tl.clients[c.client]
	exported := Claim{
		Lock: log.key, Process: p.process, Node: p.node, Start: c.start.time, End: c.end.time,
		Acquire: tl.Events[tl.operations[c.acquire].ret].Index, Ending: c.ending, Token: c.token,
		Read: c.read, Keys: tl.Events[tl.operations[c.acquire].call].Keys,
		Permits: tl.Events[tl.operations[c.acquire].call].Permits,
	}
	if at := c.end.position; at >= 0 && at < len(tl.Events) {
		exported.EndEvent = tl.Events[at].Index
	}
	return exported
}

// instantOf is when the event at a position happened.
func (tl *Timeline) instantOf(position int) instant {
	return instant{tl.Events[position].Time, position}
}
