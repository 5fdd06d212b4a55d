// Package bounded calls Porcupine within limits. They count work and not time, so a result is the same on every
// machine.
package bounded

import (
	"slices"

	"github.com/anishathalye/porcupine"
)

// The limits of one search.
const (
	MaxSteps      = 200_000 // of the model
	MaxOperations = 10_000  // Porcupine's memory grows with their square
)

// MaxConcurrent is the number of operations of which Porcupine can try every subset within the limits.
const MaxConcurrent = 12

// Check searches for a linearization. Beyond the limits, the result is Unknown.
func Check(model porcupine.Model, operations []porcupine.Operation) porcupine.CheckResult {
	return search(model, operations, func(limited porcupine.Model) porcupine.CheckResult {
		return porcupine.CheckOperationsTimeout(limited, operations, 0)
	})
}

// Explain is Check with the longest orders that fit, for a visualization. They mean nothing if the result is Unknown.
func Explain(
	model porcupine.Model, operations []porcupine.Operation,
) (result porcupine.CheckResult, info porcupine.LinearizationInfo) {
	result = search(model, operations, func(limited porcupine.Model) porcupine.CheckResult {
		result, info = porcupine.CheckOperationsVerbose(limited, operations, 0)
		return result
	})
	return result, info
}

func search(
	model porcupine.Model, operations []porcupine.Operation, check func(porcupine.Model) porcupine.CheckResult,
) porcupine.CheckResult {
	if len(operations) > MaxOperations {
		return porcupine.Unknown
	}
	steps, limited := 0, model
	limited.Step = func(state, input, output any) (bool, any) {
		steps++
		if steps > MaxSteps {
			return false, state
		}
		return model.Step(state, input, output)
	}
	result := check(limited)
	if steps > MaxSteps {
		return porcupine.Unknown
	}
	return result
}

// FirstIllegal checks operations that took effect one after another, and returns the first that the model rejects, or
// nil. It needs no limit, since each operation takes one step, and Porcupine gets them in short pieces.
func FirstIllegal(model porcupine.Model, inOrder []porcupine.Operation) *porcupine.Operation {
	const pieceLength = 256
	accepted, state, resumed := 0, model.Init(), model
	resumed.Init = func() any { return state }
	resumed.Step = func(before, input, output any) (bool, any) {
		legal, after := model.Step(before, input, output)
		if legal {
			accepted, state = accepted+1, after
		}
		return legal, after
	}
	for piece := range slices.Chunk(inOrder, pieceLength) {
		piece = slices.Clone(piece)
		for i := range piece {
			piece[i].Call, piece[i].Return = int64(i), int64(i)
		}
		if !porcupine.CheckOperations(resumed, piece) {
			return &inOrder[accepted]
		}
	}
	return nil
}
