package anomaly

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

const never = time.Duration(math.MaxInt64)

// margin is by how much a lease may end early. Servers round both its ends to milliseconds, and locks such as Redlock
// allow 1 % for drift. A lease of a few milliseconds would be all margin, so the margin is at most 5 %.
func margin(lease time.Duration) time.Duration { return min(lease/100+2*time.Millisecond, lease/20) }

// Expiry is the earliest time at which a server can have ended a hold by its own rules. A lost key is no expiry.
type Expiry struct {
	// Node is the holder's machine.
	Node string
	// Time is meaningless if Never is set, which says that the hold's session did not expire.
	Time  time.Duration
	Never bool
	// OfSession says that the hold ends with a ZooKeeper session. Otherwise it ends with its lease, which Renewed says
	// was renewed, and ByWrongClock that it passed sooner or later than on a clock that runs right.
	OfSession, Renewed, ByWrongClock bool
}

// serverEvents are those that decide when a hold can expire.
type serverEvents struct {
	// requests are those that the servers executed, by the client's machine.
	requests map[string][]*history.Event
	// expiries are the ends of sessions among them.
	expiries map[string][]*history.Event
	clocks   []history.Clock
	// servers names the independent servers. A single one has the name "".
	servers []string
	// ephemeral says that the lock's holds end with their sessions, and have no lease of their own.
	ephemeral bool
	// known has the expiries that Porcupine's search has asked for before.
	known map[grantTime]Expiry
}

type grantTime struct {
	hold *hold
	time time.Duration
}

func (r *Report) serverEvents() *serverEvents {
	if r.servers == nil {
		r.servers = readServerEvents(r.history)
	}
	return r.servers
}

func readServerEvents(h *history.History) *serverEvents {
	s := &serverEvents{
		requests: map[string][]*history.Event{}, expiries: map[string][]*history.Event{}, clocks: h.Header.Clocks,
		known: map[grantTime]Expiry{},
	}
	hasSessions, changesNodes := false, false
	for i := range h.Events {
		e := withDecodedEffect(h, &h.Events[i])
		if e.F != history.Request {
			continue
		}
		s.requests[e.Node] = append(s.requests[e.Node], e)
		if e.Command == "expire" {
			s.expiries[e.Node] = append(s.expiries[e.Node], e)
		}
		if !slices.Contains(s.servers, e.Server) {
			s.servers = append(s.servers, e.Server)
		}
		s.ephemeral = s.ephemeral || slices.ContainsFunc(lockKeysOf(e), func(k history.KeyState) bool { return k.Ephemeral })
		hasSessions = hasSessions || e.Session != 0
		changesNodes = changesNodes || e.Command == "delete" || e.Command == "setData" || e.Command == "multi"
	}
	// A fault can keep a lock from creating any node. One with a lease in a persistent node would have taken that over.
	s.ephemeral = s.ephemeral || hasSessions && !changesNodes
	return s
}

func lockKeysOf(request *history.Event) []history.KeyState {
	if request.Effect == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(request.Effect.Keys), func(k history.KeyState) bool { return k.Aside })
}

// requestsBefore lists those of a machine before an event.
func (s *serverEvents) requestsBefore(e *history.Event) []*history.Event {
	all := s.requests[e.Node]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Index >= e.Index })]
}

// requestsDuring lists those of a holder's machine during its acquire.
func (s *serverEvents) requestsDuring(h *hold) []*history.Event {
	all := s.requestsBefore(h.grant)
	return all[sort.Search(len(all), func(i int) bool { return all[i].Index > h.request.Index }):]
}

// expiryOf is the expiry of a hold, if the server granted it at a certain time.
func (r *Report) expiryOf(h *hold, granted time.Duration) Expiry {
	s, lease := r.serverEvents(), cmp.Or(h.grant.Lease, r.history.Header.Lease)
	x, known := s.known[grantTime{h, granted}]
	if known {
		return x
	}
	x = Expiry{Node: h.grant.Node, Time: s.sessionExpiry(h, granted), OfSession: true}
	x.Never = x.Time == never
	if !s.ephemeral {
		if leased := s.leaseExpiry(h, granted, lease); leased.Time <= x.Time {
			x = leased
		}
	}
	s.known[grantTime{h, granted}] = x
	return x
}

// sessionExpiry looks for the end of the session in which the holder sent its last request before the grant. Say c1
// restarts and acquires in a new session. The expiry of its former session then does not end that hold. If the history
// names no session, any session of the machine counts.
func (s *serverEvents) sessionExpiry(h *hold, granted time.Duration) time.Duration {
	expiries := s.expiries[h.grant.Node]
	if len(expiries) == 0 {
		return never
	}
	var session int64
	for _, e := range slices.Backward(s.requestsBefore(h.grant)) {
		if e.Session != 0 && e.Command != "expire" && e.Command != "closeSession" {
			session = e.Session
			break
		}
	}
	for _, e := range expiries {
		if e.Time >= granted && (session == 0 || e.Session == session) {
			return e.Time
		}
	}
	return never
}

// leaseExpiry is when the holder is left without a majority of the servers. Say c1 has written to two of three servers.
// Its hold can then expire as soon as its lease ends on one of the two.
func (s *serverEvents) leaseExpiry(h *hold, granted, lease time.Duration) Expiry {
	var all []Expiry
	for _, server := range s.servers {
		if slices.ContainsFunc(s.requestsDuring(h), func(e *history.Event) bool { return e.Server == server }) {
			all = append(all, s.leaseExpiryOn(server, h, granted, lease))
		}
	}
	if all == nil { // as when a release has handed the lock over
		return s.leaseExpiryOn("", h, granted, lease)
	}
	slices.SortStableFunc(all, func(a, b Expiry) int { return cmp.Compare(a.Time, b.Time) })
	majority := len(s.servers)/2 + 1
	return all[max(len(all)-majority, 0)]
}

// leaseExpiryOn is the earliest expiry by a clock that can judge the leases of a server, or of any server for "".
func (s *serverEvents) leaseExpiryOn(server string, h *hold, granted, lease time.Duration) Expiry {
	var all []Expiry
	for i := range s.clocks {
		if clock := &s.clocks[i]; server == "" || clock.Server == "" || clock.Server == server {
			all = append(all, s.leaseExpiryBy(clock, server, h, granted, lease))
		}
	}
	if all == nil {
		return s.leaseExpiryBy(&history.Clock{}, server, h, granted, lease)
	}
	return slices.MinFunc(all, func(a, b Expiry) int { return cmp.Compare(a.Time, b.Time) })
}

// leaseExpiryBy follows a lease on one clock. Say c1 is granted 10 s at 1 s, and renews them at 4 s. Its lease then
// ends at 14 s, or at 11 s if the clock jumps ahead by 3 s after the renewal. A renewal that comes after the end has no
// effect.
func (s *serverEvents) leaseExpiryBy(
	clock *history.Clock, server string, h *hold, granted, lease time.Duration,
) Expiry {
	guaranteed := lease - margin(lease)
	x := Expiry{Node: h.grant.Node, Time: clock.Passes(granted, guaranteed)}
	// If the clock is set back during the acquire, a lease that begins later ends sooner.
	for _, reading := range clock.Readings {
		if reading.Time > granted && reading.Time <= h.grant.Time {
			x.Time = min(x.Time, clock.Passes(reading.Time, guaranteed))
		}
	}
	onRightClock := granted + guaranteed
	requests := s.requests[h.grant.Node]
	for _, e := range requests[sort.Search(len(requests), func(i int) bool { return requests[i].Time > granted }):] {
		if e.Time > min(x.Time, h.end.time) {
			break
		} else if e.Server != server || renewedUntil(e) == 0 {
			continue
		}
		ttl := min(clock.Span(e.Time, renewedUntil(e)-e.Time), guaranteed)
		if e.Time+ttl > onRightClock {
			onRightClock = e.Time + ttl
			// The clock can change in the same instant, before the renewal or after it.
			x.Time = min(clock.Passes(e.Time, ttl), clock.Passes(e.Time-1, ttl+1))
			x.Renewed = e.Index > h.grant.Index
		}
	}
	x.ByWrongClock = (x.Time - onRightClock).Abs() > margin(lease)
	return x
}

// lacksReadings reports whether a fault has changed the clock of a server, and the history does not say how.
func (r *Report) lacksReadings() bool {
	isClient := func(machine string) bool {
		return slices.ContainsFunc(r.calls.clients, func(c *client) bool { return c.call != nil && c.call.Node == machine })
	}
	changesServerClock := func(e history.Event) bool {
		return e.F == history.FaultApplied && e.Fault != nil && e.Fault.Kind.SetsClock() && !isClient(e.Node)
	}
	return r.history.Header.Clocks == nil && slices.ContainsFunc(r.history.Events, changesServerClock) &&
		!r.serverEvents().ephemeral
}

// renewedUntil is the end of the longest TTL that a request has set on an existing lock key, or 0.
func renewedUntil(request *history.Event) (until time.Duration) {
	for _, k := range lockKeysOf(request) {
		if k.Leased && !k.Created {
			until = max(until, k.Expires)
		}
	}
	return until
}
