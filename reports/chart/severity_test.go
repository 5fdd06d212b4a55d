package chart

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

func TestSeverityAndUnknownRuns(t *testing.T) {
	var runs []measure.SweepRun
	add := func(clients int, result checker.Result, holders int, overlaps ...int64) {
		run := measure.SweepRun{
			Implementation: "mine", Quantity: "clients", Value: strconv.Itoa(clients), Number: int64(clients),
			Result: result, Summary: &measure.Summary{Overlaps: overlaps, MostHolders: holders},
			Workload: &measure.Workload{Faults: []string{"crash c1 at 1s"}},
		}
		if result == checker.Violated {
			run.Shown = []string{string(checker.MutualExclusion)}
		}
		if result == checker.Unknown {
			run.Undecided = []string{""}
		}
		runs = append(runs, run)
	}
	add(2, checker.Unknown, 0)
	add(3, checker.Unknown, 0)
	add(3, checker.Holds, 0)
	add(3, checker.Violated, 2, 1e6, 2e6)
	add(3, checker.Violated, 3, 4e6)
	var saved bytes.Buffer
	if err := totalsOf(runs).Save(&saved); err != nil {
		t.Fatal(err)
	}
	totals, err := readSweep(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for kind, want := range map[string][]string{ // clients, value and runs of the only point
		sweep.Violated: {"3", "0.666667", "3"}, overlapKind: {"3", "0.003000", "2"}, holdersKind: {"3", "2.500000", "2"},
	} {
		f, err := totals.Draw(kind)
		if err != nil {
			t.Fatal(err)
		}
		if row := f.rows[1]; len(f.rows) != 2 || !slices.Equal([]string{row[1], row[3], row[8]}, want) {
			t.Errorf("%s has the rows %q, want one with %q", kind, f.rows, want)
		}
		if !strings.Contains(f.caption, "Faults: c1 crashes at 1 s.") {
			t.Errorf("%s has the caption %q", kind, f.caption)
		}
	}
}

func TestLockKeepsItsColor(t *testing.T) {
	const displaced = "zk/polling, interval=5ms"
	locks := []string{"TestLock", "zk/polling", displaced, "redis/setnx-px"}
	together := colorsOf(locks)
	for i, lock := range locks {
		if alone := colorsOf([]string{lock})[lock]; lock != displaced && alone != together[lock] {
			t.Errorf("%s is %v alone and %v with others", lock, alone, together[lock])
		}
		if slices.ContainsFunc(locks[:i], func(other string) bool { return together[other] == together[lock] }) {
			t.Errorf("%s has the colour of another lock", lock)
		}
	}
}
