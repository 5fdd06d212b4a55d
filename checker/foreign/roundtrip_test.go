package foreign_test

import (
	"bytes"
	"encoding/csv"
	"io"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/history"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

var writers = map[string]func(io.Writer, *history.History) error{
	"edn": foreign.WriteEDN, "json": foreign.WriteJSON,
}

func drawHistory(t *rapid.T) *history.History {
	text := rapid.OneOf(rapid.Just(""), rapid.StringN(0, 6, -1))
	h := &history.History{Header: history.Header{Schema: history.Schema}}
	open := map[int]history.Event{}
	now, index := time.Duration(0), int64(rapid.IntRange(0, 3).Draw(t, "first"))
	for range rapid.IntRange(1, 12).Draw(t, "events") {
		now += time.Duration(rapid.IntRange(0, 3).Draw(t, "wait"))
		index += int64(rapid.IntRange(1, 3).Draw(t, "step"))
		e := history.Event{
			Index: index, Time: now, Process: rapid.SampledFrom([]int{0, 1, 2, history.ProcessServer, history.ProcessFault}).
				Draw(t, "process"),
			Value: text.Draw(t, "value"), Node: text.Draw(t, "node"), Error: text.Draw(t, "error"), Type: history.Info,
			Token: int64(rapid.IntRange(-1, 2).Draw(t, "token")), Command: text.Draw(t, "command"),
		}
		call, called := open[e.Process]
		switch {
		case e.Process == history.ProcessServer:
			e.F, e.Key = rapid.SampledFrom([]string{history.RecordSet, history.RecordGone}).Draw(t, "f"), "job"
			e.Record = &history.Record{Owner: text.Draw(t, "owner"), Expires: rapid.Int64().Draw(t, "expires")}
		case e.Process == history.ProcessFault:
			e.F = rapid.SampledFrom([]string{history.FaultApplied, history.Healed, history.WorkloadEnd}).Draw(t, "f")
		case called:
			e.F, e.Key = call.F, call.Key
			e.Type = rapid.SampledFrom([]history.Type{history.OK, history.Fail, history.Info}).Draw(t, "type")
			delete(open, e.Process)
		default:
			e.F = rapid.SampledFrom([]string{history.Acquire, history.TryAcquire, history.Release, "renew it"}).Draw(t, "f")
			e.Type, e.Key = history.Invoke, rapid.StringN(1, 4, -1).Draw(t, "key")
			open[e.Process] = e
		}
		h.Events = append(h.Events, e)
	}
	return h
}

func TestRoundTrip(t *testing.T) {
	for name, write := range writers {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				h := drawHistory(t)
				var b bytes.Buffer
				if err := write(&b, h); err != nil {
					t.Fatal(err)
				}
				text := b.String()
				for _, format := range []foreign.Format{foreign.Auto, foreign.Format(name)} {
					got, err := foreign.Read(strings.NewReader(text), format)
					if err != nil {
						t.Fatalf("%v\n%s", err, text)
					}
					if diff := cmp.Diff(h.Events, got.Events); diff != "" {
						t.Fatalf("%s\n%s", diff, text)
					}
				}
			})
		})
	}
}

// fullEvent sets every field, including those added later.
func fullEvent(t *testing.T) history.Event {
	t.Helper()
	e := history.Event{Type: history.Info, F: history.RecordSet, Clock: time.Unix(1700000000, 5).UTC()}
	fill(t, reflect.ValueOf(&e).Elem())
	return e
}

func fill(t *testing.T, v reflect.Value) {
	t.Helper()
	for i := range v.NumField() {
		field, name := v.Field(i), v.Type().Field(i).Name
		switch {
		case name == "Process":
			field.SetInt(history.ProcessServer)
		case !field.IsZero():
		case field.Kind() == reflect.String:
			field.SetString("some " + name)
		case field.CanInt():
			field.SetInt(int64(100 + i))
		case field.Kind() == reflect.Bool:
			field.SetBool(true)
		case field.Type() == reflect.TypeFor[*bool]():
			field.Set(reflect.ValueOf(new(true)))
		case field.Kind() == reflect.Pointer:
			field.Set(reflect.New(field.Type().Elem()))
			fill(t, field.Elem())
		case field.Kind() == reflect.Slice:
			field.Set(reflect.MakeSlice(field.Type(), 2, 2))
			fill(t, field.Index(1))
		default:
			t.Fatalf("there is no test value for the field %s", name)
		}
	}
}

func TestEveryField(t *testing.T) {
	e := fullEvent(t)
	e.Call = e.Index
	h := &history.History{Header: history.Header{Schema: history.Schema}, Events: []history.Event{e}}
	all := map[string]func(io.Writer, *history.History) error{"picklock": history.Encode}
	for name, write := range writers {
		all[name] = write
	}
	for name, write := range all {
		var b bytes.Buffer
		if err := write(&b, h); err != nil {
			t.Fatal(err)
		}
		got, err := foreign.Read(&b, foreign.Format(name))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(h.Events, got.Events); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestCSV(t *testing.T) {
	full := fullEvent(t)
	full.Value = "with \"quotes\",\nand lines\x1b[31m\tand tabs"
	h := &history.History{Events: []history.Event{
		full,
		{Index: 200, Time: full.Time, Process: 3, Type: history.Invoke, F: history.Acquire, Key: "job"},
	}}
	var b bytes.Buffer
	if err := foreign.WriteCSV(&b, h); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&b).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if len(rows) != 3 || len(rows[0]) != reflect.TypeFor[history.Event]().NumField() {
		t.Fatalf("%d rows with %d columns, want 3 and one for each field", len(rows), len(rows[0]))
	}
	for column, name := range rows[0] {
		if rows[1][column] == "" {
			t.Errorf("the column %s is empty", name)
		}
	}
	want := map[string]string{
		"index": strconv.FormatInt(full.Index, 10), "process": "server", "accepted": "true",
		"value":  `with "quotes",\nand lines\x1b[31m` + "\tand tabs",
		"clock":  "2023-11-14T22:13:20.000000005Z",
		"record": `{:owner "some Owner" :count 101 :expires 102 :now 103 :judge "some Judge"}`,
	}
	for column, name := range rows[0] {
		if text, known := want[name]; known && rows[1][column] != text {
			t.Errorf("%s is %q, want %q", name, rows[1][column], text)
		}
	}
	second := strings.TrimRight(strings.Join(rows[2], "|"), "|")
	if want := "200|" + rows[1][1] + "|3||invoke|acquire|job"; second != want {
		t.Errorf("the second event is %s, want %s", second, want)
	}
}
