package reports

import (
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/table"
)

// dataset is a table of a run, for programs that read tables. Its first columns name the run, so that the tables of
// many runs can be put one below the other.
type dataset struct {
	name    string
	columns []string
	rows    func(*timeline.Timeline) [][]string
}

// datasets lists the tables of a run; docs/reference/output.md explains their columns.
var datasets = []dataset{
	{"events", []string{
		"index", "time_ns", "process", "node", "type", "f", "key", "value", "error", "clock", "token", "deadline_ns",
		"wait_ns", "owner", "count", "command", "accepted", "previous_owner", "previous_count", "previous_expires_ms",
		"previous_now_ms", "record_owner", "record_count", "record_expires_ms", "record_now_ms", "call",
	}, eventRows},
	{"calls", []string{
		"process", "node", "owner", "f", "key", "value", "call", "return", "called_ns", "returned_ns", "took_ns", "outcome",
		"error", "token",
	}, callRows},
	{"holds", []string{
		"lock", "process", "node", "start_ns", "end_ns", "ending", "token", "acquire", "end",
	}, holdRows},
}

// write writes the table as CSV.
func (d dataset) write(w io.Writer, tl *timeline.Timeline) error {
	rows := [][]string{append([]string{"scenario", "implementation", "seed"}, d.columns...)}
	run := []string{tl.Header.Scenario, tl.Header.Implementation, strconv.FormatUint(tl.Header.Seed, 10)}
	for _, row := range d.rows(tl) {
		rows = append(rows, slices.Concat(run, row))
	}
	return table.Write(w, rows)
}

func eventRows(tl *timeline.Timeline) [][]string {
	var rows [][]string
	for i := range tl.Events {
		e := &tl.Events[i]
		clock := ""
		if !e.Clock.IsZero() {
			clock = e.Clock.UTC().Format(time.RFC3339Nano)
		}
		row := []string{
			digits(e.Index), nanoseconds(e.Time), processName(e.Process), e.Node, string(e.Type), e.F, e.Key, e.Value, e.Error,
			clock, orNone(e.Token), orNone(int64(e.Deadline)), orNone(int64(e.Wait)), e.Owner, digits(e.Count), e.Command,
			strconv.FormatBool(e.Accepted),
		}
		row = slices.Concat(row, recordCells(e.Previous), recordCells(e.Record))
		rows = append(rows, append(row, orNone(e.Call)))
	}
	return rows
}

// recordCells is what a lock's record said, nothing where there was none.
func recordCells(r *history.Record) []string {
	if r == nil {
		return make([]string, 4)
	}
	return []string{r.Owner, digits(r.Count), orNone(r.Expires), orNone(r.Now)}
}

// callRows has one row for each call of a client, in the order of calls. A call that never returned is open.
func callRows(tl *timeline.Timeline) [][]string {
	var rows [][]string
	for _, c := range tl.Calls() {
		call, back := &tl.Events[c.Begin], &history.Event{Type: "open"}
		index, returned, took := "", "", ""
		if c.End != timeline.None {
			back = &tl.Events[c.End]
			index, returned, took = digits(back.Index), nanoseconds(back.Time), nanoseconds(back.Time-call.Time)
		}
		rows = append(rows, []string{
			digits(int64(call.Process)), call.Node, call.Owner, call.F, call.Key, call.Value, digits(call.Index), index,
			nanoseconds(call.Time), returned, took, string(back.Type), back.Error, orNone(back.Token),
		})
	}
	return rows
}

func holdRows(tl *timeline.Timeline) [][]string {
	var rows [][]string
	for _, c := range checker.Claims(tl.Unexcused()) {
		rows = append(rows, []string{
			c.Lock, digits(int64(c.Process)), c.Node, nanoseconds(c.Start), nanoseconds(c.End), string(c.Ending),
			orNone(c.Token), digits(c.Acquire), orNone(c.EndEvent),
		})
	}
	return rows
}

func digits(n int64) string              { return strconv.FormatInt(n, 10) }
func nanoseconds(d time.Duration) string { return digits(int64(d)) }

// orNone renders a number of which 0 says that there is none.
func orNone(n int64) string {
	if n == 0 {
		return ""
	}
	return digits(n)
}

// processName names a process as the history's file does.
func processName(process int) string {
	switch process {
	case history.ProcessServer:
		return "server"
	case history.ProcessFault:
		return "nemesis"
	}
	return digits(int64(process))
}
