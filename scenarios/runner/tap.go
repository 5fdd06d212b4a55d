package runner

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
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
		if m.Command() != "" {
			r.sent++
		}
		r.winners.sends(request)
		r.steps.sends(r, request, m)
		r.turn.sends(r, request, m)
		r.date(request)
		if request.Place > 0 {
			m.Client().Attempted()
		}
		if request.Role == faults.CleanUp && r.policy.opaque {
			r.noteIdleRequest(m)
		}
		r.followBurst(m.Client())
		if request.Role == faults.CleanUp || request.Role == faults.Acquire {
			r.followAbandoned(m)
		}
	}
	if point == sim.PointReply {
		r.endRedials(m)
		r.noteReply(m)
	}
	if r.injector != nil && !m.IsFree() {
		r.injector.Tap(point, m)
	}
	r.observer.Tap(point, m, request)
	if r.steps != nil && request.Client == plan.Actor && request.Role == 0 {
		r.logAsked(m)
	}
	if point == sim.PointArrive {
		r.recorder.inHandshake = m.IsFree()
		if !isHousekeeping(m) {
			r.recorder.log.Arrive(m.Conn())
			r.recording.gap.arrived(m.Client().Name(), r.world.Now())
		}
		r.marks.Request(m.Client().Name(), m.Server().Name(), m.Command(), r.world.Now())
	}
}

// logAsked makes a step of a housekeeping command that the lock's code has asked for. Its trigger names the command,
// since those of stored replays do not count it among the requests of its call.
func (r *run) logAsked(m *sim.Message) {
	if n := r.observer.Asked(m); n > 0 {
		r.steps.requests = append(r.steps.requests, loggedRequest{
			server: m.Server().Name(), trigger: fmt.Sprintf("command %s #%d", m.Command(), n), left: r.world.Now(),
			after: len(r.recorder.history.Events), commands: [][]string{slices.Clone(m.Args)},
		})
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

// date notes a request as evidence of when its call's lease began. An acquire that writes no lock key has been handed
// the lock by a release, whose write began the lease.
func (r *run) date(request requests.Request) {
	if request.Place == 0 {
		return
	}
	call, sent := request.Call, request.Sent
	if call.Kind == faults.Acquire && !call.Nested && call.Handed {
		sent = sent.Add(call.HandedAt - request.Left)
	}
	call.Lease.Asked(sent)
}

// handOver tells the calls that have begun that a release has set the TTL of a lock key. Their places in the history
// cannot show that, since it does not grow during the recovery check.
func (r *recorder) handOver() {
	for _, c := range r.threads {
		if call := c.calls.Latest(); call != nil {
			call.Handed, call.HandedAt = true, r.world.Now()
		}
	}
}
