package foreign

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/table"
)

// WriteEDN writes the events as Jepsen operations, one map per line. Read returns the same events.
func WriteEDN(w io.Writer, h *history.History) error {
	return write(w, h, "", "\n", "\n", (*value).edn)
}

// WriteJSON writes the events as an array of Jepsen operations. Read returns the same events.
func WriteJSON(w io.Writer, h *history.History) error {
	return write(w, h, "[\n", ",\n", "\n]\n", (*value).json)
}

func write(w io.Writer, h *history.History, before, between, after string, form func(*value, []byte) []byte) error {
	b := bufio.NewWriter(w) // it keeps the first error until Flush
	line := []byte(before)
	for i := range h.Events {
		v, err := operation(&h.Events[i])
		if err != nil {
			return err
		}
		if i > 0 {
			line = append(line, between...)
		}
		_, _ = b.Write(form(&v, line))
		line = line[:0]
	}
	_, _ = b.Write(append(line, after...))
	return b.Flush()
}

// WriteCSV writes one row per event, with times in nanoseconds. Newer fields get a column only if they are used.
func WriteCSV(w io.Writer, h *history.History) error {
	columns := slices.DeleteFunc(slices.Clone(allColumns), func(name string) bool {
		for i := range h.Events {
			if !eventField(&h.Events[i], name).IsZero() {
				return false
			}
		}
		return !slices.Contains(baseColumns, name)
	})
	rows := [][]string{columns}
	for i := range h.Events {
		v, err := operation(&h.Events[i])
		if err != nil {
			return err
		}
		row := make([]string, len(columns))
		for k, name := range columns {
			if cell := v.member(name); cell != nil {
				row[k] = cell.name()
			}
		}
		const batch = 1000
		if rows = append(rows, row); len(rows) == batch {
			if err := table.Write(w, rows); err != nil {
				return err
			}
			rows = rows[:0]
		}
	}
	return table.Write(w, rows)
}

// plainKeyword matches the keywords that every EDN reader accepts.
var plainKeyword = regexp.MustCompile("^[a-zA-Z][a-zA-Z0-9_-]*$")

func keywordOf(name string) value {
	if plainKeyword.MatchString(name) {
		return value{kind: keyword, text: name}
	}
	return value{kind: text, text: name}
}

// operation converts an event. Empty fields are omitted, except for those that Jepsen requires.
func operation(e *history.Event) (value, error) {
	process := value{kind: number, text: strconv.Itoa(e.Process)}
	switch {
	case e.Process == history.ProcessFault:
		process = keywordOf(nemesisName)
	case e.Process == history.ProcessServer:
		process = keywordOf(serverName)
	case e.Process < 0:
		return value{}, fmt.Errorf("event %d has process %d: want 0 or more for a client", e.Index, e.Process)
	}
	v := value{kind: object}
	v.add("index", integer(e.Index))
	v.add("time", integer(int64(e.Time)))
	v.add("process", process)
	v.add("type", keywordOf(string(e.Type)))
	v.add("f", keywordOf(e.F))
	v.add("value", fieldValue(eventField(e, "value")))
	for _, name := range allColumns {
		if field := eventField(e, name); !field.IsZero() && v.member(name) == nil {
			v.add(name, fieldValue(field))
		}
	}
	if failedWithError(e) && !e.Inconclusive {
		v.add(inconclusiveKey, fieldValue(eventField(e, inconclusiveKey))) // or else Read would assume that it is
	}
	return v, nil
}
