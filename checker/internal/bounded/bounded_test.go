package bounded

import (
	"testing"

	"github.com/anishathalye/porcupine"
)

// counter rejects the input false.
var counter = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, _ any) (bool, any) { return input.(bool), state.(int) + 1 },
}

func TestSearchEndsAtItsLimit(t *testing.T) {
	for concurrent, want := range map[int]porcupine.CheckResult{MaxConcurrent: porcupine.Illegal, 64: porcupine.Unknown} {
		operations := []porcupine.Operation{{Input: false, Call: 2, Return: 2}}
		for range concurrent {
			operations = append(operations, porcupine.Operation{Input: true, Return: 1})
		}
		if got := Check(counter, operations); got != want {
			t.Errorf("%d concurrent operations: %s, want %s", concurrent, got, want)
		}
	}
}

func TestFirstIllegalCarriesTheStateAcrossPieces(t *testing.T) {
	const limit = 700
	model := counter
	model.Step = func(state, _, _ any) (bool, any) { return state.(int) < limit, state.(int) + 1 }
	operations := make([]porcupine.Operation, 1000)
	if FirstIllegal(model, operations) != &operations[limit] || FirstIllegal(model, operations[:limit]) != nil {
		t.Errorf("want operation %d as the first illegal one", limit)
	}
}
