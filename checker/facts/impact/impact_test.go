package impact

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

const second = time.Second

func isClient(machine string) bool { return strings.HasPrefix(machine, "c") }

func fault(kind history.FaultKind, lasts time.Duration) *history.Fault {
	return &history.Fault{Kind: kind, For: lasts}
}

// read has one event at 10 s, the heal at 12 s, and ends at 20 s.
func read(e history.Event) (List, []EarlyEnd) {
	e.Process, e.Time = history.ProcessFault, 10*second
	return Of(&history.History{Events: []history.Event{
		e,
		{Process: history.ProcessFault, F: history.Healed, Time: 12 * second},
		{Process: history.ProcessFault, F: history.WorkloadEnd, Time: 20 * second},
	}}, isClient)
}

func TestImpactOfEachKindOfFault(t *testing.T) {
	both := []string{"c1", "c2"}
	for name, test := range map[string]struct {
		machine              string
		fault                *history.Fault
		effect               Effect
		reaches              []string
		cleared              time.Duration
		changesData, isReset bool
	}{
		"paused client":   {"c1", fault("pause", second), Freezes, both[:1], 11 * second, false, false},
		"paused server":   {"redis", fault("pause", second), Obstructs, both, 11 * second, false, false},
		"healed outage":   {"redis", fault("down", 9*second), Obstructs, both, 12 * second, false, true},
		"time server":     {"timeserver", fault("down", 0), Obstructs, both, 10 * second, false, false},
		"stall":           {"c2", fault("stall", 9*second), Freezes, both[1:], 19 * second, false, false},
		"eviction":        {"redis", fault("evict", 0), Obstructs, both, 10 * second, true, false},
		"expired session": {"c1", fault("expire session", 0), Obstructs, both[:1], 10 * second, true, false},
		"cancellation":    {"c1", fault("cancel caller", 0), Cancels, both[:1], 10 * second, false, false},
		"drift":           {"c1", fault("clock drift", 0), Drifts, both[:1], 12 * second, false, false},
		"only a text":     {"c1", nil, Unknown, both, Never, true, false},
		"late reply": {
			"", &history.Fault{Kind: "delay reply", From: "c2", To: "redis", By: 5 * second}, Obstructs, both[1:], 15 * second,
			false, false,
		},
	} {
		all, _ := read(history.Event{F: history.FaultApplied, Node: test.machine, Fault: test.fault})
		reached := slices.DeleteFunc(slices.Clone(both), func(c string) bool { return len(all.Reaching(c)) == 0 })
		if i := all[0]; i.Effect != test.effect || !slices.Equal(reached, test.reaches) || i.Cleared != test.cleared ||
			i.MayChangeData != test.changesData || i.ResetsConnections != test.isReset {
			t.Errorf("%s reaches %v as %+v", name, reached, i)
		}
	}
}

func TestListsAreCutByPositionAndTime(t *testing.T) {
	l := List{{Position: 2, From: second}, {Position: 5, From: 2 * second}, {Position: 9, From: 2 * second}}
	for name, test := range map[string]struct {
		got  List
		want []int
	}{
		"before": {l.Before(5), []int{2}}, "between": {l.Between(5, 9), []int{5}}, "reversed": {l.Between(9, 5), nil},
		"until": {l.Until(2 * second), []int{2, 5, 9}}, "too early": {l.Until(0), nil},
	} {
		if !slices.EqualFunc(test.got, test.want, func(i Impact, position int) bool { return i.Position == position }) {
			t.Errorf("%s: got %+v, want the positions %v", name, test.got, test.want)
		}
	}
}

func TestWhomAnEarlyEndReaches(t *testing.T) {
	for name, test := range map[string]struct {
		event  history.Event
		kind   history.FaultKind
		c1, c2 bool
	}{
		"eviction":     {history.Event{Node: "redis", Fault: fault("evict", 0)}, "evict", true, true},
		"other keys":   {history.Event{Node: "redis", Fault: fault("evict", 0), Aside: true}, "evict", false, false},
		"session":      {history.Event{Node: "c1", Fault: fault("expire session", 0)}, "expire session", true, false},
		"old failover": {history.Event{Node: "redis", Command: history.CommandRestart}, "fail over", true, true},
	} {
		test.event.F = history.LeaseClock
		_, ends := read(test.event)
		if e := ends[0]; e.Kind != test.kind || e.Reaches("c1") != test.c1 || e.Reaches("c2") != test.c2 {
			t.Errorf("%s: got %+v", name, e)
		}
	}
}
