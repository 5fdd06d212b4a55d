package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
)

// Claim is a believed hold: the time during which a client may rightly think that the lock is its own.
//
// It starts when the outermost successful acquire returns. It ends at the first of: the call of the outermost
// release, whatever comes of it; an inner release that is told "not the owner"; the deadline that the lock stated; the
// report of a loss; a crash; the end of the history. What ends it is that the client stops relying on the lock, so
// a release that fails still ended it, and an acquire of unknown outcome never started one.
type Claim struct {
	Client     int
	Acquire    int // the outermost acquire
	Last       int // the latest successful acquire inside
	Start, End Instant
	Ending     Ending
	Token      int64
	Deadline   time.Duration // the one that was stated last, 0 = none
	Number     int           // see history.Event.Hold
	Access
	// Of the parts that protect cuts a hold into: which hold that is, whether the part ends where an exemption begins,
	// and whether it starts where one ends.
	Hold                int32
	Exempted, Continued bool
	// Doubted is from when a fault can have cost the hold its lease; 0 = never.
	Doubted time.Duration
	// Overdue is set if it has outlasted its excuse.
	Overdue *Overdue
}

// Empty reports whether the claim ended as it began.
func (c *Claim) Empty() bool { return !c.Start.Before(c.End) }

// GivenUp says that the holder released it, or was told that it has nothing to release.
func (c *Claim) GivenUp() bool { return c.Ending == EndsReleased || c.Ending == EndsRefused }

// hold is where one client stands with one lock while the history is read.
type hold struct {
	lock      int
	Number    int   // see history.Event.Hold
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

// findHolds turns the events into the holds of every lock, sorted by their start.
func (tl *Timeline) findHolds() {
	for _, log := range tl.Locks {
		log.Holds = make([]Claim, 0, log.grants)
	}
	written := map[int64]writes{} // by call
	for i := range tl.Events {
		e := &tl.Events[i]
		if e.F == history.Request && !e.Aside && len(tl.EarlyEnds) > 0 {
			// Those of Redis are on record because they changed something, of ZooKeeper all are: there a node is the place.
			if e.Call != 0 && (e.Command == CommandCreate || e.Command == strings.ToUpper(e.Command)) {
				written[e.Call] = written[e.Call].with(e)
			}
		}
		if !e.ByClient() {
			continue
		}
		c := tl.ClientNumber(e.Process)
		p := &tl.Clients[c]
		if p.Crashed != none && p.Crashed < i {
			continue
		}
		if id := tl.OperationAt(i); id != none {
			c = tl.Operations[id].Client
		} else {
			c = tl.holderOf(c, e)
		}
		p = &tl.Clients[c]
		now := Instant{e.Time, i}
		switch e.F {
		case history.Crash, history.Lost:
			for k := range p.Holds {
				if h := &p.Holds[k]; e.F == history.Crash ||
					h.Number == e.Hold && (e.Key == "" || tl.Locks[h.lock].Key == e.Key) {
					tl.endAt(h, now, map[string]Ending{history.Crash: EndsCrashed, history.Lost: EndsLost}[e.F])
					h.lost = true
					if p.isOwner { // it can come back as another process
						h.stale, h.depth, h.releasing = h.stale+h.depth, 0, 0
					}
				}
			}
		case history.Renew:
			if lock, known := tl.ByKey[e.Key]; known {
				tl.renew(tl.holdOf(c, lock, e.Hold), e, now)
			}
		case history.Extend:
			if lock, known := tl.ByKey[e.Key]; known {
				tl.extend(tl.holdOf(c, lock, e.Hold), tl.OperationAt(i), now)
			}
		case history.Acquire, history.TryAcquire:
			if e.Type != history.Invoke {
				o := tl.OperationAt(i)
				call := &tl.Events[tl.Operations[o].Call]
				tl.acquired(c, o, now, written[call.Index])
			}
		case history.Release:
			if e.Type == history.Invoke {
				tl.releaseCalled(c, tl.OperationAt(i), now)
			} else {
				tl.releaseReturned(c, tl.OperationAt(i), now)
			}
		}
	}
	tl.endClaims()
}

// endClaims ends what is still open when the history ends.
func (tl *Timeline) endClaims() {
	last := Instant{0, len(tl.Events)}
	if n := len(tl.Events); n > 0 {
		last.Time = tl.Events[n-1].Time
	}
	for c := range tl.Clients {
		for k := range tl.Clients[c].Holds {
			tl.endAt(&tl.Clients[c].Holds[k], last, EndsNot)
		}
	}
}

// holdOf finds or adds the hold of a client on a lock. Clients that use many locks get an index of them.
func (tl *Timeline) holdOf(c, lock, number int) *hold {
	const few = 8
	p := &tl.Clients[c]
	if p.holdBy != nil {
		if k, known := p.holdBy[[2]int{lock, number}]; known {
			return &p.Holds[k]
		}
	} else {
		for k := range p.Holds {
			if p.Holds[k].lock == lock && p.Holds[k].Number == number {
				return &p.Holds[k]
			}
		}
	}
	p.Holds = append(p.Holds, hold{lock: lock, Number: number, claim: none, resume: none})
	if p.holdBy == nil && len(p.Holds) > few {
		p.holdBy = make(map[[2]int]int)
		for k := range p.Holds {
			p.holdBy[[2]int{p.Holds[k].lock, p.Holds[k].Number}] = k
		}
	}
	if p.holdBy != nil {
		p.holdBy[[2]int{lock, number}] = len(p.Holds) - 1
	}
	return &p.Holds[len(p.Holds)-1]
}

// NumberOf tells which of its client's holds a call is for.
func (tl *Timeline) NumberOf(o *Operation) int { return tl.Events[o.Call].Hold }

// staleAround counts the levels that have ended by themselves in the caller's other holds of the same keys.
func (tl *Timeline) staleAround(o *Operation, now Instant) (levels int32) {
	for k := range tl.Clients[o.Client].Holds {
		h := &tl.Clients[o.Client].Holds[k]
		if tl.expire(h, now); h.lock == o.Lock && h.Number != tl.NumberOf(o) && h.stale > 0 && h.resume != none &&
			tl.AccessOf(&tl.Operations[h.resume]).Keys&tl.AccessOf(o).Keys != 0 {
			levels += h.stale
		}
	}
	return levels
}

// endAt ends the open claim of h at now, or at its deadline if that came first.
func (tl *Timeline) endAt(h *hold, now Instant, why Ending) {
	if h.claim == none {
		return
	}
	log := tl.Locks[h.lock]
	c := &log.Holds[h.claim]
	if limit := (Instant{h.deadline, none}); h.deadline != 0 && limit.Before(now) {
		now, why = limit, EndsExpired
	}
	c.End, c.Ending, c.Deadline = now, why, h.deadline
	if why == EndsLost && now.Time == c.Start.Time && tl.Events[now.Position].F != history.Extend &&
		!tl.wroteBetween(c.Start, now) {
		c.End = c.Start // it was lost when its acquire returned
	}
	h.claim = none
	if why.ByItself() {
		h.resume, h.resumes = c.Last, h.depth
		h.stale, h.depth = h.stale+h.depth, 0
		log.Expiries = append(log.Expiries, tl.expiryAt(now, c.Last))
	} else if why == EndsCrashed {
		h.resume = c.Last
		if h.deadline != 0 {
			// Nobody gives back what a dead process held. It ends with its lease, whether a record shows that or not.
			log.Expiries = append(log.Expiries, tl.expiryAt(Instant{h.deadline, none}, c.Last))
		}
	}
}

// wroteBetween reports whether the client of the event at to has sent a write since from.
func (tl *Timeline) wroteBetween(from, to Instant) bool {
	for i := max(from.Position, 0); i < to.Position; i++ {
		if e := &tl.Events[i]; e.F == history.Write && e.Process == tl.Events[to.Position].Process {
			return true
		}
	}
	return false
}

// outlived notes that the deadline of a hold passed while its release was under way: the server may have found it
// ended, although its holder let go in time. Nobody knows when a release ended that did not return.
func (tl *Timeline) outlived(h *hold, o *Operation, returned bool, now Instant) {
	if o.Claim == none || h.deadline == 0 {
		return
	}
	log := tl.Locks[o.Lock]
	limit := Instant{h.deadline, none}
	if c := &log.Holds[o.Claim]; c.Ending == EndsReleased && (!returned || limit.Before(now)) {
		log.Expiries = append(log.Expiries, tl.expiryAt(limit, c.Last))
	}
}

// expire ends the claim of h if its deadline came before now.
func (tl *Timeline) expire(h *hold, now Instant) {
	if h.claim != none && h.deadline != 0 && (Instant{h.deadline, none}).Before(now) {
		tl.endAt(h, now, EndsExpired)
	}
}

// inherit takes over what a process held that died and came back as the same owner: its record may still stand, and let
// it in again.
func (tl *Timeline) inherit(h *hold, o *Operation) {
	log := tl.Locks[o.Lock]
	for _, c := range tl.ByOwner[tl.Clients[o.Client].Owner] {
		p := &tl.Clients[c]
		if p.Crashed == none || p.Crashed > o.Call {
			continue
		}
		for k := range p.Holds {
			x := &p.Holds[k]
			same := !tl.SeveralHolds || x.resume != none && tl.AccessOf(&tl.Operations[x.resume]).Like(tl.AccessOf(o))
			if x.lock == o.Lock && x.depth > 0 && same && (x.deadline == 0 || x.deadline > tl.Events[o.Call].Time) {
				h.stale, h.inherited, x.depth = h.stale+x.depth, h.inherited+x.depth, 0
				log.Expiries = append(log.Expiries, Expiry{Position: o.Call, Acquire: x.resume})
			}
		}
	}
}

// start opens a claim at now.
func (tl *Timeline) start(h *hold, now Instant, acquire int) {
	log := tl.Locks[h.lock]
	h.claim = int32(len(log.Holds))
	log.Holds = append(log.Holds, Claim{
		Client: tl.Operations[acquire].Client, Acquire: acquire, Last: acquire, Start: now, End: now,
		Token: tl.Operations[acquire].Token, Number: h.Number, Access: tl.AccessOf(&tl.Operations[acquire]),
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
func (tl *Timeline) leaseBegan(o *Operation, deadline time.Duration, written writes) time.Duration {
	called := tl.Events[o.Call].Time
	if deadline == 0 {
		return max(called, written.last)
	}
	lease := cmp.Or(tl.Events[o.Ret].Lease, tl.Header.Lease)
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
	if since = max(called, since); began+lease/threshold.MarginPart < since {
		return began // the lease is older than the call, such as that of a session
	}
	if written.ends != 0 && written.ends < deadline { // an absolute expiry can have been computed before a clock step
		for _, e := range tl.EarlyEnds {
			if e.Time >= began && e.Kind == history.FaultClockStep {
				return min(since, e.Time)
			}
		}
	}
	return since
}

// acquired takes the return of an acquire that wrote something on the server at these times.
func (tl *Timeline) acquired(c, id int, now Instant, written writes) {
	o := &tl.Operations[id]
	h := tl.holdOf(c, o.Lock, tl.NumberOf(o))
	tl.expire(h, now)
	if o.Outcome() == history.OK && h.claim == none {
		tl.inherit(h, o)
	}
	o.Before, o.Stale, o.Doubtful = h.depth, h.stale, h.doubtful
	o.Lapsed = h.depth == 0 && (h.disowned || h.stale > h.inherited)
	if h.unsure = false; tl.SeveralHolds {
		o.Stale += tl.staleAround(o, now)
	}
	switch o.Outcome() {
	case history.Info:
		h.doubtful++
	case history.OK:
		h.depth++
		h.lost, h.left = false, false
		e, inner := &tl.Events[o.Ret], h.claim != none
		if !inner {
			tl.start(h, now, id)
		}
		tl.Locks[o.Lock].Holds[h.claim].Last = id
		if !inner || e.Deadline != 0 && e.Deadline != h.deadline { // the same deadline promises nothing new
			// Histories without typed faults do not say which deadlines were assumed.
			uninformed := e.Assumed || len(tl.EarlyEnds) > 0 && tl.EarlyEnds[0].Untyped
			tl.promised(h, Promise{now, tl.leaseBegan(o, e.Deadline, written), e.Deadline, uninformed})
		}
	}
	o.After, o.Claim = h.depth, h.claim
}

// releaseCalled takes the call of a release: the outermost one ends the claim.
//
// A client may state how many levels it will have left. That settles whether it repeats a release of unknown outcome
// or goes on to the next level; levels of holds that ended by themselves are among those that it counts.
func (tl *Timeline) releaseCalled(c, id int, now Instant) {
	o := &tl.Operations[id]
	h := tl.holdOf(c, o.Lock, tl.NumberOf(o))
	tl.expire(h, now)
	if left := min(tl.Events[o.Call].Count, 1<<30); left > 0 && h.claim != none {
		h.depth = max(1, int32(left)+1-h.stale+h.inherited)
	}
	o.Before, o.Stale, o.Doubtful, o.Claim = h.depth, h.stale, h.doubtful, h.claim
	o.Again = h.unsure && o.Before == 0
	h.left = tl.Events[o.Call].Count == 0 && h.depth+h.stale-h.inherited <= 1
	if h.depth == 1 || h.releasing > 0 && h.depth <= h.releasing+1 {
		tl.endAt(h, now, EndsReleased)
	}
	h.releasing++
	outermost := h.claim == none && (o.Before > 0 || h.resumes <= 1 || tl.Header.OwnersAreClients)
	if tl.IsExternal && outermost {
		h.left = true // other programs need not release the holds that have expired
	}
	if o.Ret == none {
		h.doubtful++
		tl.outlived(h, o, false, now)
	}
}

// releaseReturned takes the return of a release.
//
// After one of unknown outcome the client may go on as if it had worked, or try it again. A Count on this event or on
// the next call tells which; without it the former is assumed, because that ends claims sooner and so never accuses
// falsely.
func (tl *Timeline) releaseReturned(c, id int, now Instant) {
	o := &tl.Operations[id]
	h := tl.holdOf(c, o.Lock, tl.NumberOf(o))
	h.releasing = max(h.releasing-1, 0)
	if o.Ineffective && o.Before != 1 { // its call ended no claim
		o.After = h.depth
		return
	}
	tl.outlived(h, o, o.Outcome() != history.Info, now)
	h.unsure = o.Outcome() == history.Info
	h.disowned = o.Outcome() == history.Fail && tl.Events[o.Ret].Count > 0
	switch {
	case o.Outcome() == history.Fail:
		tl.endAt(h, now, EndsRefused)
		h.depth, h.stale = 0, 0
	case o.Outcome() == history.Info:
		h.doubtful++
		if count := tl.Events[o.Ret].Count; h.depth > 1 && count > 0 {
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
	o.After = h.depth
}

// promised gives an open hold its next deadline.
func (tl *Timeline) promised(h *hold, p Promise) {
	h.deadline = p.Deadline
	if log := tl.Locks[h.lock]; len(tl.EarlyEnds) > 0 {
		if log.Promises == nil {
			log.Promises = make(map[int32][]Promise)
		}
		if !p.Uninformed || log.Promises[h.claim] == nil {
			h.confirmed = p.Began
		}
		log.Promises[h.claim] = append(log.Promises[h.claim], p)
	}
}

// renew takes the report that a hold was extended. After its deadline that starts a new hold, since the client relies
// on the lock again.
func (tl *Timeline) renew(h *hold, e *history.Event, now Instant) {
	tl.expire(h, now)
	endless := tl.IsExternal && e.Deadline == 0 && h.deadline == 0
	if e.Deadline == 0 && !endless || h.lost {
		return
	}
	if !endless {
		h.deadline = max(e.Deadline, now.Time)
	}
	valid := endless || e.Deadline > now.Time
	lapsed, uninformed := h.claim == none, e.Assumed && e.F == history.Renew
	if levels := min(h.resumes, h.stale); lapsed && !h.left && h.resume != none && levels > 0 && valid {
		h.depth, h.stale = levels, h.stale-levels
		tl.start(h, now, h.resume)
	}
	if h.claim != none {
		began := e.Deadline - tl.LeaseLength(&tl.Locks[h.lock].Holds[h.claim])
		if lapsed && uninformed { // the deadline may be that of a new session, so an earlier loss is still unknown
			began = min(began, h.confirmed)
		}
		tl.promised(h, Promise{now, began, h.deadline, uninformed})
	}
}

// extend takes the call or the return of an extension. One that fails ends the hold at its call: the lock may have
// given the hold up before it returned. The clients of other programs may try again, so there only a refusal ends the
// hold, and a later success resumes it.
func (tl *Timeline) extend(h *hold, id int, now Instant) {
	o, log := &tl.Operations[id], tl.Locks[h.lock]
	inconclusive := o.Ret != none && tl.Events[o.Ret].Inconclusive
	if now.Position == o.Ret {
		if inconclusive {
			tl.expire(h, now)
		}
		if o.Outcome() == history.OK && (!inconclusive || h.claim != none) {
			tl.renew(h, &tl.Events[o.Ret], now)
		}
		return
	}
	tl.expire(h, now)
	x := Extension{Operation: id, Acquire: none}
	if h.claim != none {
		x.Acquire = log.Holds[h.claim].Last
		x.Standing = o.Ret != none && (h.deadline == 0 || tl.Events[o.Ret].Time < h.deadline)
	} else if h.stale > 0 && (!tl.IsExternal || !h.left) {
		x.Acquire = h.resume
	}
	if inconclusive {
		x.Acquire = none
	}
	log.Extensions = append(log.Extensions, x)
	refused := o.Outcome() == history.Fail && !inconclusive
	switch {
	case tl.IsExternal && refused:
		tl.endAt(h, now, EndsLost)
	case !tl.IsExternal && o.Outcome() != history.OK:
		tl.endAt(h, now, EndsLost)
		h.lost = true
	}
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

// CountHolds counts claims that lasted, and how often one was followed by that of another client.
func CountHolds(claims []Claim) (n, handovers int) {
	last := none
	for i := range claims {
		c := &claims[i]
		if c.Empty() {
			continue
		}
		n++
		if last != none && last != c.Client {
			handovers++
		}
		last = c.Client
	}
	return n, handovers
}

// Over reports whether a claim has ended when another starts at a time.
func (c *Claim) Over(at time.Duration) bool { return c.Ending != EndsNot && c.End.Time <= at }

// Promise is a deadline that the client was given; 0 = none.
type Promise struct {
	At       Instant
	Began    time.Duration // the earliest time at which its lease can have begun
	Deadline time.Duration
	// Uninformed says that it does not show that the hold survived: the client inferred it.
	Uninformed bool
}

// expiryAt lets the hold of an acquire expire from the instant at which its client stops relying on it.
//
// A converted run has lost its settings, and its deadlines are one lease after each call. Such a deadline is too early
// for the server: if a call from 0.1 s was served at 1.9 s, a lease of 2 s cannot expire before 3.9 s.
func (tl *Timeline) expiryAt(end Instant, acquire int) Expiry {
	o := &tl.Operations[acquire]
	call := &tl.Events[o.Call]
	lease := cmp.Or(call.Lease, tl.Header.Lease)
	converted := tl.Header.Checks == nil && tl.Header.Implementation == ""
	if converted && o.Served != none && end == (Instant{call.Time + lease, none}) {
		end.Time = max(end.Time, tl.Events[o.Served].Time+lease)
	}
	return Expiry{Position: tl.FirstAt(end), Acquire: acquire}
}

// Works are the holds of a job, by their start.
func (tl *Timeline) Works() []Claim {
	if len(tl.Locks) == 0 {
		return nil
	}
	return tl.Locks[0].Holds
}

// LeaseOver reports whether the lease of a claim was over at a time: the deadline that was stated for it last, or else
// the lease of the header.
func (tl *Timeline) LeaseOver(c *Claim, at time.Duration) bool {
	if c.Deadline != 0 {
		return c.Deadline <= at
	}
	return tl.Header.Lease > 0 && tl.Events[tl.Operations[c.Acquire].Call].Time+tl.Header.Lease <= at
}

// Extension is a call of Extend.
type Extension struct {
	Operation int
	Acquire   int  // of the hold; none if there was none
	Standing  bool // the deadline had not passed when it returned
}

// LeaseLength is the lease that came with the grant of a hold, or else that of the header.
func (tl *Timeline) LeaseLength(c *Claim) time.Duration {
	return cmp.Or(tl.Events[tl.Operations[c.Acquire].Ret].Lease, tl.Header.Lease)
}

// ByItself says that the hold ended without its holder's doing, and that the holder knows it.
func (e Ending) ByItself() bool { return e == EndsExpired || e == EndsLost }
