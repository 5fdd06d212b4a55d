package measure

import (
	"fmt"
	"math/big"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// randomHistory makes well-formed histories in which locks do as they please.
type randomHistory struct {
	history.History
	now  time.Duration
	open map[int]*history.Event
	dead map[int]bool
}

func (r *randomHistory) add(e history.Event) {
	e.Index, e.Time = int64(len(r.Events)+1), r.now
	r.Events = append(r.Events, e)
}

func (r *randomHistory) step(t *rapid.T) {
	r.now += time.Duration(rapid.SampledFrom([]int{0, 1, 1, 5, 20}).Draw(t, "pause"))
	process := rapid.IntRange(0, 5).Draw(t, "process")
	e := history.Event{
		Process: process, Node: fmt.Sprintf("c%d", process/2), Key: rapid.SampledFrom([]string{"a", "a", "b"}).Draw(t, "key"),
	}
	what := rapid.IntRange(0, 30).Draw(t, "what")
	call := r.open[process]
	switch {
	case r.dead[process]:
		e.F, e.Type = history.Acquire, history.OK // it unwinds
	case what == 0:
		e.F, e.Type = history.Crash, history.Info
		r.dead[process] = true
		delete(r.open, process)
	case what == 1:
		e.F, e.Type = history.Lost, history.Info
		e.Key = rapid.SampledFrom([]string{"", "a"}).Draw(t, "lost")
	case what == 2:
		e.F, e.Type, e.Deadline = history.Renew, history.Info, r.now+7
	case what == 3:
		e.Process, e.F, e.Type = history.ProcessServer, history.Request, history.Info
	case call == nil:
		e.F = rapid.SampledFrom([]string{
			history.Acquire, history.TryAcquire, history.Release, history.Release, history.Write,
		}).Draw(t, "f")
		e.Type, e.Wait = history.Invoke, time.Duration(rapid.IntRange(0, 1).Draw(t, "wait"))
		if e.F == history.Release {
			e.Count = int64(rapid.SampledFrom([]int{0, 0, 0, 1}).Draw(t, "count"))
		}
		r.open[process] = &e
	default:
		e.F, e.Key = call.F, call.Key
		e.Type = rapid.SampledFrom([]history.Type{
			history.OK, history.OK, history.OK, history.Fail, history.Info,
		}).Draw(t, "type")
		if e.F == history.Acquire && e.Type == history.Fail {
			e.Type = history.Info
		}
		e.Deadline = rapid.SampledFrom([]time.Duration{0, 0, r.now + 10}).Draw(t, "deadline")
		delete(r.open, process)
	}
	r.add(e)
}

func drawHistory(t *rapid.T) *history.History {
	r := &randomHistory{open: map[int]*history.Event{}, dead: map[int]bool{}}
	for range rapid.IntRange(1, 120).Draw(t, "events") {
		r.step(t)
	}
	if err := r.Validate(); err != nil {
		t.Fatalf("the generator is wrong: %v", err)
	}
	return &r.History
}

func measured(t interface{ Fatal(...any) }, h *history.History) *Run {
	r, err := Of(checker.NewTimeline(h))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestHoldsAreClaims checks that holds are what the checker finds, and the result of each call.
func TestHoldsAreClaims(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		r := measured(t, h)
		var got, want []string
		for _, x := range r.Holds {
			got = append(got, fmt.Sprint(x.Lock, x.Process, x.Start, x.End))
		}
		began := map[int64]bool{}
		for _, c := range checker.Claims(checker.NewTimeline(h)) {
			want = append(want, fmt.Sprint(c.Lock, c.Process, c.Start, c.End))
			began[c.Acquire] = true
		}
		slices.Sort(got)
		slices.Sort(want)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatal(diff)
		}
		outcomes(t, h, r, began)
	})
}

// outcomes compares calls with what a plain reading of the history says.
func outcomes(t *rapid.T, h *history.History, r *Run, began map[int64]bool) {
	open, dead := map[int]int{}, map[int]bool{}
	var want []Outcome
	for _, e := range h.Events {
		k, called := open[e.Process]
		switch {
		case e.Process < 0 || dead[e.Process]:
		case e.F == history.Crash:
			dead[e.Process] = true
		case e.Type == history.Invoke:
			open[e.Process] = len(want)
			want = append(want, Open)
		case called && e.F != history.Lost && e.F != history.Renew:
			acquire := e.F == history.Acquire || e.F == history.TryAcquire
			switch {
			case e.Type == history.OK && acquire && !began[e.Index]:
				want[k] = Reentered
			default:
				want[k] = map[history.Type]Outcome{history.OK: Done, history.Fail: Refused, history.Info: Unknown}[e.Type]
			}
			delete(open, e.Process)
		}
	}
	for i := range r.Calls {
		if r.Calls[i].Outcome != want[i] {
			t.Fatalf("call %d came out %v, want %v", i, r.Calls[i].Outcome, want[i])
		}
	}
}

// TestCountsAgainstNaive compares overtakes, overlaps and handoffs with the plainest way to find them.
func TestCountsAgainstNaive(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := measured(t, drawHistory(t))
		var overtakes []int64
		for i, a := range r.Calls {
			if !a.Waits() || a.Outcome == Reentered {
				continue
			}
			n := int64(0)
			for k, b := range r.Calls {
				if k > i && b.Waits() && b.Outcome == Done && b.Key == a.Key && b.Time+b.Took < a.Time+a.Took {
					n++
				}
			}
			if n > 0 || a.Outcome == Done {
				overtakes = append(overtakes, n)
			}
		}
		compare(t, "overtakes", r.Overtakes(), overtakes)
		var overlap, handOver []int64
		for _, lock := range []string{"a", "b"} {
			overlap = append(overlap, naiveOverlaps(r, lock)...)
			handOver = append(handOver, naiveHandOvers(r, lock)...)
		}
		compare(t, "overlaps", r.Overlaps(), overlap)
		compare(t, "handoffs", r.HandOverTimes(), handOver)
	})
}

// naiveOverlaps looks at every instant.
func naiveOverlaps(r *Run, lock string) []int64 {
	var all []int64
	run := int64(0)
	for at := time.Duration(0); at <= r.End+1; at++ {
		holders := 0
		for _, h := range r.Holds {
			if h.Lock == lock && h.Start <= at && at < h.End {
				holders++
			}
		}
		if holders > 1 {
			run++
		} else if run > 0 {
			all, run = append(all, run), 0
		}
	}
	return all
}

func naiveHandOvers(r *Run, lock string) []int64 {
	var all []int64
	var before []checker.Claim
	for _, h := range r.Holds {
		if h.Lock != lock {
			continue
		}
		end := time.Duration(-1)
		for _, b := range before {
			end = max(end, b.End)
		}
		waits := false
		for _, c := range r.Calls {
			waits = waits || c.Waits() && c.Key == lock && c.Time <= end && max(end+1, h.Start) <= c.Time+c.Took
		}
		resumed := slices.ContainsFunc(before, func(b checker.Claim) bool { return b.Acquire == h.Acquire })
		if len(before) > 0 && h.Start >= end && waits && !resumed {
			all = append(all, int64(h.Start-end))
		}
		before = append(before, h)
	}
	return all
}

func compare(t *rapid.T, what string, got Distribution, want []int64) {
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

// TestQuantiles compares with the definition: the least value that the share does not exceed.
func TestQuantiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := rapid.SliceOfN(rapid.Int64Range(0, 50), 1, 80).Draw(t, "values")
		q := rapid.IntRange(0, 1000).Draw(t, "thousandths")
		d := Merge(values[:len(values)/2], values[len(values)/2:])
		slices.Sort(values)
		want := values[len(values)-1]
		for i, v := range values {
			if (i+1)*1000 >= q*len(values) {
				want = v
				break
			}
		}
		if got := d.Quantile(q); got != want {
			t.Fatalf("quantile %d of %v is %d, want %d", q, values, got, want)
		}
	})
}

// TestJain compares with the formula in numbers without bounds.
func TestJain(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most := int64(1)<<rapid.IntRange(1, 62).Draw(t, "bits") - 1
		values := rapid.SliceOfN(rapid.Int64Range(0, most), 0, 50).Draw(t, "values")
		sum, squares := new(big.Int), new(big.Int)
		for _, v := range values {
			x := big.NewInt(v)
			sum.Add(sum, x)
			squares.Add(squares, new(big.Int).Mul(x, x))
		}
		want := int64(million)
		if squares.Sign() > 0 {
			top := new(big.Int).Mul(new(big.Int).Mul(sum, sum), big.NewInt(million))
			want = top.Div(top, squares.Mul(squares, big.NewInt(int64(len(values))))).Int64()
		}
		if got := jain(values); got < want-20 || got > want+20 {
			t.Fatalf("Jain's index of %v is %d, want %d", values, got, want)
		}
	})
	for _, test := range []struct {
		values []int64
		want   int64
	}{
		{nil, million},
		{[]int64{0, 0}, million},
		{[]int64{5, 5, 5}, million},
		{[]int64{0, 0, 9, 0}, million / 4},
		{[]int64{1, 2, 3}, 857142},
	} {
		if got := jain(test.values); got != test.want {
			t.Errorf("Jain's index of %v is %d, want %d", test.values, got, test.want)
		}
	}
}

func TestCollectorRefuses(t *testing.T) {
	call := history.Event{Index: 1, Type: history.Invoke, F: history.Acquire, Key: "a", Time: 5}
	for name, events := range map[string][]history.Event{
		"a return without its call":  {{Index: 1, Type: history.OK, F: history.Acquire, Key: "a"}},
		"a return of something else": {call, {Index: 2, Type: history.OK, F: history.Acquire, Key: "b", Time: 5}},
		"a second call":              {call, {Index: 2, Type: history.Invoke, F: history.Write, Time: 6}},
		"a call after the crash": {
			call,
			{Index: 2, Type: history.Info, F: history.Crash, Time: 6},
			{Index: 3, Type: history.Invoke, F: history.Write, Time: 7},
		},
		"time that goes back": {call, {Index: 2, Type: history.OK, F: history.Acquire, Key: "a", Time: 4}},
	} {
		if _, err := Of(checker.NewTimeline(&history.History{Events: events})); err == nil {
			t.Errorf("%s is taken", name)
		}
	}
}

func BenchmarkOf(b *testing.B) {
	const clients, calls = 16, 1_000_000
	h := &history.History{Header: history.Header{Lock: "job"}}
	for i := range calls / 2 {
		for k, e := range []history.Event{
			{Type: history.Invoke, F: history.Acquire},
			{Type: history.OK, F: history.Acquire},
			{Type: history.Invoke, F: history.Release},
			{Type: history.OK, F: history.Release},
		} {
			e.Index, e.Time = int64(len(h.Events)+1), time.Duration(len(h.Events))*time.Microsecond+time.Duration(k)
			e.Process, e.Node, e.Key = i%clients, "c1", "job"
			h.Events = append(h.Events, e)
		}
	}
	tl := checker.NewTimeline(h)
	for b.Loop() {
		if r, err := Of(tl); err != nil || r.Summary().Got != calls/2 {
			b.Fatal(err, "not everybody got the lock")
		}
	}
}
