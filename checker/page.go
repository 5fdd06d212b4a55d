package checker

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
)

// WritePage writes Porcupine's interactive page of the first answer of a lock that fits no order, as HTML: who called
// what before it, which orders fit and where they end. It reports whether there is such an answer, and the search for
// those orders has ended within its limit. The options are those of Check.
func WritePage(w io.Writer, tl *Timeline, options Options, lock string) (written bool, err error) {
	log := tl.locks[tl.byKey[lock]]
	if tl.observedOnly() {
		if log.key != lock || tl.porcupineOnHolds(log, true) != linearizability.Illegal {
			return false, nil
		}
		return true, tl.drawHolds(w, log)
	}
	window := tl.phrase(log, options, tl.explainedRefusals()).history().Check().Window
	if window == nil || log.key != lock {
		return false, nil
	}
	model, exhausted := window.Model(linearizability.MaxSteps)
	_, info := porcupine.CheckOperationsVerbose(model, window.Operations(), 0)
	if exhausted() { // a page of an unfinished search would blame the wrong call
		return false, nil
	}
	model.DescribeOperation = func(input, _ any) string { return tl.describe(input.(*linearizability.Step)) }
	model.DescribeState = func(state any) string {
		if s := state.(linearizability.State); s.Owner != linearizability.Nobody {
			return fmt.Sprintf("held by %s, %d deep", tl.name(int(s.Owner)), s.Count)
		}
		return "free"
	}
	var drawn bytes.Buffer
	if err := porcupine.Visualize(model, info, &drawn); err != nil {
		return false, err
	}
	return true, porcupinepage.Write(w, drawn.Bytes())
}

// drawHolds writes the page of the hold model.
func (tl *Timeline) drawHolds(w io.Writer, log *lockLog) error {
	budget := math.MaxInt // the same search has ended within the limit
	model := tl.holdModel(&budget)
	_, info := porcupine.CheckOperationsVerbose(model, tl.holdOperations(log, true), 0)
	model.DescribeOperation = func(input, _ any) string {
		step := input.(holdStep)
		if step.ends {
			return tl.name(step.claim.client) + ": " + string(step.claim.ending)
		}
		return tl.name(step.claim.client) + ": acquire ok"
	}
	model.DescribeState = func(state any) string {
		var names []string
		for _, c := range state.([]*claim) {
			names = append(names, tl.name(c.client))
		}
		return "held by " + cmp.Or(strings.Join(names, ", "), "nobody")
	}
	var drawn bytes.Buffer
	if err := porcupine.Visualize(model, info, &drawn); err != nil {
		return err
	}
	return porcupinepage.Write(w, drawn.Bytes())
}

// describe renders a step in lock words.
func (tl *Timeline) describe(x *linearizability.Step) string {
	words := [...]string{
		linearizability.Acquire: "acquire ok", linearizability.Refuse: "acquire refused",
		linearizability.Release: "release ok", linearizability.Deny: "release: not the owner",
		linearizability.Expire: "a lease ends", model.Renew: "renewal ok",
	}[x.Action]
	if x.Action == linearizability.Expire {
		return words
	} else if x.Lenient && x.Return == linearizability.None {
		words = tl.operations[x.ID].f() + " ?"
	}
	return tl.name(int(x.Client)) + ": " + words
}
