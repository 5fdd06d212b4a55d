package history

import (
	"bufio"
	"bytes"
	v1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
)

// schemaName is how the version of the format stands in a file.
const schemaName = "picklock-history/"

// maxLine bounds one line of a file, so that a file that is no history does not fill the memory.
const maxLine = 16 << 20

// writing and reading say how values stand in a file: times in nanoseconds, bytes that are not UTF-8 as U+FFFD.
var (
	writing = json.JoinOptions(v1.FormatDurationAsNano(true), jsontext.AllowInvalidUTF8(true))
	reading = json.JoinOptions(v1.FormatDurationAsNano(true), json.RejectUnknownMembers(true))
)

// schema is the version of the format as it stands in a file.
type schema int

// MarshalText writes the name of the format with the version.
func (s schema) MarshalText() ([]byte, error) {
	if s != 0 && s != Schema {
		return nil, fmt.Errorf("cannot write schema %d: this program writes %d", int(s), Schema)
	}
	return []byte(schemaName + strconv.Itoa(Schema)), nil
}

// UnmarshalText takes the version that this program writes.
func (s *schema) UnmarshalText(text []byte) error {
	if upgrade.Format(string(text)) != schemaName+strconv.Itoa(Schema) {
		return fmt.Errorf("%q: this program reads \"%s%d\"", text, schemaName, Schema)
	}
	*s = Schema
	return nil
}

// fileHeader is the first line. What it has itself goes before what the header has.
type fileHeader struct {
	Schema schema `json:"schema"`
	*Header
}

// MarshalJSONTo writes a list of the name and the value.
func (p Parameter) MarshalJSONTo(to *jsontext.Encoder) error {
	return json.MarshalEncode(to, [2]string{p.Name, p.Value})
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (p *Parameter) UnmarshalJSONFrom(from *jsontext.Decoder) error {
	var pair [2]string
	err := json.UnmarshalDecode(from, &pair)
	p.Name, p.Value = pair[0], pair[1]
	return err
}

// fileEvent is any other line. What every event has stands here, so that it is written even where it is 0.
type fileEvent struct {
	Index   int64         `json:"index"`
	Time    time.Duration `json:"time"`
	Process process       `json:"process"`
	*Event
}

// process is Event.Process as it stands in a file.
type process int

// noProcess, and the least numbers, stand for what a line lacks.
const noProcess = ProcessFault - 1

var processNames = map[process]string{ProcessServer: "server", ProcessFault: "nemesis"}

// MarshalJSONTo writes the number of a client, and the names of others.
func (p process) MarshalJSONTo(to *jsontext.Encoder) error {
	if name, other := processNames[p]; other {
		return to.WriteToken(jsontext.String(name))
	}
	if p < 0 {
		return fmt.Errorf("%d: want 0 or more for a client", int(p))
	}
	return to.WriteToken(jsontext.Int(int64(p)))
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (p *process) UnmarshalJSONFrom(from *jsontext.Decoder) error {
	value, err := from.ReadValue()
	if err != nil {
		return err
	}
	if n, err := strconv.Atoi(string(value)); err == nil && n >= 0 {
		*p = process(n)
		return nil
	}
	for number, name := range processNames { // order-free: each name is there once
		if string(value) == `"`+name+`"` {
			*p = number
			return nil
		}
	}
	return fmt.Errorf(`%s: want 0 or more for a client, "server" or "nemesis"`, value)
}

// Encode writes a whole history as JSONL: the header, then one line for each event. Equal histories give equal bytes.
func Encode(w io.Writer, h *History) error {
	buffered := bufio.NewWriterSize(w, 1<<16)
	to := jsontext.NewEncoder(buffered, writing)
	if err := json.MarshalEncode(to, fileHeader{schema(h.Header.Schema), &h.Header}); err != nil {
		return fmt.Errorf("history: %w", plain(err))
	}
	var line fileEvent
	for i := range h.Events {
		e := &h.Events[i]
		line = fileEvent{e.Index, e.Time, process(e.Process), e}
		if !e.Clock.IsZero() && e.Clock.Location() != time.UTC {
			same := *e
			same.Clock = e.Clock.UTC()
			line.Event = &same
		}
		if err := json.MarshalEncode(to, &line); err != nil {
			return fmt.Errorf("history: event %d: %w", e.Index, plain(err))
		}
	}
	return buffered.Flush()
}

// Decode reads a whole history and checks that it is well-formed. Calls without return stay open.
func Decode(r io.Reader) (History, error) {
	h, lines, err := decode(r)
	if err != nil {
		return History{}, err
	}
	if at, err := h.firstFault(); err != nil {
		return History{}, fmt.Errorf("history: line %d: %w", lines[at], err)
	}
	h.typeFailovers()
	return *h.WithCallIDs(), nil
}

// decode reads a history without validating it, and returns the line number of each event.
func decode(r io.Reader) (h History, numbers []int, err error) {
	const piece = 4096 // events are collected in pieces and copied once, which is cheaper than growing one slice
	var full [][]Event
	events := make([]Event, 0, 64)
	lines := bufio.NewScanner(textfile.NewReader(r))
	lines.Buffer(make([]byte, 0, 1<<16), maxLine)
	number, limit := 1, textfile.MaxEvents()
	for ; lines.Scan() && lines.Err() == nil; number++ {
		switch line := bytes.TrimSpace(lines.Bytes()); {
		case len(line) == 0:
		case h.Header.Schema == 0:
			err = h.leniently(number, line, headerKeys, func(text []byte) error { return readHeader(text, &h.Header) })
		case len(numbers) == limit:
			err = textfile.TooManyEvents()
		default:
			if len(events) == cap(events) {
				full, events = append(full, events), make([]Event, 0, piece)
			}
			events, numbers = append(events, Event{}), append(numbers, number)
			e, known := &events[len(events)-1], false
			err = h.leniently(number, line, eventKeys, func(text []byte) error { return readEvent(text, e) })
			if e.F, known = Operation(e.F); !known && !e.ofHarness() && !h.Header.ofFunction(e) {
				h.ignore(Ignored{Line: number, Operation: e.F})
			}
		}
		if err != nil {
			return History{}, nil, fmt.Errorf("history: line %d: %w", number, plain(err))
		}
	}
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return History{}, nil, fmt.Errorf("history: line %d: longer than %d bytes", number, maxLine)
	case err != nil:
		return History{}, nil, fmt.Errorf("history: line %d: %w", number, err)
	case h.Header.Schema == 0:
		return History{}, nil, errors.New("history: line 1: there is no header: the file is empty")
	}
	h.Events = slices.Concat(append(full, events)...)
	return h, numbers, nil
}

func readHeader(text []byte, h *Header) error {
	line := fileHeader{Header: h}
	if err := json.Unmarshal(text, &line, reading); err != nil {
		return err
	}
	if h.Schema = int(line.Schema); h.Schema == 0 {
		return fmt.Errorf("the header has no schema: want \"schema\":\"%s%d\" in the first line", schemaName, Schema)
	}
	return nil
}

func readEvent(text []byte, e *Event) error {
	line := fileEvent{Index: math.MinInt64, Time: math.MinInt64, Process: noProcess, Event: e}
	if err := json.Unmarshal(text, &line, reading); err != nil {
		return err
	}
	if line.Index == math.MinInt64 || line.Time == math.MinInt64 || line.Process == noProcess {
		return errors.New("every event needs index, time and process")
	}
	e.Index, e.Time, e.Process, e.Clock = line.Index, line.Time, int(line.Process), e.Clock.UTC()
	return nil
}

// plain says what is wrong with a value and where it stands, without the Go types that it was for.
func plain(err error) error {
	var wrong *json.SemanticError
	if !errors.As(err, &wrong) {
		return err
	}
	what := wrong.Err
	if what == nil {
		what = fmt.Errorf("a %s does not belong here", wrong.JSONKind)
	}
	if value := bytes.TrimSpace(wrong.JSONValue); len(value) > 0 {
		what = fmt.Errorf("%.40s: %w", value, what)
	}
	return fmt.Errorf("%s: %w", strings.TrimPrefix(string(wrong.JSONPointer), "/"), what)
}
