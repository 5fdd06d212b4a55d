package writes_test

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// revivalHistory has c2 write the token of c1 after its release, and get the lock only when that has expired.
func revivalHistory() *history.History {
	h := &history.History{Header: history.Header{
		Lock: "job", Lease: time.Second, Opaque: true, LockKeys: []string{"job"},
		Checks: &history.Checks{Effects: true},
	}}
	nodes := []string{"c1", "c2"}
	add := func(ms time.Duration, e history.Event) {
		e.Index, e.Time, e.Key = int64(len(h.Events)+1), ms*time.Millisecond, "job"
		h.Events = append(h.Events, e)
	}
	call := func(ms time.Duration, process int, f string, t history.Type) {
		add(ms, history.Event{Process: process, Node: nodes[process], F: f, Type: t})
	}
	write := func(ms time.Duration, process int, call int64, token string) {
		e := history.Event{Node: nodes[process], F: history.Request, Type: history.Info, Call: call}
		e.Process = history.ProcessServer
		k := history.KeyState{Key: "job", Created: true, Leased: true, Expires: (ms + 1000) * time.Millisecond}
		e.Command, e.Value = "SET", "job "+token
		if token == "" {
			k, e.Command = history.KeyState{Key: "job", Gone: true}, "DEL"
		}
		e.Effect = &history.Effect{Keys: []history.KeyState{k}}
		add(ms, e)
	}
	call(0, 0, history.Acquire, history.Invoke)
	write(1, 0, 1, "a")
	call(2, 0, history.Acquire, history.OK)
	call(10, 1, history.Acquire, history.Invoke)
	call(20, 0, history.Release, history.Invoke)
	write(21, 0, 5, "")
	call(22, 0, history.Release, history.OK)
	write(23, 1, 4, "a")
	write(1100, 1, 4, "b")
	call(1101, 1, history.Acquire, history.OK)
	return h
}

func TestRevivedKey(t *testing.T) {
	const revived, next = 7, 8 // positions of c2's writes
	for name, test := range map[string]struct {
		change func(events []history.Event)
		want   bool
	}{
		"a released token":  {func([]history.Event) {}, true},
		"the caller's own":  {func(e []history.Event) { e[revived].Value = "job c" }, false},
		"a constant value":  {func(e []history.Event) { e[next].Value = "job a" }, false},
		"a short TTL":       {func(e []history.Event) { e[revived].Effect.Keys[0].Expires = 400 * time.Millisecond }, false},
		"a key aside":       {func(e []history.Event) { e[revived].Aside = true }, false},
		"replaced in time":  {func(e []history.Event) { e[next].Time = 500 * time.Millisecond }, false},
		"the run ends soon": {func(e []history.Event) { e[revived].Effect.Keys[0].Expires = time.Minute }, false},
	} {
		h := revivalHistory()
		test.change(h.Events)
		verdict := checker.Check(h, checker.Options{Properties: []checker.Property{checker.LostWakeUp}})[0]
		found := slices.ContainsFunc(verdict.Violations, func(v checker.Violation) bool {
			return v.Kind == findings.KindOrphan
		})
		if verdict.GaveUp {
			t.Errorf("%s: got %v, want a decision", name, verdict)
		}
		if found != test.want {
			t.Errorf("%s: got %v, want an orphan: %t", name, verdict, test.want)
		}
	}
}
