package foreign

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// The values of Reading.Renewal.
const (
	RenewsOwn     = "own"     // the caller's hold; without a key, its latest one
	RenewsSession = "session" // without a key, all of the caller's holds
	RenewsHolder  = "holder"  // if the caller has no hold, that of the lock's holder
)

// possibleHold is a lock that a client may have got, and has not released.
type possibleHold struct {
	clientLock
	count    int
	lease    time.Duration
	extended time.Duration // when its latest acquire or renewal returned
}

// placer finds the hold that each renewal and each release belongs to.
type placer struct {
	*interpretation
	hasKeys   bool                       // every acquire has one
	holds     map[string][]*possibleHold // by client, the latest last
	byLock    map[clientLock]*possibleHold
	lastGrant *possibleHold            // of any lock
	latestKey map[string]string        // by client
	holder    map[string]*possibleHold // by lock: that of its latest grant
	further   map[int][]string         // by position: the other locks that a session's renewal extends
	asked     map[string]bool
}

// placeCalls gives a lock to the calls that lack one, and a client to the renewals of callers without a hold.
func (in *interpretation) placeCalls() {
	requested := requestedLocks(in.calls)
	p := placer{
		interpretation: in, hasKeys: len(requested) > 0 && !requested[DefaultLock],
		holds: map[string][]*possibleHold{}, byLock: map[clientLock]*possibleHold{}, latestKey: map[string]string{},
		holder: map[string]*possibleHold{}, further: map[int][]string{}, asked: map[string]bool{},
	}
	if in.Renewal == RenewsHolder || in.Renewal == RenewsSession {
		for _, c := range in.calls {
			c.setOwner(in.clientOf(&c))
		}
		in.Header.OwnersAreClients = true
	}
	in.replay(p.begin, p.end)
	if len(p.further) > 0 {
		p.copyRenewals()
	}
}

func (p *placer) holdOf(c *call) *possibleHold { return p.byLock[clientLock{p.clientOf(c), c.Key}] }

// concernsHolds reports whether a call is a renewal that may have extended holds, or made its client give them up.
func (p *placer) concernsHolds(c *call) bool { return c.renews() && (!c.failed() || p.givenUp[c.end]) }

func (p *placer) begin(c *call) {
	if acquires(c.F) || queries(c.F) || c.F == history.Crash {
		return
	}
	keyless := p.hasKeys && c.Key == DefaultLock
	if keyless {
		p.supplyKey(c)
	}
	if !p.concernsHolds(c) || p.holdOf(c) != nil {
		return
	}
	holder := p.holder[c.Key]
	if keyless || holder == nil {
		holder = p.lastGrant
	}
	switch {
	case holder == nil || holder.count == 0:
	case p.Renewal == RenewsHolder:
		c.setOwner(holder.client)
		c.setKey(holder.lock)
	default:
		p.askOnce(c, RenewsHolder, "this renewal matches no hold of its client, but may extend another hold")
	}
}

func (p *placer) supplyKey(c *call) {
	client := p.clientOf(c)
	p.Assumed.withdraw(OneLock)
	p.remark("a call without a key is on the lock that its client acquired last and has not released")
	holds := p.holds[client]
	if len(holds) == 0 {
		c.setKey(cmp.Or(p.latestKey[client], c.Key))
		return
	}
	c.setKey(holds[len(holds)-1].lock)
	for _, h := range holds[:len(holds)-1] {
		switch expired := h.lease > 0 && c.Time-h.extended > h.lease; {
		case !p.concernsHolds(c) || expired:
		case p.Renewal == RenewsSession:
			h.extended, c.result.Inconclusive = c.result.Time, c.result.Type == history.OK
			p.further[c.begin] = append(p.further[c.begin], h.lock)
			p.further[c.end] = p.further[c.begin]
		default:
			p.askOnce(c, RenewsSession, "this renewal has no key, so it may extend all holds of its client")
		}
	}
}

func (p *placer) askOnce(c *call, answer, doubt string) {
	if p.Renewal == "" && !p.asked[answer] {
		p.asked[answer] = true
		p.ask(p.where(c.begin)+": "+doubt, "pass --renewal "+answer+" if it does, or else --renewal own", true,
			func(r *Reading) { r.Renewal = answer })
	}
}

func (p *placer) end(c *call) {
	client, h := p.clientOf(c), p.holdOf(c)
	isIt := func(other *possibleHold) bool { return other == h }
	switch {
	case acquires(c.F) && !c.failed():
		if h == nil {
			h = &possibleHold{clientLock: clientLock{client, c.Key}}
			p.byLock[h.clientLock] = h
		} else {
			p.holds[client] = slices.DeleteFunc(p.holds[client], isIt)
		}
		if p.holder[c.Key] != h { // a rival has had the lock since
			h.count = 0
		}
		h.count++
		h.lease, h.extended = cmp.Or(c.ownLease(), p.Header.Lease, p.Lease), c.result.Time
		p.holds[client] = append(p.holds[client], h)
		p.latestKey[client] = c.Key
		if c.succeeded() {
			p.holder[c.Key], p.lastGrant = h, h
		}
	case h == nil:
	case c.renews() && !c.failed():
		h.lease, h.extended = cmp.Or(c.ownLease(), h.lease), c.result.Time
	case c.F == history.Release && c.succeeded() && h.count > 1:
		h.count--
	case c.F == history.Release && (c.succeeded() || c.failed() && !c.result.Inconclusive):
		h.count = 0
		delete(p.byLock, h.clientLock)
		p.holds[client] = slices.DeleteFunc(p.holds[client], isIt)
	}
}

// copyRenewals repeats each renewal of a session for its further locks. The copies are concurrent, so they need
// processes of their own.
func (p *placer) copyRenewals() {
	unused := 0
	for i := range p.Events {
		unused = max(unused, p.Events[i].Process+1)
	}
	var events []history.Event
	var origins []origin
	processOf := map[tenure]int{}
	add := func(e history.Event, position int) {
		e.Index = int64(len(events))
		events, origins = append(events, e), append(origins, p.originOf(position))
	}
	for i, e := range p.Events {
		add(e, i)
		for _, lock := range p.further[i] {
			thread := tenure{p.Events[i].Process, lock}
			processOf[thread] = cmp.Or(processOf[thread], unused+len(processOf))
			e.Process, e.Key = processOf[thread], lock
			add(e, i)
		}
	}
	p.Events, p.origins = events, origins
	p.calls = p.lockCalls()
	p.remark("a renewal without a key was repeated for each hold of its client, and the events were renumbered")
}
