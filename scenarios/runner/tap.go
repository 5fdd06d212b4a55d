package runner

import (
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// tap sees every message.
func (r *run) tap(point sim.Point, m *sim.Message) {
	var request requests.Request
	if point == sim.PointSend && !m.Reply {
		request = r.recorder.log.Send(requests.Message{
			Conn: m.Conn(), Client: m.Client().Name(), Server: m.Server().Name(), Left: r.world.Now(), Purpose: m.Purpose,
			Housekeeping: isHousekeeping(m),
			ToResource:   m.Server().Name() == scenarios.StoreMachine || m.Purpose == (inSection{}),
		})
		r.foresight.sends(request)
		r.policy.sent(r, m, request)
	}
	if r.injector != nil {
		r.injector.Tap(point, m)
	}
	r.observer.Tap(point, m, request)
	if point == sim.PointArrive {
		if !isHousekeeping(m) {
			r.recorder.log.Arrive(m.Conn())
		}
		r.marks.Request(m.Client().Name(), m.Server().Name(), m.Command(), r.world.Now())
	}
}

// isHousekeeping reports whether a request is one that client libraries, or replicas, send by themselves. A message
// without a name may have several requests.
func isHousekeeping(m *sim.Message) bool {
	switch m.Command() {
	case "":
		return m.What() != "data"
	case "PING", "HELLO", "CLIENT", "AUTH", "SELECT", "CONNECT", "CLOSE", "PSYNC", "REPLCONF", "SENTINEL", "QUORUM",
		"FORWARD", "CLUSTER", "COMMAND", "ASKING", "READONLY":
		return true
	}
	return false
}

// roleOf says for the injector what a request is for that leaves now, or whose reply does.
func (r *run) roleOf(m *sim.Message) (role faults.Call, place, atServer int64) {
	if isHousekeeping(m) {
		return 0, 0, 0
	}
	request := r.recorder.log.Arrived(m.Conn())
	if !m.Reply {
		request = r.recorder.log.Leaving(m.Conn())
	}
	return request.Role, max(request.Place, 1), max(request.AtServer, 1)
}

// date notes when a call has sent its latest request.
func (r *run) date(m *sim.Message, request requests.Request) {
	switch {
	case request.Place > 0 && m.Command() != "WAIT": // that takes no lock, it only asks who has heard
		request.Call.Sent.Store(&request.Sent)
	case request.Place == 0 && request.Call != nil && request.Role != faults.Renewal &&
		r.scenario.Server == scenarios.RedisMachine:
		// A client library such as rueidis may start its writer goroutine during one call, and send the next from there.
		for _, call := range r.recorder.log.Idle(request.Client) {
			call.Sent.Store(&request.Sent)
		}
	}
}

// leaseKept is for how long after its request a hold can be relied on: the lease, less what clocks may run apart and
// the unit in which servers count.
func leaseKept(lease time.Duration) time.Duration { return lease - lease/100 - 2*time.Millisecond }

// deadlineOf is until when a hold can be relied on that a call has won, on the clock of its machine, if the lock does
// not say. Zero means that the call sent nothing.
func deadlineOf(call *requests.Call, lease time.Duration, now time.Time) time.Time {
	var until time.Time
	for _, left := range []*time.Time{call.Sent.Load(), call.Changed.Load()} {
		if left != nil && (until.IsZero() || left.Add(leaseKept(lease)).After(now)) {
			until = left.Add(leaseKept(lease))
		}
	}
	return until
}
