package checker

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// WritePage writes Porcupine's interactive page of the first answer of a lock that fits no order, as HTML: who called
// what before it, which orders fit and where they end. It reports whether there is such an answer; the options are
// those of Check.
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
	model, _ := window.Model(-1)
	_, info := porcupine.CheckOperationsVerbose(model, window.Operations(), 0)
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
	return true, steady(w, drawn.Bytes())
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
	return steady(w, drawn.Bytes())
}

// describe renders a step in lock words.
func (tl *Timeline) describe(x *linearizability.Step) string {
	words := [...]string{
		linearizability.Acquire: "acquire ok", linearizability.Refuse: "acquire refused",
		linearizability.Release: "release ok", linearizability.Deny: "release: not the owner",
		linearizability.Expire: "a lease ends",
	}[x.Action]
	if x.Action == linearizability.Expire {
		return words
	} else if x.Lenient && x.Return == linearizability.None {
		words = tl.operations[x.ID].f() + " ?"
	}
	return tl.name(int(x.Client)) + ": " + words
}

// searchData is what a page of Porcupine's shows, as far as its order matters here. The rest goes through as it is.
type searchData struct {
	Partitions  []searchPartition
	Annotations json.RawMessage
}

type searchPartition struct {
	History               json.RawMessage
	PartialLinearizations [][]searchStep
	// Largest has for each operation the place of the longest order that holds it.
	Largest map[string]int
}

type searchStep struct {
	Index            int
	StateDescription string
}

// sort puts the orders into one order, and picks the first of the longest for each operation.
func (p *searchPartition) sort() {
	slices.SortFunc(p.PartialLinearizations, func(a, b []searchStep) int {
		return slices.CompareFunc(a, b, func(x, y searchStep) int { return x.Index - y.Index })
	})
	longest := make(map[string]int, len(p.Largest))
	for place, order := range p.PartialLinearizations {
		for _, step := range order {
			operation := strconv.Itoa(step.Index)
			best, known := longest[operation]
			if !known || len(order) > len(p.PartialLinearizations[best]) {
				longest[operation] = place
			}
		}
	}
	p.Largest = longest
}

// steady writes a page of Porcupine's with its orders in one order: they come from a map there, so that two pages of
// one search differ.
func steady(w io.Writer, page []byte) error {
	const before = "const data = "
	from := bytes.Index(page, []byte(before))
	if from < 0 {
		return fmt.Errorf("page: it has no %q", before)
	}
	from += len(before)
	decoder := json.NewDecoder(bytes.NewReader(page[from:]))
	var data searchData
	if err := decoder.Decode(&data); err != nil {
		return fmt.Errorf("page: its data cannot be read: %w", err)
	}
	for i := range data.Partitions {
		data.Partitions[i].sort()
	}
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	rest := page[from+int(decoder.InputOffset()):]
	for _, part := range [][]byte{page[:from], text, rest} {
		if _, err := w.Write(part); err != nil {
			return err
		}
	}
	return nil
}
