package answers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// WritePage writes Porcupine's interactive page of a violation of linearizability, as HTML: who called
// what before it, which orders fit and where they end. It reports whether there is such an answer, and the search for
// those orders has ended within its limit. The options are those of Check.
func WritePage(
	w io.Writer, tl *timeline.Timeline, options findings.Options, v findings.Violation,
) (written bool, err error) {
	lock, caption := v.Key, porcupinepage.Caption{Headline: "Linearizability is violated: " + v.Text + "."}
	caption.IfUnmarked = "That verdict follows the order in which the server executed the calls. Porcupine tries " +
		"every order, and its search ends at another call, which has the red mark."
	log := tl.Locks[tl.ByKey[lock]]
	if tl.ObservedOnly() {
		conflict := exclusion.FirstConflict(tl, log)
		if log.Key != lock || conflict == nil {
			return false, nil
		}
		return drawHolds(tl, w, log, conflict, caption)
	}
	window := phrase(tl, log, options, explainedRefusals(tl)).history().Check().Window
	if window == nil || log.Key != lock {
		return false, nil
	}
	model := window.Model()
	model.DescribeOperation = func(input, _ any) string { return describe(tl, input.(*linearizability.Step)) }
	model.DescribeState = func(state any) string {
		if s := state.(linearizability.State); s.Owner != linearizability.Nobody {
			return fmt.Sprintf("held by %s, %d deep", tl.ClientName(int(s.Owner)), s.Count)
		}
		return "free"
	}
	operations := window.Operations()
	caption.Rows, caption.Blamed = rowsOfSteps(tl, operations), blamedStep(tl, window.Steps, v)
	return draw(w, model, operations, caption)
}

func rowsOfSteps(tl *timeline.Timeline, operations []porcupine.Operation) []string {
	return porcupinepage.NameRows(operations, func(o porcupine.Operation) string { return rowOfStep(tl, o) })
}

func rowOfStep(tl *timeline.Timeline, o porcupine.Operation) string {
	x := o.Input.(*linearizability.Step)
	if x.Action == linearizability.Expire {
		return "server"
	}
	return tl.ClientName(int(x.Client))
}

// blamedStep finds the last call of the offender, who comes first in a violation. It is -1 if there is none.
func blamedStep(tl *timeline.Timeline, steps []linearizability.Step, v findings.Violation) int {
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
func drawHolds(
	tl *timeline.Timeline, w io.Writer, log *timeline.Lock, conflict *timeline.Claim, caption porcupinepage.Caption,
) (written bool, err error) {
	end := 1
	for &log.Claims[end-1] != conflict {
		end++
	}
	recent := max(end-bounded.MaxConcurrent, 0)
	earlier := slices.DeleteFunc(slices.Clone(log.Claims[:recent]), func(c timeline.Claim) bool {
		return c.Ending != timeline.EndsNot && c.End.Time <= conflict.Start.Time
	})
	operations := exclusion.HoldOperations(tl, slices.Concat(earlier, log.Claims[recent:end]), len(earlier) == 0)
	caption.Rows = porcupinepage.NameRows(operations, func(o porcupine.Operation) string {
		return tl.ClientName(o.ClientId)
	})
	caption.Blamed = slices.IndexFunc(operations, func(o porcupine.Operation) bool {
		step := o.Input.(exclusion.HoldStep)
		return !step.Ends && *step.Claim == *conflict
	})
	model := exclusion.HoldModel(tl)
	model.DescribeOperation = func(input, _ any) string {
		step := input.(exclusion.HoldStep)
		if step.Ends {
			return tl.ClientName(step.Claim.Client) + ": " + string(step.Claim.Ending)
		}
		return tl.ClientName(step.Claim.Client) + ": acquire ok"
	}
	model.DescribeState = func(state any) string {
		var names []string
		for _, c := range state.([]*timeline.Claim) {
			names = append(names, tl.ClientName(c.Client))
		}
		return "held by " + cmp.Or(strings.Join(names, ", "), "nobody")
	}
	return draw(w, model, operations, caption)
}

// describe renders a step in lock words.
func describe(tl *timeline.Timeline, x *linearizability.Step) string {
	words := [...]string{
		linearizability.Acquire: "acquire ok", linearizability.Refuse: "acquire refused",
		linearizability.Release: "release ok", linearizability.Deny: "release: not the owner",
		linearizability.Expire: "a lease ends", model.Renew: "renewal ok",
	}[x.Action]
	if x.Action == linearizability.Expire {
		return words
	} else if x.Lenient && x.Return == linearizability.None {
		words = tl.Operations[x.ID].F() + " ?"
	}
	return tl.ClientName(int(x.Client)) + ": " + words
}
