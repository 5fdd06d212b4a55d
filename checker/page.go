package checker

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
)

// WritePage writes Porcupine's interactive page of a violation of linearizability, as HTML: who called
// what before it, which orders fit and where they end. It reports whether there is such an answer, and the search for
// those orders has ended within its limit. The options are those of Check.
func WritePage(w io.Writer, tl *Timeline, options Options, v Violation) (written bool, err error) {
	lock, caption := v.Key, porcupinepage.Caption{Headline: "Linearizability is violated: " + v.Text + "."}
	caption.IfUnmarked = "That verdict follows the order in which the server executed the calls. Porcupine tries " +
		"every order, and its search ends at another call, which has the red mark."
	log := tl.locks[tl.byKey[lock]]
	if tl.observedOnly() {
		conflict := tl.firstConflict(log)
		if log.key != lock || conflict == nil {
			return false, nil
		}
		return tl.drawHolds(w, log, conflict, caption)
	}
	window := tl.phrase(log, options, tl.explainedRefusals()).history().Check().Window
	if window == nil || log.key != lock {
		return false, nil
	}
	model := window.Model()
	model.DescribeOperation = func(input, _ any) string { return tl.describe(input.(*linearizability.Step)) }
	model.DescribeState = func(state any) string {
		if s := state.(linearizability.State); s.Owner != linearizability.Nobody {
			return fmt.Sprintf("held by %s, %d deep", tl.name(int(s.Owner)), s.Count)
		}
		return "free"
	}
	operations := window.Operations()
	caption.Rows, caption.Blamed = porcupinepage.NameRows(operations, tl.rowOfStep), tl.blamedStep(window.Steps, v)
	return draw(w, model, operations, caption)
}

func (tl *Timeline) rowOfStep(o porcupine.Operation) string {
	x := o.Input.(*linearizability.Step)
	if x.Action == linearizability.Expire {
		return "server"
	}
	return tl.name(int(x.Client))
}

// blamedStep finds the last call of the offender, who comes first in a violation. It is -1 if there is none.
func (tl *Timeline) blamedStep(steps []linearizability.Step, v Violation) int {
	for i, x := range slices.Backward(steps) {
		if x.Action == linearizability.Expire || x.Return == linearizability.None {
			continue
		}
		reply := &tl.Events[x.Return]
		if slices.Contains(v.Events, reply.Index) && slices.Index(v.Processes, reply.Process) == 0 {
			return i
		}
	}
	return -1
}

// draw writes the page of a search, if that ends. The page of an unfinished search would blame the wrong call.
func draw(
	w io.Writer, model porcupine.Model, operations []porcupine.Operation, caption porcupinepage.Caption,
) (written bool, err error) {
	result, info := bounded.Explain(model, operations)
	if result == porcupine.Unknown {
		return false, nil
	}
	return true, porcupinepage.Write(w, model, info, caption)
}

// drawHolds writes the page of the hold model. It has the latest claims up to a conflict, and those that are still
// open. If that makes too many, their waits are left out.
func (tl *Timeline) drawHolds(
	w io.Writer, log *lockLog, conflict *claim, caption porcupinepage.Caption,
) (written bool, err error) {
	end := 1
	for &log.claims[end-1] != conflict {
		end++
	}
	recent := max(end-bounded.MaxConcurrent, 0)
	earlier := slices.DeleteFunc(slices.Clone(log.claims[:recent]), func(c claim) bool {
		return c.ending != EndsNot && c.end.time <= conflict.start.time
	})
	operations := tl.holdOperations(slices.Concat(earlier, log.claims[recent:end]), len(earlier) == 0)
	caption.Rows = porcupinepage.NameRows(operations, func(o porcupine.Operation) string { return tl.name(o.ClientId) })
	caption.Blamed = slices.IndexFunc(operations, func(o porcupine.Operation) bool {
		step := o.Input.(holdStep)
		return !step.ends && *step.claim == *conflict
	})
	model := tl.holdModel()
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
	return draw(w, model, operations, caption)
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
