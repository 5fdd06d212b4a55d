package main

import (
	"log"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

const (
	header = "fault,lease_seconds,seeds,drawn,left_out,cut_short,longest_idle_seconds,longest_overlap_seconds," +
		"runs,fenced,gave_up\n"
	pause   = header + "pause,8,50,7,6,5,4.5,0.25,"
	overlap = `[{"fault": "pause", "result": "overlap", "case": "pause/mixed", "seed": 3}]`
)

func output(counts, cases string) fstest.MapFS {
	return fstest.MapFS{"compare.csv": {Data: []byte(counts)}, "cases.json": {Data: []byte(cases)}}
}

func cellOf(t *testing.T, counts, cases string) *cells.Cell {
	t.Helper()
	table, err := readOutput(output(pause+counts, cases))
	must(t, err)
	table[0].Row, table[0].Version = "redsync/TestRedsyncRenewed", "1.0"
	return table[0]
}

func TestReadOutput(t *testing.T) {
	want := cells.Search{
		Lease: 8, Seeds: 50, Runs: 9, Drawn: 7, LeftOut: 6, Fenced: 2, CutShort: 5, GaveUp: 1, LongestIdle: 4.5,
		LongestOverlap: 0.25, Counterexamples: []cells.Counterexample{{Result: cells.Overlap, Case: "pause/mixed", Seed: 3}},
	}
	if got := cellOf(t, "9,2,1", overlap).Search; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v; want %+v", got, want)
	}
	for counts, want := range map[string]cells.Result{
		"9,0,0": cells.OK, "0,0,0": cells.NotTested, "9,1,0": cells.Fenced, "9,0,1": cells.GivesUp,
	} {
		if got := cellOf(t, counts, "[]").Results(); !slices.Equal(got, []cells.Result{want}) {
			t.Errorf("%s is %q; want %q", counts, got, want)
		}
	}
	for _, bad := range [][2]string{
		{"", "[]"},
		{header, "[]"},
		{pause + "9", "[]"},
		{pause + "9,,0", "[]"},
		{"fault,runs\npause,9", "[]"},
		{pause + "9,0,0", ""},
		{pause + "9,0,0", `[{"fault": "crash"}]`},
	} {
		if _, err := readOutput(output(bad[0], bad[1])); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

func TestReplayMustRecur(t *testing.T) {
	bad := cellOf(t, "9,0,0", overlap)
	stored := bad.Search.Counterexamples[0]
	must(t, recurs(stored, 8, bad))
	if recurs(stored, 8, cellOf(t, "9,0,0", "[]")) == nil {
		t.Error("a changed result passes")
	}
	if recurs(stored, 30, bad) == nil {
		t.Error("a changed lease passes")
	}
	err := (&comparer{version: "2.0"}).replay(cells.Table{cellOf(t, "9,0,0", "[]")})
	if err == nil {
		t.Error("a changed version passes")
	}
}

func TestMarks(t *testing.T) {
	long := &cells.Trial{Results: []cells.Result{cells.Overlap}, LongestOverlap: 1}
	for _, test := range []struct {
		cases          string
		tested, missed *cells.Trial
		want           string
	}{
		{"[]", nil, nil, "ok"},
		{"[]", &cells.Trial{}, nil, "ok"},
		{"[]", &cells.Trial{}, long, "two holders†"},
		{overlap, &cells.Trial{}, nil, "two holders briefly"},
		{overlap, nil, &cells.Trial{Results: long.Results}, "two holders"},
		{overlap, long, &cells.Trial{Results: []cells.Result{cells.Stale}}, "**two holders**, stale write†"},
	} {
		c := cellOf(t, "9,0,0", test.cases)
		c.Real, c.Missed = test.tested, test.missed
		if got := manual.Markdown(cells.Table{c}); !strings.HasSuffix(got, "| 8 s | "+test.want+" |\n") {
			t.Errorf("want the cell %q in\n%s", test.want, got)
		}
	}
}

func TestNewVersionLosesItsConfirmation(t *testing.T) {
	table := cells.Table{cellOf(t, "9,0,0", "[]")}
	table[0].Real = &cells.Trial{}
	searched := cellOf(t, "9,0,0", overlap)
	table = table.Update(cells.Table{searched})
	if len(table) != 1 || table[0].Real == nil || table[0].Search.Bad() == nil {
		t.Errorf("after a new search: %+v", table[0])
	}
	searched.Version = "2.0"
	table = table.Update(cells.Table{searched})
	if table[0].Real != nil || table[0].Version != "2.0" {
		t.Errorf("after an upgrade: %+v", table[0])
	}
}

// The command is a script that reports the seeds it was given.
func TestSearchKeepsTheDepthOfACell(t *testing.T) {
	dir := t.TempDir()
	c := &comparer{checkout: catalog.Checkout(dir), picklock: filepath.Join(dir, "picklock"), dir: dir, row: catalog.Rows[0]}
	script := `#!/bin/sh
while [ "$1" != --out ]; do shift; done
mkdir -p "$2" && cd "$2" && echo '[]' >cases.json
echo "` + header + `pause,8,${4#1-},7,6,5,4.5,0.25,9,0,0" >compare.csv`
	must(t, os.WriteFile(c.picklock, []byte(script), 0o700))
	must(t, os.Mkdir(c.checkout.Path("examples"), 0o700))
	for stored, want := range map[uint]uint{10: 50, 200: 200} {
		table, err := c.search(cells.Table{{Row: c.row.Name(), Column: "pause", Search: cells.Search{Seeds: stored}}})
		must(t, err)
		if got := table[0].Search.Seeds; got != want {
			t.Errorf("a cell with %d seeds gets %d, want %d", stored, got, want)
		}
	}
}

func TestSearchNamesWhatOnlyRealServersShowed(t *testing.T) {
	var notes strings.Builder
	log.SetOutput(&notes)
	defer log.SetOutput(os.Stderr)
	searched, stored := cells.Table{cellOf(t, "9,0,0", "[]")}, cells.Table{cellOf(t, "9,0,0", "[]")}
	warnOfMissedResults(searched, stored)
	stored[0].Missed = &cells.Trial{Results: []cells.Result{cells.Stuck}}
	warnOfMissedResults(searched, stored)
	if strings.Count(notes.String(), "\n") != 1 || !strings.Contains(notes.String(), "[stuck]") {
		t.Errorf("notes: %q", &notes)
	}
}

func TestPublishAndCheck(t *testing.T) {
	const before, after = "text\n\n<!-- generated from examples/libraries/cells.jsonl -->\n", "\nmore\n\ntext\n"
	checkout := catalog.Checkout(t.TempDir())
	for _, page := range []string{checkout.Path("docs/guides/libraries.md"), checkout.Cells()} {
		must(t, os.MkdirAll(filepath.Dir(page), 0o755))
		must(t, os.WriteFile(page, []byte(before+"| old |\n"+after), 0o600))
	}
	table := cells.Table{cellOf(t, "9,0,0", overlap)}
	must(t, manual.Publish(checkout, table))
	stored, err := cells.Read(checkout.Cells())
	must(t, err)
	page, err := os.ReadFile(checkout.Path("docs/guides/libraries.md"))
	must(t, err)
	if !reflect.DeepEqual(stored, table) || string(page) != before+manual.Markdown(table)+after {
		t.Errorf("stored %+v, with the page\n%s", stored, page)
	}
	must(t, manual.Check(checkout, table))
	if manual.Check(checkout, cells.Table{cellOf(t, "9,0,0", "[]")}) == nil {
		t.Error("a changed cell passes")
	}
}

func TestDamagedDataFileIsRefused(t *testing.T) {
	const cell = `{"row": "a", "column": "b", "search": {"lease_seconds": 1, "counterexamples": [{"result": "stale"}]}}`
	read := func(text string) error {
		file := filepath.Join(t.TempDir(), "cells.jsonl")
		must(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := cells.Read(file)
		return err
	}
	must(t, read("\ufeff"+cell+"\r\n\r\n"))
	for _, text := range []string{
		"{}", cell[:30], cell + cell, cell + "\n" + cell, strings.Replace(cell, "stale", "stael", 1),
		strings.Replace(cell, "counterexamples", "examples", 1), strings.Replace(cell, `1,`, `1, "runs": null,`, 1),
	} {
		err := read(text)
		if err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
