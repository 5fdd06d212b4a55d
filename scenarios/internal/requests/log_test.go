package requests

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// machine is c1 with some threads, at a clock that the test sets.
type machine struct {
	Log
	t       *testing.T
	now     time.Time
	threads []*Thread
}

func boot(t *testing.T, threads int) *machine {
	m := &machine{t: t, now: time.Unix(100, 0)}
	for i := range threads {
		m.threads = append(m.threads, &Thread{Process: i, Machine: "c1", Clock: func() time.Time { return m.now }})
	}
	m.Boot("c1", m.threads)
	return m
}

func (m *machine) send(server string, purpose any) Request {
	return m.Send(Message{Conn: 1, Client: "c1", Server: server, Purpose: purpose})
}

func (m *machine) want(r Request, call *Call, role faults.Call, place int64) {
	m.t.Helper()
	if r.Call != call || r.Role != role || r.Place != place {
		m.t.Errorf("got request %d of %+v as %v, want %d of %+v as %v", r.Place, r.Call, r.Role, place, call, role)
	}
}

func TestRequestsAreNumberedByCallAndServer(t *testing.T) {
	m := boot(t, 1)
	call := m.threads[0].Begin(faults.Acquire, false)
	m.want(m.send("redis1", call), call, faults.Acquire, 1)
	m.want(m.send("redis2", call), call, faults.Acquire, 2)
	if r := m.send("redis1", call); r.AtServer != 2 || r.Place != 3 {
		t.Errorf("the third request, the second to its server: got %+v", r)
	}
	nested := m.threads[0].Begin(faults.Release, true)
	m.want(m.send("redis1", nested), nested, faults.InnerRelease, 1)
}

func TestLateRequestsStayWithTheirCall(t *testing.T) {
	m := boot(t, 1)
	thread := m.threads[0]
	failed := thread.Begin(faults.Acquire, false)
	failed.Return()
	next := thread.Begin(faults.Acquire, false)
	m.want(m.send("redis", failed), failed, faults.CleanUp, 0)
	next.Return()
	thread.Holds = true
	m.want(m.send("redis", next), next, faults.Renewal, 0)
}

func TestLibraryGoroutineSendsForTheOpenCall(t *testing.T) {
	m := boot(t, 2)
	m.want(m.send("redis", nil), nil, faults.CleanUp, 0)
	first := m.threads[0].Begin(faults.Acquire, false)
	first.Return()
	second := m.threads[1].Begin(faults.Acquire, false)
	m.want(m.send("redis", nil), second, faults.Acquire, 1)
	for range mostLate + 1 {
		m.send("redis", first)
	}
	m.want(m.send("redis", first), second, faults.Acquire, 2)
}

func TestCallbackReleasesOnTheGoroutineOfItsAcquire(t *testing.T) {
	m := boot(t, 1)
	thread := m.threads[0]
	acquire := thread.Begin(faults.Acquire, false)
	acquire.Return()
	thread.Keep(thread.Latest())
	release := thread.Begin(faults.Release, false)
	m.want(m.send("redis", acquire), release, faults.OuterRelease, 1)
	m.want(m.send("redis", acquire), release, faults.OuterRelease, 2)
}

func TestDeadThreadsAndHousekeepingHaveNoCall(t *testing.T) {
	m := boot(t, 1)
	m.Keeps = true
	call := m.threads[0].Begin(faults.Acquire, false)
	m.want(m.Send(Message{Conn: 1, Client: "c1", Purpose: call, Housekeeping: true}), nil, 0, 0)
	m.want(m.Send(Message{Conn: 1, Client: "c1", Purpose: call, ToResource: true}), nil, faults.Write, 0)
	m.threads[0].Dead = true
	m.want(m.send("redis", call), nil, faults.CleanUp, 0)
	if len(m.All) != 3 || call.Requests != 0 {
		t.Errorf("%d requests logged, %d of the call", len(m.All), call.Requests)
	}
}

func TestConnectionsDeliverInOrder(t *testing.T) {
	m := boot(t, 2)
	a, b := m.threads[0].Begin(faults.Acquire, false), m.threads[1].Begin(faults.Release, false)
	m.send("redis", a)
	m.send("redis", b)
	m.want(m.Leaving(1), b, faults.OuterRelease, 1)
	m.Arrive(1)
	m.want(m.Arrived(1), a, faults.Acquire, 1)
	m.Arrive(1)
	m.want(m.Arrived(1), b, faults.OuterRelease, 1)
	m.want(m.Arrived(2), nil, 0, 0)
}

func TestWriterThatAnEarlierCallStarted(t *testing.T) {
	m := boot(t, 1)
	first := m.threads[0].Begin(faults.Acquire, false)
	first.Return()
	second := m.threads[0].Begin(faults.Acquire, false)
	if r := m.send("redis", first); r.Call != first || len(r.Beside) != 1 || r.Beside[0] != second {
		t.Errorf("it may be a cleanup, or a request of the second call: got %+v", r)
	}
	m.Relayed = true
	if r := m.send("redis", first); r.Call != second || !r.Relayed {
		t.Errorf("the lock is known to have a writer: got %+v", r)
	}
}

func TestSenderNeedsEvidence(t *testing.T) {
	m := boot(t, 2)
	check := func(what string, purpose any, want *Call) {
		t.Helper()
		if got := m.send("redis", purpose).Sender; got != want {
			t.Errorf("%s: the sender is %+v, want %+v", what, got, want)
		}
	}
	holder := m.threads[1].Begin(faults.Acquire, false)
	check("the only open call", nil, holder)
	waiter := m.threads[0].Begin(faults.Acquire, false)
	check("two open calls", nil, nil)
	check("a request that names its call", waiter, waiter)
	holder.Return()
	m.threads[1].Holds = true
	for range 2 * mostLate {
		check("a renewal while another thread waits", holder, holder)
	}
	check("a renewer that the threads share", nil, nil)
}
