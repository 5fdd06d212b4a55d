package reports_test

import (
	"fmt"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// randomHistory draws a history that is well-formed and means nothing in particular: clients call and return, records
// come and go, faults strike.
func randomHistory(t *rapid.T) *history.History {
	h := &history.History{Header: history.Header{Lock: "job", Resource: "store", Lease: time.Second}}
	world := &randomWorld{history: h, open: map[int]string{}, dead: map[int]bool{}}
	for range rapid.IntRange(1, 60).Draw(t, "events") {
		world.now += time.Duration(rapid.SampledFrom([]int64{0, 0, 1, 1e6, 3e8}).Draw(t, "pause"))
		world.step(t)
	}
	if err := h.Validate(); err != nil {
		t.Fatalf("the generator is wrong: %v", err)
	}
	return h
}

// randomWorld keeps a random history well-formed.
type randomWorld struct {
	history *history.History
	now     time.Duration
	open    map[int]string // the F of each process' open call
	dead    map[int]bool
	record  *history.Record
}

const randomProcesses = 4

func (w *randomWorld) add(e history.Event) {
	e.Index, e.Time = int64(len(w.history.Events))*2+1, w.now
	w.history.Events = append(w.history.Events, e)
}

func (w *randomWorld) step(t *rapid.T) {
	process := rapid.IntRange(0, randomProcesses-1).Draw(t, "process")
	node := fmt.Sprintf("c%d", process%3+1) // two processes share a machine, and two an identity
	owner := fmt.Sprintf("owner-%d", process/2)
	e := history.Event{Process: process, Node: node, Owner: owner, Key: "job"}
	if rapid.Bool().Draw(t, "clock") {
		skew := time.Duration(rapid.SampledFrom([]int64{0, 0, 0, 5e9}).Draw(t, "skew"))
		e.Clock = time.UnixMilli(946684800000).Add(w.now + skew)
	}
	switch rapid.IntRange(0, 9).Draw(t, "what") {
	case 0, 1, 2, 3, 4:
		w.client(t, e)
	case 5, 6:
		w.fact(t, e)
	case 7:
		e.Type, e.F, e.Key, e.Accepted = history.Info, history.Applied, "store", rapid.Bool().Draw(t, "accepted")
		e.Token = rapid.Int64Range(0, 3).Draw(t, "token")
		w.add(e)
	case 8:
		text := rapid.SampledFrom([]string{
			"pause c1 for 300ms at 1s", "clock redis step +5s at 1s", "lose reply of c1>redis at 1s",
			"restart redis empty at 1s", "", "cut c1-redis for 1s at 1s", "nonsense",
		}).Draw(t, "fault")
		w.add(history.Event{
			Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied, Command: text, Clock: e.Clock,
			Node: rapid.SampledFrom([]string{"", "c1", "redis"}).Draw(t, "struck"),
		})
	default:
		f := rapid.SampledFrom([]string{history.Healed, history.WorkloadEnd}).Draw(t, "phase")
		w.add(history.Event{Process: history.ProcessFault, Type: history.Info, F: f})
	}
}

func (w *randomWorld) client(t *rapid.T, e history.Event) {
	if w.dead[e.Process] {
		return
	}
	if f, calling := w.open[e.Process]; calling {
		delete(w.open, e.Process)
		e.F = f
		e.Type = rapid.SampledFrom([]history.Type{history.OK, history.OK, history.Fail, history.Info}).Draw(t, "type")
		if f == history.Write {
			e.Key = "store"
		}
		e.Token = rapid.Int64Range(0, 3).Draw(t, "token")
		if chronicle.Acquires(&e) && rapid.Bool().Draw(t, "deadline") {
			e.Deadline = w.now + 500*time.Millisecond
		}
		w.add(e)
		return
	}
	e.Type = history.Invoke
	e.F = rapid.SampledFrom([]string{
		history.Acquire, history.TryAcquire, history.Release, history.Write, history.Lost, history.Renew, history.Crash,
	}).Draw(t, "f")
	switch e.F {
	case history.Lost, history.Renew:
		e.Type, e.Deadline = history.Info, w.now+time.Second
	case history.Crash:
		e.Type = history.Info
		w.dead[e.Process] = true
		delete(w.open, e.Process)
	case history.Write:
		e.Key = "store"
		w.open[e.Process] = e.F
	default:
		w.open[e.Process] = e.F
	}
	w.add(e)
}

func (w *randomWorld) fact(t *rapid.T, e history.Event) {
	now := int64(946684800000) + w.now.Milliseconds() + rapid.SampledFrom([]int64{0, 0, 10000}).Draw(t, "judge")
	e.Process, e.Type = history.ProcessServer, history.Info
	e.Command = rapid.SampledFrom([]string{"SETNX", "GETSET", "SET", "DEL", "EVALSHA", ""}).Draw(t, "command")
	if rapid.IntRange(0, 5).Draw(t, "nobody's") == 0 {
		e.Node, e.Owner = "", ""
		e.Command = rapid.SampledFrom([]string{history.CommandExpire, history.CommandRestart}).Draw(t, "by itself")
	}
	if w.record != nil {
		previous := *w.record
		previous.Now = now
		e.Previous = &previous
	}
	e.F, w.record = history.RecordGone, nil
	if e.Node != "" && rapid.IntRange(0, 3).Draw(t, "sets") > 0 {
		e.F = history.RecordSet
		w.record = &history.Record{
			Owner: rapid.SampledFrom([]string{e.Owner, e.Owner, "a stranger", ""}).Draw(t, "owner"),
			Count: rapid.Int64Range(0, 3).Draw(t, "count"), Now: now,
			Expires: rapid.SampledFrom([]int64{0, now + 700, now - 5}).Draw(t, "expires"),
		}
		record := *w.record
		e.Record = &record
	}
	w.add(e)
}

// randomViolation draws a violation that refers to a history somehow, or not at all.
func randomViolation(t *rapid.T, h *history.History) checker.Violation {
	last := h.Events[len(h.Events)-1].Index
	v := checker.Violation{
		Kind: rapid.SampledFrom([]string{
			findings.KindOverlap, findings.KindStuck, findings.KindStaleWrite, findings.KindTokenAccepted,
			findings.KindStarvation, "new",
		}).Draw(t, "kind"),
		Key:       rapid.SampledFrom([]string{"job", "store", "other"}).Draw(t, "key"),
		Events:    rapid.SliceOfN(rapid.Int64Range(0, last+3), 0, 5).Draw(t, "events"),
		From:      time.Duration(rapid.Int64Range(0, 5e9).Draw(t, "from")),
		Processes: rapid.SliceOfN(rapid.IntRange(0, 6), 0, 3).Draw(t, "processes"), Text: "something is wrong",
	}
	v.To = v.From + time.Duration(rapid.Int64Range(0, 1e9).Draw(t, "length"))
	slices.Sort(v.Events)
	return v
}

// longRun is a run of so many entries, with an event of the history for every six, as the runs of scenarios have.
func longRun(entries int) (*timeline.Timeline, []spacetime.Entry) {
	h := &history.History{Header: history.Header{Implementation: "redis/mine", Lock: "job"}}
	for i := range entries / 6 {
		round, phase := i/4, i%4
		process := round % 6
		e := history.Event{
			Index: int64(i) + 1, Time: time.Duration(i) * time.Millisecond, Process: process, Key: "job",
			Node: fmt.Sprintf("c%d", process+1), Type: history.Invoke, F: history.Acquire,
		}
		if phase > 1 {
			e.F = history.Release
		}
		if phase%2 == 1 {
			e.Type = history.OK
		}
		h.Events = append(h.Events, e)
	}
	end := h.Events[len(h.Events)-1].Time
	trace := make([]spacetime.Entry, 0, entries)
	for i := range entries / 2 {
		at := end / time.Duration(entries/2) * time.Duration(i)
		client := fmt.Sprintf("c%d", i%6+1)
		sent := spacetime.Entry{
			Index: uint64(2*i + 1), Time: at, Kind: spacetime.Send, From: client, To: "redis", Cause: uint64(2 * i),
			Text: fmt.Sprintf("SETNX job {\"count\":1,\"expires\":%d,\"jvmPid\":22001,"+
				"\"mac\":\"28-D2-44-0E-0D-01\",\"threadId\":11}", 946688400000+i),
		}
		got := sent
		got.Index, got.Kind, got.Cause = sent.Index+1, spacetime.Deliver, sent.Index
		trace = append(trace, sent, got)
	}
	return checker.NewTimeline(h), trace
}
