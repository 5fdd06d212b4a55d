package register_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/register"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// logs returns the directory of Porcupine's test histories.
func logs(t *testing.T) string {
	t.Helper()
	const module = "github.com/anishathalye/porcupine"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", module).Output()
	folder := filepath.Join(strings.TrimSpace(string(out)), "test_data")
	if err == nil {
		_, err = os.Stat(folder)
	}
	if err == nil {
		return folder
	}
	long.Missing(t, "the module cache has no histories of Porcupine: %v", err)
	return ""
}

func open(t *testing.T, path string, format foreign.Format) *foreign.Recording {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := foreign.Read(f, format)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return r
}

func TestPorcupineHistories(t *testing.T) {
	folder := logs(t)
	linearizable := []int{2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51, 53, 56, 67, 75, 76, 80, 87, 92, 98, 100, 101, 102}
	for n := range 103 {
		if n == 95 {
			continue // the cluster did not start: the file is empty
		}
		want := checker.Violated
		if slices.Contains(linearizable, n) {
			want = checker.Holds
		}
		r := open(t, filepath.Join(folder, "jepsen", fmt.Sprintf("etcd_%03d.log", n)), foreign.Auto)
		if r.Format != foreign.JepsenLog || r.Object != foreign.Register {
			t.Errorf("etcd_%03d is read as %s, %s", n, r.Format, r.Object)
		}
		if v := (register.Model{}).Linearizable(&r.History, r.Object, 0); v.Result != want {
			t.Errorf("etcd_%03d: got %s, want %s", n, v, want)
		}
	}
	for name, want := range map[string]checker.Result{
		"c01-ok": checker.Holds, "c10-ok": checker.Holds, "c50-ok": checker.Holds,
		"c01-bad": checker.Violated, "c10-bad": checker.Violated, "c50-bad": checker.Violated,
	} {
		if strings.HasPrefix(name, "c50") && !long.IsRelease() {
			continue
		}
		r := open(t, filepath.Join(folder, "kv", name+".txt"), foreign.Auto)
		if r.Format != foreign.EDN || r.Object != foreign.KeyValue {
			t.Errorf("%s is read as %s, %s", name, r.Format, r.Object)
		}
		if v := (register.Model{}).Linearizable(&r.History, r.Object, 0); v.Result != want {
			t.Errorf("%s: got %s, want %s", name, v, want)
		}
	}
}

func TestLinearizableAgainstPorcupine(t *testing.T) {
	legal, illegal := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		h := drawRegister(t)
		got := (register.Model{}).Linearizable(h, foreign.Register, 0).Result
		want := checker.Violated
		if porcupine.CheckEvents(registerModel, registerEvents(h)) {
			want = checker.Holds
			legal++
		} else {
			illegal++
		}
		if got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	})
	if legal == 0 || illegal == 0 {
		t.Errorf("%d histories were legal and %d illegal: both must come", legal, illegal)
	}
}

// drawRegister uses few values, so that many histories are legal.
func drawRegister(t *rapid.T) *history.History {
	h := &history.History{}
	open := make(map[int]history.Event)
	number := rapid.IntRange(1, 2)
	value := func() string { return fmt.Sprint(number.Draw(t, "value")) }
	add := func(e history.Event) {
		e.Index = int64(len(h.Events))
		h.Events = append(h.Events, e)
	}
	crashed := 0
	for range rapid.IntRange(2, 16).Draw(t, "events") {
		slot := rapid.IntRange(0, 2).Draw(t, "client")
		e, called := open[slot]
		if !called {
			e = history.Event{
				Process: slot + 3*crashed, Type: history.Invoke,
				F: rapid.SampledFrom([]string{"read", "write", "cas"}).Draw(t, "f"),
			}
			switch e.F {
			case "write":
				e.Value = value()
			case "cas":
				e.Value = "[" + value() + " " + value() + "]"
			}
			open[slot] = e
			add(e)
			continue
		}
		delete(open, slot)
		e.Type = rapid.SampledFrom([]history.Type{history.OK, history.OK, history.Info, history.Fail}).Draw(t, "type")
		switch {
		case e.Type == history.Info:
			crashed++
		case e.F != "cas":
			e.Type = history.OK
		}
		if e.F == "read" && e.Type == history.OK {
			e.Value = rapid.SampledFrom([]string{"", "1", "2"}).Draw(t, "read")
		}
		add(e)
	}
	// One return that is known, or there is nothing to judge.
	process := 1000
	add(history.Event{Process: process, Type: history.Invoke, F: "write", Value: "1"})
	add(history.Event{Process: process, Type: history.OK, F: "write", Value: "1"})
	return h
}

var registerModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		call, answer := input.(history.Event), output.(history.Event)
		known := answer.Type != history.Info
		switch call.F {
		case "read":
			return !known || answer.Value == state, state
		case "write":
			return true, call.Value
		}
		var from, to string
		if _, err := fmt.Sscanf(call.Value, "[%s %s", &from, &to); err != nil {
			return false, state
		}
		if from != state {
			return !known || answer.Type == history.Fail, state
		}
		return !known || answer.Type == history.OK, strings.TrimSuffix(to, "]")
	},
}

func registerEvents(h *history.History) []porcupine.Event {
	var events, late []porcupine.Event
	open := make(map[int]int)
	for i, e := range h.Events {
		if e.Type == history.Invoke {
			open[e.Process] = i
			events = append(events, porcupine.Event{ClientId: e.Process, Kind: porcupine.CallEvent, Value: e, Id: i})
			continue
		}
		returned := porcupine.Event{ClientId: e.Process, Kind: porcupine.ReturnEvent, Value: e, Id: open[e.Process]}
		delete(open, e.Process)
		if e.Type == history.Info {
			late = append(late, returned)
			continue
		}
		events = append(events, returned)
	}
	for process, i := range open {
		late = append(late, porcupine.Event{
			ClientId: process, Kind: porcupine.ReturnEvent, Value: history.Event{Type: history.Info}, Id: i,
		})
	}
	return append(events, late...)
}
