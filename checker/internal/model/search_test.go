package model

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

func randomHistory(m Model, random *rand.Rand) *History {
	h := &History{Model: m}
	var details []Detail
	h.Detail = func(x *linearizability.Step) Detail { return details[x.ID] }
	open := map[int32]int{}
	for position := range 4 + random.IntN(12) {
		client := random.Int32N(3)
		if id, called := open[client]; called {
			delete(open, client)
			if x := &h.Steps[id]; random.IntN(4) > 0 {
				x.Return, x.Lenient, details[id].Returned = position, false, time.Duration(position)
				details[id].Token = random.Int64N(4)
				details[id].HasToken = random.IntN(4) > 0
				if x.Action != Renew {
					x.Action += linearizability.Action(random.IntN(4) / 3) // refused
				}
			}
			continue
		}
		x := linearizability.Step{ID: len(h.Steps), Call: position, Return: linearizability.None}
		x.Client, x.Lenient, x.Owners = client, true, []int32{random.Int32N(6)}
		x.Action = linearizability.Release * linearizability.Action(random.IntN(5)/3)
		if m.Leased && random.IntN(5) == 0 {
			x.Action = Renew
		}
		open[client], h.Steps = x.ID, append(h.Steps, x)
		details = append(details, Detail{Called: time.Duration(position), Lease: 2 << random.IntN(2)})
	}
	return h
}

func TestSearchAgreesWithPorcupine(t *testing.T) {
	const histories = 1500
	for _, m := range []Model{
		{},
		{Levels: 1},
		{Levels: 2},
		{Levels: 1, Anonymous: true},
		{Levels: 1, Fenced: true},
		{Fenced: true},
		{Permits: 2},
		{Takeover: true},
		{Leased: true},
		{Leased: true, Levels: 1},
		{Leased: true, Punctual: true},
	} {
		random, legal := rand.New(rand.NewPCG(1, 1)), 0
		for range histories {
			h, want := randomHistory(m, random), linearizability.Illegal
			if spec, operations, _ := h.Porcupine(100); porcupine.CheckOperations(spec.ToModel(), operations) {
				want, legal = linearizability.Legal, legal+1
			}
			if got := h.Check().Result; got != want {
				t.Fatalf("%+v: got %v, want %v for %+v", m, got, want, h.Steps)
			}
		}
		if legal < histories/10 || legal > histories*9/10 {
			t.Errorf("%+v: %d of %d histories are legal, want a mix", m, legal, histories)
		}
	}
}

// timedHistory builds the history of a lock with a lease, in which an event's position is also its time.
type timedHistory struct {
	History
	lease time.Duration
}

func (h *timedHistory) add(client int, action linearizability.Action, call, returned int) {
	x := linearizability.Step{Call: call, Return: returned}
	x.Client, x.Action, x.Lenient = int32(client), action, returned == linearizability.None
	h.Steps = append(h.Steps, x)
}

func (h *timedHistory) result() linearizability.Result {
	h.Model = Model{Leased: true, Levels: 1}
	h.Detail = func(x *linearizability.Step) Detail {
		return Detail{Called: time.Duration(x.Call), Returned: time.Duration(x.Return), Lease: h.lease}
	}
	return h.Check().Result
}

func TestQueueThatOutlastsItsLeaseIsLegal(t *testing.T) {
	const waiters, served = 1200, 1000
	h := &timedHistory{lease: 500}
	for client := range waiters {
		granted := waiters + 10*client
		if client >= served {
			granted = linearizability.None
		}
		h.add(client, linearizability.Acquire, client, granted)
	}
	for client := range served {
		h.add(client, linearizability.Release, waiters+10*client+7, waiters+10*client+8)
	}
	if got := h.result(); got != linearizability.Legal {
		t.Errorf("got %v, want a legal history", got)
	}
}

// Client 0 is granted the lock first, and gets its reply last. That fits only if its lease had expired by then.
func TestGrantsNeedNotFollowTheirReplies(t *testing.T) {
	for lease, want := range map[time.Duration]linearizability.Result{
		10: linearizability.Legal, 30: linearizability.Illegal,
	} {
		h := &timedHistory{lease: lease}
		h.add(0, linearizability.Acquire, 0, 22)
		h.add(1, linearizability.Acquire, 20, 21)
		if got := h.result(); got != want {
			t.Errorf("with a lease of %d: got %v, want %v", lease, got, want)
		}
	}
}
