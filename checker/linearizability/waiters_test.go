package linearizability

import (
	"math"
	"math/rand/v2"
	"testing"
)

// drawnHistory has calls of four clients with arbitrary results, and some lapses.
func drawnHistory(r *rand.Rand) *History {
	h, open := &History{Lock: Lock{Exclusive: r.IntN(2) == 0}}, map[int32]int{}
	var lapses []Step
	for position := range 4 + r.IntN(10) {
		client := r.Int32N(4)
		id, isOpen := open[client]
		delete(open, client)
		switch {
		case r.IntN(8) == 0:
			expire := Operation{Action: Expire, Client: Nobody, Lenient: true, Owners: []int32{r.Int32N(4)}}
			lapses = append(lapses, Step{Operation: expire, ID: None, Call: position, Return: position})
		case !isOpen:
			call := Operation{Action: Release * Action(r.IntN(3)/2), Client: client, Lenient: true}
			open[client] = len(h.Steps)
			h.Steps = append(h.Steps, Step{Operation: call, ID: len(h.Steps), Call: position, Return: None})
		default:
			x := &h.Steps[id]
			x.Return, x.Lenient = position, r.IntN(8) == 0
			x.Action += Action(r.IntN(5) / 4) // refused
		}
	}
	h.Steps = append(h.Steps, lapses...)
	return h
}

func TestLeavingOutWaitsChangesNoResult(t *testing.T) {
	r, results := rand.New(rand.NewPCG(1, 1)), map[Result]int{}
	for range 10_000 {
		h := drawnHistory(r)
		want := h.UpTo(math.MaxInt32).Porcupine()
		if got := h.withoutWaitsBeyond(0).UpTo(math.MaxInt32).Porcupine(); got != want {
			t.Fatalf("got %v, want %v for %+v", got, want, h)
		}
		results[want]++
	}
	if min(results[Legal], results[Illegal]) < 1000 {
		t.Errorf("want a mix of results, got %v", results)
	}
}

func TestThousandWaiters(t *testing.T) {
	const waiters, served = 1000, 400
	h := &History{Lock: Lock{Exclusive: true}}
	for client := range waiters {
		acquire := Operation{Action: Acquire, Client: int32(client), Lenient: true}
		h.Steps = append(h.Steps, Step{Operation: acquire, ID: client, Call: client, Return: None})
	}
	for client := range served {
		granted := waiters + 3*client
		h.Steps[client].Return, h.Steps[client].Lenient = granted, false
		if client != served-2 {
			release := Operation{Action: Release, Client: int32(client)}
			h.Steps = append(h.Steps, Step{Operation: release, ID: len(h.Steps), Call: granted + 1, Return: granted + 2})
		}
	}
	if answer := h.Check(); answer.Step != &h.Steps[served-1] || h.Porcupine() != Illegal {
		t.Errorf("the search says %+v, and Porcupine %v", answer, h.Porcupine())
	}
}
