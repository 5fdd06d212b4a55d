// Package porcupinepage writes Porcupine's visualization of a history. It adds a headline and the clients' names, opens
// it on the operation that a verdict blames, makes it deterministic, and keeps its text from being read as markup.
package porcupinepage

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"
)

// Caption has what a page says in addition to Porcupine's picture.
type Caption struct {
	// Headline names the property of the model, and Note follows it.
	Headline, Note string
	// Rows are the result of NameRows.
	Rows []string
	// Blamed is the position of the operation that the verdict blames, or -1.
	Blamed int
	// IfUnmarked is added to Note if no order of the search marks that operation.
	IfUnmarked string
}

// NameRows gives each client of some operations a row, and returns the names of the rows. Call it before the search.
func NameRows(operations []porcupine.Operation, name func(porcupine.Operation) string) []string {
	var clients []int
	for _, o := range operations {
		clients = append(clients, o.ClientId)
	}
	slices.Sort(clients)
	clients = slices.Compact(clients)
	rows := make([]string, len(clients))
	for i, o := range operations {
		row, _ := slices.BinarySearch(clients, o.ClientId)
		rows[row], operations[i].ClientId = name(o), row
	}
	return rows
}

// searchData is what a page of Porcupine's shows, as far as its order matters here. The rest goes through as it is.
type searchData struct {
	Partitions  []searchPartition
	Annotations json.RawMessage
	Rows        []string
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

// interval is the part of an operation in History that decides whether it is marked.
type interval struct{ Start, End int }

// marked lists the operations that Porcupine's script marks as illegal after an order: all that could have come next.
func marked(history []interval, order []searchStep) (positions []int) {
	taken := make([]bool, len(history))
	for _, step := range order {
		taken[step.Index] = true
	}
	firstEnd := math.MaxInt
	for i, o := range history {
		if !taken[i] {
			firstEnd = min(firstEnd, o.End)
		}
	}
	for i, o := range history {
		if !taken[i] && o.Start < firstEnd {
			positions = append(positions, i)
		}
	}
	return positions
}

// sort puts the order first with which the page is to open, and picks the first of the longest for each operation.
//
// Say c2 and c3 wait together, and both get the lock. One order ends with c2 and marks c3, and another does the
// reverse. They are equally illegal, so the page opens with the one that agrees with the verdict.
func (p *searchPartition) sort(history []interval, blamed int) {
	otherMarks := func(order []searchStep) int {
		marks := marked(history, order)
		if !slices.Contains(marks, blamed) {
			return len(history)
		}
		return len(marks) - 1
	}
	slices.SortFunc(p.PartialLinearizations, func(a, b []searchStep) int {
		byIndex := func(x, y searchStep) int { return x.Index - y.Index }
		return cmp.Or(otherMarks(a)-otherMarks(b), len(b)-len(a), slices.CompareFunc(a, b, byIndex))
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

// escape turns the states into HTML, since Porcupine's script assigns them to innerHTML. It does the same with the
// metadata of an operation, which no model here has. All other text goes to textContent.
func (p *searchPartition) escape() {
	for _, order := range p.PartialLinearizations {
		for i := range order {
			order[i].StateDescription = html.EscapeString(order[i].StateDescription)
		}
	}
}

// Write draws the result of a search.
func Write(w io.Writer, model porcupine.Model, info porcupine.LinearizationInfo, c Caption) error {
	var drawn bytes.Buffer
	err := porcupine.Visualize(model, info, &drawn)
	if err != nil {
		return err
	}
	var sorted bytes.Buffer
	marksBlamed, err := writeSorted(&sorted, drawn.Bytes(), c)
	if err != nil {
		return err
	}
	if !marksBlamed {
		c.Note += c.IfUnmarked
	}
	page, err := frame(sorted.Bytes(), c)
	if err != nil {
		return err
	}
	_, err = w.Write(page)
	return err
}

// writeSorted copies a page, and sorts its partial linearizations. Porcupine takes them from a map, so two pages of one
// history would differ.
func writeSorted(w io.Writer, page []byte, c Caption) (marksBlamed bool, err error) {
	const before = "const data = "
	from := bytes.Index(page, []byte(before))
	if from < 0 {
		return false, fmt.Errorf("page: it has no %q", before)
	}
	from += len(before)
	decoder := json.NewDecoder(bytes.NewReader(page[from:]))
	var data searchData
	if err := decoder.Decode(&data); err != nil {
		return false, fmt.Errorf("page: its data cannot be read: %w", err)
	}
	data.Rows = c.Rows
	for i := range data.Partitions {
		var history []interval
		if err := json.Unmarshal(data.Partitions[i].History, &history); err != nil {
			return false, fmt.Errorf("page: its history cannot be read: %w", err)
		}
		data.Partitions[i].sort(history, c.Blamed)
		data.Partitions[i].escape()
		if orders := data.Partitions[i].PartialLinearizations; len(orders) > 0 {
			marksBlamed = marksBlamed || slices.Contains(marked(history, orders[0]), c.Blamed)
		}
	}
	text, err := json.Marshal(data)
	if err != nil {
		return false, err
	}
	rest := page[from+int(decoder.InputOffset()):]
	for _, part := range [][]byte{page[:from], text, rest} {
		if _, err := w.Write(part); err != nil {
			return false, err
		}
	}
	return marksBlamed, nil
}
