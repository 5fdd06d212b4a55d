package main

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// readOutput reads what "picklock compare" has written for one lock. The cells are in the order of its arguments.
func readOutput(dir fs.FS) (cells.Table, error) {
	table, err := readCounts(dir)
	if err != nil {
		return nil, fmt.Errorf("compare.csv: %w", err)
	}
	var found []struct {
		cells.Counterexample

		Fault string `json:"fault"`
	}
	text, err := fs.ReadFile(dir, "cases.json")
	if err == nil {
		err = json.Unmarshal(text, &found)
	}
	if err != nil {
		return nil, fmt.Errorf("cases.json: %w", err)
	}
	for _, f := range found {
		c := table.Find("", f.Fault)
		if c == nil {
			return nil, fmt.Errorf("cases.json has the fault %q, which compare.csv lacks", f.Fault)
		}
		c.Search.Counterexamples = append(c.Search.Counterexamples, f.Counterexample)
	}
	return table, nil
}

func readCounts(dir fs.FS) (table cells.Table, err error) {
	file, err := dir.Open("compare.csv")
	if err != nil {
		return nil, err
	}
	defer file.Close()
	lines, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, err
	}
	if len(lines) < 2 {
		return nil, errors.New("it has no cells")
	}
	for _, line := range lines[1:] {
		r := record{header: lines[0], fields: line}
		table = append(table, &cells.Cell{Column: r.text("fault"), Search: cells.Search{
			Lease: r.seconds("lease_seconds"), Seeds: r.count("seeds"), Runs: r.count("runs"), Drawn: r.count("drawn"),
			LeftOut: r.count("left_out"), Fenced: r.count("fenced"), CutShort: r.count("cut_short"),
			GaveUp: r.count("gave_up"), LongestIdle: r.seconds("longest_idle_seconds"),
			LongestOverlap: r.seconds("longest_overlap_seconds"), Counterexamples: []cells.Counterexample{},
		}})
		if r.err != nil {
			return nil, r.err
		}
	}
	return table, nil
}

// record is a line of a CSV file. It keeps the first error of its fields.
type record struct {
	header, fields []string
	err            error
}

func (r *record) note(name string, err error) {
	if r.err == nil && err != nil {
		r.err = fmt.Errorf("the field %s: %w", name, err)
	}
}

func (r *record) text(name string) string {
	i := slices.Index(r.header, name)
	if i < 0 {
		r.note(name, errors.New("the header lacks it"))
		return ""
	}
	return r.fields[i]
}

func (r *record) count(name string) uint {
	n, err := strconv.ParseUint(r.text(name), 10, 0)
	r.note(name, err)
	return uint(n)
}

func (r *record) seconds(name string) float64 {
	n, err := strconv.ParseFloat(r.text(name), 64)
	r.note(name, err)
	return n
}
