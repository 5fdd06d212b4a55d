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
