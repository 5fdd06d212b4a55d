package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// drawText draws text as it may come from anywhere: quotes, control characters, all of Unicode.
func drawText() *rapid.Generator[string] { return rapid.OneOf(rapid.Just(""), rapid.StringN(0, 8, -1)) }

func drawRecord(t *rapid.T, label string) *Record {
	if !rapid.Bool().Draw(t, label) {
		return nil
	}
	return &Record{
		Owner: drawText().Draw(t, "owner"), Count: rapid.Int64().Draw(t, "count"),
		Expires: rapid.Int64().Draw(t, "expires"), Now: rapid.Int64().Draw(t, "now"),
	}
}

// drawHistory draws a history that is well-formed line by line, not as a whole.
func drawHistory(t *rapid.T) *History {
	h := &History{Header: Header{
		Schema: Schema, Scenario: drawText().Draw(t, "scenario"), Implementation: drawText().Draw(t, "implementation"),
		Seed: rapid.Uint64().Draw(t, "seed"), Transport: drawText().Draw(t, "transport"), Lock: drawText().Draw(t, "lock"),
		Resource: drawText().Draw(t, "resource"), Lease: time.Duration(rapid.Int64().Draw(t, "lease")),
		Plan: rapid.SliceOfN(drawText(), 0, 3).Draw(t, "plan"),
	}}
	for range rapid.IntRange(0, 3).Draw(t, "parameters") {
		h.Header.Parameters = append(h.Header.Parameters, Parameter{drawText().Draw(t, "name"), drawText().Draw(t, "value")})
	}
	if len(h.Header.Plan) == 0 {
		h.Header.Plan = nil
	}
	index, now := int64(-1), time.Duration(0)
	for range rapid.IntRange(0, 6).Draw(t, "events") {
		index += rapid.Int64Range(1, 1<<40).Draw(t, "step")
		now += time.Duration(rapid.Int64Range(0, 1<<40).Draw(t, "wait"))
		e := Event{
			Index: index, Time: now, Process: rapid.IntRange(ProcessFault, 1<<40).Draw(t, "process"),
			Node: drawText().Draw(t, "node"), Type: rapid.SampledFrom([]Type{Invoke, OK, Fail, Info}).Draw(t, "type"),
			F: rapid.StringN(1, 8, -1).Draw(t, "f"), Key: drawText().Draw(t, "key"), Value: drawText().Draw(t, "value"),
			Error: drawText().Draw(t, "error"), Token: rapid.Int64().Draw(t, "token"),
			Deadline: time.Duration(rapid.Int64Min(0).Draw(t, "deadline")),
			Wait:     time.Duration(rapid.Int64Min(0).Draw(t, "wait")),
			Owner:    drawText().Draw(t, "owner"), Count: rapid.Int64().Draw(t, "count"),
			Call: rapid.Int64().Draw(t, "call"), Command: drawText().Draw(t, "command"),
			Accepted: rapid.Bool().Draw(t, "accepted"), Previous: drawRecord(t, "previous"), Record: drawRecord(t, "record"),
		}
		if rapid.Bool().Draw(t, "clock") {
			e.Clock = time.Unix(rapid.Int64Range(0, 1<<36).Draw(t, "s"), rapid.Int64Range(0, 999_999_999).Draw(t, "ns")).UTC()
		}
		h.Events = append(h.Events, e)
	}
	return h
}

func TestRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		var first, second bytes.Buffer
		if err := Encode(&first, h); err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(first.Bytes()) {
			if !json.Valid(line) {
				t.Fatalf("not JSON: %s", line)
			}
		}
		got, _, err := decode(bytes.NewReader(first.Bytes()))
		if err != nil {
			t.Fatalf("%v\n%s", err, first.Bytes())
		}
		got.Ignored = nil
		if diff := cmp.Diff(h, &got); diff != "" {
			t.Fatal(diff)
		}
		if err := Encode(&second, &got); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(first.Bytes(), second.Bytes()) {
			t.Fatal("the same history gave other bytes")
		}
	})
}

const (
	headerLine = `{"schema":"picklock-history/1","seed":1}` + "\n"
	eventLine  = `{"index":0,"time":5,"process":1,"type":"invoke","f":"acquire"}` + "\n"
)

// servedLine is the line of a fact by which the request of a call was served.
func servedLine(index, call int) string {
	return fmt.Sprintf(`{"index":%d,"time":5,"process":"server","type":"ok","f":"served","call":%d}`+"\n", index, call)
}

func TestReadErrors(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"empty", "", "line 1: there is no header"},
		{"no JSON", "hello", `line 1: jsontext: invalid character 'h'`},
		{"no schema", "{}", `line 1: the header has no schema: want "schema":"picklock-history/1"`},
		{"other schema", `{"schema":"picklock-history/2"}`, `line 1: schema: "picklock-history/2": this program reads`},
		{"key in capitals", headerLine + `{"Index":0}`, "Index: unknown"},
		{"key twice", headerLine + `{"index":0,"index":1}`, `line 2: jsontext: duplicate object member name "index"`},
		{
			"no index",
			headerLine + `{"time":5,"process":1,"type":"ok","f":"acquire"}`,
			"line 2: every event needs index, time and process",
		},
		{
			"no process",
			headerLine + `{"index":0,"time":5,"type":"ok","f":"acquire"}`,
			"every event needs index, time and process",
		},
		{"fraction", headerLine + `{"index":1.5}`, "line 2: index: 1.5: invalid syntax"},
		{"leading zero", headerLine + `{"index":007}`, "line 2: jsontext: invalid character '0'"},
		{"too big", headerLine + `{"index":9223372036854775808}`, "index: 9223372036854775808: value out of range"},
		{"negative seed", `{"schema":"picklock-history/1","seed":-1}`, "seed: -1: invalid syntax"},
		{"process", headerLine + `{"index":0,"time":5,"process":"client"}`, `process: "client": want 0 or more`},
		{"process below", headerLine + `{"index":0,"time":5,"process":-1}`, "process: -1: want 0 or more"},
		{"type", headerLine + strings.Replace(eventLine, "invoke", "call", 1), `event 0 has type "call": want invoke, ok`},
		{"clock", headerLine + `{"clock":"noon"}`, `clock: parsing time "noon"`},
		{"accepted", headerLine + `{"accepted":1}`, "accepted: a number does not belong here"},
		{"string", headerLine + `{"f":acquire}`, `invalid character 'a' at start of value within "/f"`},
		{"open string", headerLine + `{"f":"acq`, `line 2: jsontext: unexpected EOF within "/f"`},
		{"escape", headerLine + `{"f":"\x"}`, "invalid"},
		{"lone surrogate", headerLine + `{"f":"\ud800"}`, "invalid"},
		{"control character", headerLine + "{\"f\":\"a\tb\"}", "expecting non-control character"},
		{"bad UTF-8", headerLine + "{\"f\":\"\xff\"}", "invalid UTF-8"},
		{"more on the line", headerLine + strings.TrimSpace(eventLine) + "x", "invalid character 'x' after top-level value"},
		{"after blank lines", headerLine + "\n" + eventLine + "\n" + eventLine, "line 5: event 0 comes after"},
		{"index repeats", headerLine + eventLine + eventLine, "line 3: event 0 comes after event 0: indices must rise"},
		{
			"time falls", headerLine + eventLine + `{"index":1,"time":4,"process":2,"type":"invoke","f":"acquire"}`,
			"line 3: event 1 at 4 ns is earlier than event 0 at 5 ns",
		},
		{"cut off", headerLine + eventLine[:len(eventLine)-5], `line 2: jsontext: unexpected EOF within "/f"`},
		{"cut off in the header", headerLine[:20], `line 1: jsontext: unexpected EOF within "/schema"`},
		{
			"index falls", headerLine + strings.Replace(eventLine, `"index":0`, `"index":7`, 1) + eventLine,
			"line 3: event 0 comes after event 7: indices must rise",
		},
		{"header twice", headerLine + headerLine + eventLine, "line 2: schema: unknown"},
		{"list", `{"schema":"picklock-history/1","plan":"crash"}`, "plan: a string does not belong here"},
		{"parameter", `{"schema":"picklock-history/1","parameters":[["lease"]]}`, "parameters/0: too few array elements"},
		{"record", headerLine + `{"record":{"ttl":1}}`, "record/ttl: unknown"},
		{
			"negative wait", headerLine + strings.Replace(eventLine, "}", `,"wait":-7}`, 1),
			"line 2: event 0 has a wait of -7 ns: want 0 for one attempt, or more",
		},
		{
			"negative deadline", headerLine + strings.Replace(eventLine, "}", `,"deadline":-7}`, 1),
			"line 2: event 0 has a deadline of -7 ns: want a time since the start, or 0 for none",
		},
		{
			"serves nothing", headerLine + eventLine + servedLine(1, 3),
			"line 3: event 1 says that call 3 was served: want the index of a call before it",
		},
		{
			"serves a fact", headerLine + eventLine + servedLine(1, 0) + servedLine(2, 1),
			"line 4: event 2 says that call 1 was served: want the index of a call before it",
		},
		{
			"return without call", headerLine + strings.Replace(eventLine, "invoke", "ok", 1),
			"line 2: event 0 returns acquire for process 1, which called nothing",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			_, err := Decode(strings.NewReader(test.text))
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Fatalf("got %v, want %q", err, test.want)
			}
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("more than one line: %q", err)
			}
		})
	}
}

// TestReadTolerance checks what may differ from the bytes that this package writes.
func TestReadTolerance(t *testing.T) {
	text := "{ \"seed\" : 1 , \"schema\":\"picklock-history/1\" }\r\n" +
		`{"f":"acqu\u0069re","key":"\ud83d\ude00\/","type":"invoke","process":0,"time":0,"index":0}`
	h, err := Decode(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if e := h.Events[0]; e.F != Acquire || e.Key != "😀/" {
		t.Errorf("got %q and %q", e.F, e.Key)
	}
}

func TestOtherRecorders(t *testing.T) {
	h, err := Decode(strings.NewReader(`{"schema":"lockstep-history/1","tool":"x"}
{"index":1.0,"time":9.007199254740993e15,"process":1,"type":"invoke","f":"Try_Acquire","host":[1],"pid":7}

{"index":2,"time":1e16,"process":2,"type":"invoke","f":"grab","pid":8,` +
		`"clock":"1970-01-01 01:00:00.5+0100","record":{"now":2.0}}`))
	want := History{
		Header: Header{Schema: 1},
		Events: []Event{
			{Index: 1, Time: 9007199254740993, Process: 1, Type: Invoke, F: TryAcquire},
			{Index: 2, Time: 1e16, Process: 2, Type: Invoke, F: "grab", Clock: time.Unix(0, 5e8), Record: &Record{Now: 2}},
		},
		Ignored: []Ignored{{1, "tool", ""}, {2, "host", ""}, {2, "pid", ""}, {4, "", "grab"}},
	}
	if diff := cmp.Diff(want, h); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestWriteErrors(t *testing.T) {
	tests := []struct {
		name string
		h    History
		want string
	}{
		{"schema", History{Header: Header{Schema: 9}}, "cannot write schema 9: this program writes 1"},
		{"process", History{Events: []Event{{Process: -3}}}, "event 0: process: -3: want 0 or more"},
		{
			"clock",
			History{Events: []Event{{Clock: time.Date(12000, 1, 1, 0, 0, 0, 0, time.UTC)}}},
			"event 0: clock: year outside of range",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if err := Encode(io.Discard, &test.h); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}

func TestLongLine(t *testing.T) {
	h := History{Events: []Event{{Type: Invoke, F: Acquire, Value: strings.Repeat("x", 1<<20)}}}
	var b bytes.Buffer
	if err := Encode(&b, &h); err != nil {
		t.Fatal(err)
	}
	got, err := Decode(&b)
	if err != nil || got.Events[0].Value != h.Events[0].Value {
		t.Errorf("a long line does not come back: %v", err)
	}
	_, err = Decode(io.LimitReader(endless{}, 1<<30))
	if err == nil || !strings.Contains(err.Error(), "line 1: longer than") {
		t.Errorf("got %v for a line without end", err)
	}
}

// endless is a file that is one long line.
type endless struct{}

func (endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

// FuzzDecode checks that no input makes the reader fail otherwise than by an error of one line, and
// that what is read is written and read again as the same.
func FuzzDecode(f *testing.F) {
	f.Add(headerLine + eventLine)
	f.Add(headerLine + eventLine +
		`{"index":1,"time":6,"process":1,"type":"ok","f":"acquire","token":3,"deadline":9}` + "\n")
	f.Add(headerLine + `{"index":0,"time":5,"process":1,"type":"info","f":"lost","clock":"2024-01-31T10:00:00.5+01:00"}`)
	f.Add(headerLine + `{"index":0,"time":0,"process":"server","type":"info","f":"record-set","key":"job",` +
		`"previous":{"owner":"a","count":1,"expires":5,"now":9},"record":{"owner":"b"}}` + "\n")
	f.Add(`{"schema":"picklock-history/1","parameters":[["a","b"]],"plan":["x"],"lease":5}` + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		h, err := Decode(strings.NewReader(text))
		if err != nil {
			if strings.Contains(err.Error(), "\n") {
				t.Fatalf("more than one line: %q", err)
			}
			return
		}
		var b bytes.Buffer
		if err := Encode(&b, &h); err != nil {
			t.Fatal(err)
		}
		again, err := Decode(bytes.NewReader(b.Bytes()))
		if err != nil {
			t.Fatal(err)
		}
		h.Ignored, again.Ignored = nil, nil
		if diff := cmp.Diff(h, again); diff != "" {
			t.Fatal(diff)
		}
	})
}
