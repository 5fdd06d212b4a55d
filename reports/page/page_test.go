package page

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// traced is a history and its trace.
func traced(t testing.TB) (*timeline.Timeline, []spacetime.Entry) {
	t.Helper()
	entries, err := spacetime.ReadTrace(strings.NewReader(sample.Trace))
	if err != nil {
		t.Fatal(err)
	}
	ms := time.Millisecond
	h := &history.History{Header: history.Header{Scenario: "one", Implementation: "redis/mine", Seed: 3, Lock: "job"}}
	for i, e := range []history.Event{
		{Time: 1 * ms, Node: "c1", Type: history.Invoke, F: history.Acquire, Key: "job", Owner: "o"},
		{
			Time: 2 * ms, Process: history.ProcessServer, Node: "c1", Type: history.Info, F: history.RecordSet, Key: "job",
			Command: "SETNX", Owner: "o", Count: 1, Record: &history.Record{Owner: "o", Count: 1, Expires: 105, Now: 5},
		},
		{Time: 3 * ms, Node: "c1", Type: history.OK, F: history.Acquire, Key: "job", Owner: "o", Count: 1},
		{
			Time: 4 * ms, Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied, Node: "c1",
			Command: "crash c1 at 4ms",
		},
		{Time: 4 * ms, Node: "c1", Type: history.Info, F: history.Crash, Key: "job"},
		{Time: 200 * ms, Process: history.ProcessFault, Type: history.Info, F: history.WorkloadEnd},
	} {
		e.Index = int64(i) + 1
		h.Events = append(h.Events, e)
	}
	if err := h.Validate(); err != nil {
		t.Fatal(err)
	}
	return checker.NewTimeline(h), entries
}

// TestPageOfLateGrant checks that a hold whose lease is over when its holder hears of it has no bar.
func TestPageOfLateGrant(t *testing.T) {
	run, entries := traced(t)
	run.Events[2].Deadline = 2 * time.Millisecond
	run = checker.NewTimeline(run.History)
	for _, bar := range New(run, nil, nil, entries).Bars {
		if bar.Kind == spacetime.Hold || bar.To < bar.From {
			t.Errorf("there is a bar %+v", bar)
		}
	}
}

func TestResumedHoldIsNotDrawnFromItsAcquire(t *testing.T) {
	h := &history.History{Header: history.Header{Lock: "job"}}
	for i, e := range []history.Event{
		{Node: "c1", Type: history.Invoke, F: history.Acquire},
		{Node: "c1", Type: history.OK, F: history.Acquire, Deadline: 2 * time.Second},
		{Node: "c2", Process: 1, Type: history.Invoke, F: history.Acquire},
		{Node: "c2", Process: 1, Type: history.OK, F: history.Acquire},
		{Node: "c1", Type: history.Info, F: history.Renew, Deadline: 9 * time.Second},
		{Node: "c1", Type: history.Invoke, F: history.Release},
	} {
		e.Index, e.Time, e.Key = int64(i)+1, time.Duration(i)*time.Second, "job"
		h.Events = append(h.Events, e)
	}
	bars := New(checker.NewTimeline(h), nil, nil, nil).Bars
	if len(bars) != 5 {
		t.Fatalf("want three holds and an overlap on two lanes: %+v", bars)
	}
	for _, bar := range bars {
		if resumed := bar.From == 4*time.Second; resumed != (bar.Start == spacetime.None) {
			t.Errorf("the bar starts in the wrong row: %+v", bar)
		}
	}
}

func TestWorkIsNotSaidToHoldTheLock(t *testing.T) {
	run, entries := traced(t)
	run.Header.Job = &history.Job{Longest: time.Second}
	p := New(checker.NewTimeline(run.History), nil, nil, entries)
	i := slices.IndexFunc(p.Bars, func(b spacetime.Bar) bool { return b.Kind == spacetime.Hold })
	if !p.Works || i < 0 || p.Bars[i].Label != "works" {
		t.Errorf("Works is %t, and the bars are %+v", p.Works, p.Bars)
	}
}

// TestPageWeavesTraceAndHistory checks the order of what happened at one instant and what led to what.
func TestPageWeavesTraceAndHistory(t *testing.T) {
	run, entries := traced(t)
	page := New(run, nil, nil, entries)
	var got []string
	for i, e := range page.Events {
		lane := "-"
		if e.Lane != spacetime.None {
			lane = page.Lanes[e.Lane].Name
		}
		got = append(got, fmt.Sprintf("%d %s %s [%s] <%d h%d t%d", i, e.Time, lane, e.Label, e.Cause, e.Index, e.Entry))
	}
	want := []string{
		"0 1ms c1 [timer] <-1 h0 t1",
		"1 1ms c1 [lock job] <0 h1 t0",
		"2 1ms c1 [SETNX job x] <1 h0 t2",
		"3 2ms redis [SETNX job x] <2 h0 t3",
		"4 2ms redis [‹c1 ×1 for 0.100 s›] <3 h2 t0",
		"5 2ms redis [1] <4 h0 t4",
		"6 3ms c1 [1] <5 h0 t5",
		"7 3ms c1 [acquired job] <6 h3 t0",
		"8 4ms c1 [crash c1] <6 h4 t0",
		"9 4ms c1 [crashed, its peers see a reset] <8 h5 t6",
		"10 4ms redis [2] <9 h0 t7",
		"11 5ms c1 [lost: nobody takes it] <10 h0 t8",
		"12 200ms - [workload ends] <-1 h6 t0",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the events are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if e := page.Events[4]; e.Skew != 5*time.Second || !e.SkewKnown {
		t.Errorf("at the fact the server's clock is ahead by %v (known: %v), want 5s as at the arrival", e.Skew, e.SkewKnown)
	}
	var bars []string
	for _, b := range page.Bars {
		bars = append(bars, fmt.Sprintf("%d lane %d of %d %v-%v rows %d-%d", b.Kind, b.Lane, b.Owner, b.From, b.To,
			b.Start, b.End))
	}
	wantBars := []string{
		"0 lane 0 of 0 3ms-4ms rows 7-9", "2 lane 1 of 0 2ms-102ms rows 4--1", "3 lane 1 of 0 102ms-200ms rows -1--1",
	}
	if !slices.Equal(bars, wantBars) {
		t.Errorf("the bars are %q, want %q", bars, wantBars)
	}
	if len(page.Bands) != 1 || page.Bands[0].Kind != spacetime.Down || page.Bands[0].From != 4*time.Millisecond {
		t.Errorf("the bands are %+v, want the crash", page.Bands)
	}
}

// TestRecordMovesToReplica has the record on the lane of the machine that is the primary, also without a trace.
func TestRecordMovesToReplica(t *testing.T) {
	x := sample.Read(t, "failover")
	page := New(checker.NewTimeline(x.History), x.Verdicts, nil, nil)
	var lanes []string
	for _, bar := range page.Bars {
		if bar.Kind == spacetime.Lease {
			lanes = append(lanes, page.Lanes[bar.Lane].Name)
		}
	}
	if want := []string{"redis", "replica1"}; !slices.Equal(lanes, want) {
		t.Errorf("the record is on the lanes %v, want %v", lanes, want)
	}
}
