package reports

import (
	"bytes"
	"encoding/csv"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// readBack writes a table of a history and reads it back.
func readBack(t *testing.T, d dataset, h *history.History) (text []byte, rows [][]string) {
	t.Helper()
	var b bytes.Buffer
	if err := d.write(&b, checker.NewTimeline(h)); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(b.Bytes())).ReadAll() // it also checks that all rows are equally long
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), rows
}

// TestData compares the tables of an example with those that are kept, and with the history.
func TestData(t *testing.T) {
	h := sample.Read(t, "loser-enters").History
	for _, d := range datasets {
		text, rows := readBack(t, d, h)
		sample.Golden(t, filepath.Join("data", d.name+".csv"), text)
		want := len(h.Events)
		switch d.name {
		case "calls":
			want = 0
			for _, e := range h.Events {
				if e.Type == history.Invoke {
					want++
				}
			}
		case "holds":
			want = len(checker.Claims(checker.NewTimeline(h)))
		}
		if len(rows) != want+1 {
			t.Errorf("%s has %d rows, want %d and the columns", d.name, len(rows), want)
		}
	}
}

// TestCalls checks the results of calls: answered, refused, unknown, never answered because another followed or none
// did, and those of two processes between each other.
func TestCalls(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{Index: 1, Time: 10, Process: 1, Type: history.Invoke, F: history.Acquire, Key: "job"},
		{Index: 2, Time: 11, Process: 2, Type: history.Invoke, F: history.TryAcquire, Key: "job"},
		{Index: 3, Time: 12, Process: 1, Type: history.Info, F: history.Renew, Key: "job"},
		{Index: 4, Time: 15, Process: 1, Type: history.OK, F: history.Acquire, Key: "job", Token: 7},
		{Index: 5, Time: 16, Process: 2, Type: history.Fail, F: history.TryAcquire, Key: "job"},
		{Index: 6, Time: 20, Process: 1, Type: history.Invoke, F: history.Release, Key: "job"},
		{Index: 7, Time: 21, Process: 1, Type: history.Info, F: history.Release, Key: "job", Error: "=a,\"b\"\nc"},
		{Index: 8, Time: 30, Process: 2, Type: history.Invoke, F: history.Acquire, Key: "job"},
		{Index: 9, Time: 31, Process: history.ProcessServer, Type: history.Info, F: history.RecordGone, Key: "job"},
	}}
	_, rows := readBack(t, datasets[1], h)
	column := func(name string) int { return slices.Index(rows[0], name) }
	for i, want := range []struct{ back, took, outcome, failure, token string }{
		{"4", "5", "ok", "", "7"},
		{"5", "5", "fail", "", ""},
		{"7", "1", "info", `'=a,"b"\nc`, ""},
		{"", "", "open", "", ""},
	} {
		row := rows[i+1]
		got := struct{ back, took, outcome, failure, token string }{
			row[column("return")], row[column("took_ns")], row[column("outcome")], row[column("error")], row[column("token")],
		}
		if got != want {
			t.Errorf("call %s: %+v, want %+v", strconv.Quote(row[column("call")]), got, want)
		}
	}
}

// TestCells checks that no spreadsheet takes a name for a formula, and that what there is not is empty.
func TestCells(t *testing.T) {
	h := &history.History{Events: []history.Event{{
		Index: 1, Process: history.ProcessServer, Type: history.Info, F: history.RecordSet, Key: "=job",
		Record: &history.Record{Owner: "-me", Count: 2, Expires: 70, Now: 60},
	}}}
	_, rows := readBack(t, datasets[0], h)
	for column, want := range map[string]string{
		"key": "'=job", "record_owner": "'-me", "record_count": "2", "record_expires_ms": "70", "record_now_ms": "60",
		"previous_owner": "", "previous_count": "",
	} {
		if got := rows[1][slices.Index(rows[0], column)]; got != want {
			t.Errorf("%s is %q, want %q", column, got, want)
		}
	}
}
