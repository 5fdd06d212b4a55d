// Package porcupinepage makes Porcupine's visualization of a history deterministic, and keeps its text from
// being read as markup.
package porcupinepage

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"slices"
	"strconv"
)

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

// escape turns the states into HTML, since Porcupine's script assigns them to innerHTML. It does the same with the
// metadata of an operation, which no model here has. All other text goes to textContent.
func (p *searchPartition) escape() {
	for _, order := range p.PartialLinearizations {
		for i := range order {
			order[i].StateDescription = html.EscapeString(order[i].StateDescription)
		}
	}
}

// Write copies a page that Porcupine has drawn, and sorts its partial linearizations. Porcupine takes them from a map,
// so two pages of one history would differ.
func Write(w io.Writer, page []byte) error {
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
		data.Partitions[i].escape()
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

// WriteTitled is Write for a page that says what it shows. Porcupine's own has no title.
func WriteTitled(w io.Writer, page []byte, title string) error {
	title = html.EscapeString(title)
	for _, change := range [][2]string{
		{"<title>Porcupine</title>", "<title>Porcupine: " + title + "</title>"},
		{`<div id="canvas">`, `<h1 style="margin: 50px 10px 0; font-size: 18px">` + title + `</h1><div id="canvas">`},
	} {
		if !bytes.Contains(page, []byte(change[0])) {
			return fmt.Errorf("page: it has no %q", change[0])
		}
		page = bytes.Replace(page, []byte(change[0]), []byte(change[1]), 1)
	}
	return Write(w, page)
}
