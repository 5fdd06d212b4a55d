package reports_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// TestStoriesOfSamples tells every violation that the checker finds in the kept histories.
func TestStoriesOfSamples(t *testing.T) {
	for _, x := range sample.All(t) {
		for _, verdict := range x.Verdicts {
			for _, v := range verdict.Violations {
				tl := checker.NewTimeline(x.History)
				wellFormed(t, x.History, story.Tell(tl, verdict.Property, v, x.Finding(verdict.Property, v)))
			}
		}
	}
}

// TestStoriesOfAnything tells arbitrary violations of arbitrary histories: the story is well-formed, and the same when
// it is told again.
func TestStoriesOfAnything(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t)
		v := randomViolation(t, h)
		var finding *mechanism.Finding
		if rapid.Bool().Draw(t, "explained") {
			finding = &mechanism.Finding{
				Mechanism: rapid.SampledFrom(mechanism.All()).Draw(t, "mechanism"), Text: "the reason took 1.5ms", Violation: v,
				Events: rapid.SliceOfN(rapid.Int64Range(1, 200), 0, 3).Draw(t, "shown by"),
			}
		}
		told := story.Tell(checker.NewTimeline(h), checker.MutualExclusion, v, finding)
		wellFormed(t, h, told)
		if again := story.Tell(checker.NewTimeline(h), checker.MutualExclusion, v, finding); again.String() != told.String() {
			t.Errorf("the second time it is told differently:\n%s\n%s", told, again)
		}
	})
}

// TestStoryOfNothing tells a violation of a history without events.
func TestStoryOfNothing(t *testing.T) {
	h := &history.History{}
	told := story.Tell(checker.NewTimeline(h), checker.MutualExclusion, checker.Violation{Text: "nothing is right"}, nil)
	wellFormed(t, h, told)
}

// TestStoriesOfVerdicts tells what the checker finds in arbitrary histories.
func TestStoriesOfVerdicts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t)
		verdicts := checker.Check(h, checker.Options{
			Guarantees:    checker.Guarantees{Reentrant: true, Fenced: true, Leased: true},
			LivenessBound: 100 * time.Millisecond,
		})
		for _, verdict := range verdicts {
			for _, v := range verdict.Violations {
				wellFormed(t, h, story.Tell(checker.NewTimeline(h), verdict.Property, v, nil))
			}
		}
	})
}

// wellFormed checks what holds of every story.
func wellFormed(t interface {
	Helper()
	Errorf(format string, args ...any)
}, h *history.History, s story.Story,
) {
	t.Helper()
	const most = 15
	others := slices.DeleteFunc(slices.Clone(s.Steps), func(step story.Step) bool {
		return slices.ContainsFunc(h.Events, func(e history.Event) bool {
			return e.Index == step.Event && e.F == history.FaultApplied
		})
	})
	if len(others) > most {
		t.Errorf("%d steps besides the faults, want at most %d", len(others), most)
	}
	last := time.Duration(-1)
	for i, step := range s.Steps {
		if step.Number != i+1 {
			t.Errorf("step %d has number %d", i+1, step.Number)
		}
		if step.Time < last {
			t.Errorf("step %d at %v is earlier than the one before at %v", step.Number, step.Time, last)
		}
		last = step.Time
		if step.Who == "" || step.Text == "" {
			t.Errorf("step %d says nothing of somebody: %+v", step.Number, step)
		}
		if step.Event != 0 && !hasEvent(h, step) {
			t.Errorf("step %d at %v is event %d, which is another", step.Number, step.Time, step.Event)
		}
	}
	text := s.String()
	if !strings.HasSuffix(text, "\n") || !utf8.ValidString(text) {
		t.Errorf("the text is not lines of UTF-8: %q", text)
	}
	for _, word := range []string{"%!", "<nil>", "process -"} {
		if strings.Contains(text, word) {
			t.Errorf("the text has %q in it:\n%s", word, text)
		}
	}
}

func hasEvent(h *history.History, step story.Step) bool {
	for i := range h.Events {
		if h.Events[i].Index == step.Event {
			return h.Events[i].Time == step.Time
		}
	}
	return false
}

// TestPlotsOfAnything draws arbitrary histories.
func TestPlotsOfAnything(t *testing.T) {
	long.ForRelease(t)
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t)
		var violation *checker.Violation
		if rapid.Bool().Draw(t, "around a violation") {
			v := randomViolation(t, h)
			violation = &v
		}
		figures := []func() (*chart.Figure, error){
			func() (*chart.Figure, error) {
				return chart.HolderPlot(checker.NewTimeline(h), violation)
			},
		}
		measured, err := measure.Of(checker.NewTimeline(h))
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range chart.PlotKinds() {
			figures = append(figures, func() (*chart.Figure, error) { return chart.DrawPlot(kind, chart.Sample{Run: measured}) })
		}
		for _, figure := range figures {
			f, err := figure()
			if err != nil {
				continue
			}
			var svg bytes.Buffer
			if err := f.WriteSVG(&svg); err != nil {
				t.Error(err)
			}
			if bytes.Contains(svg.Bytes(), []byte("NaN")) || bytes.Contains(svg.Bytes(), []byte("Inf")) {
				t.Error("the SVG has a coordinate that is no number")
			}
		}
	})
}

// TestOverlapsAreTheCheckers compares what the plot of holders has with the verdict: the time during which two or more
// held.
func TestOverlapsAreTheCheckers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t)
		figure, err := chart.HolderPlot(checker.NewTimeline(h), nil)
		if err != nil {
			t.Skip(err)
		}
		var table bytes.Buffer
		if err := figure.WriteCSV(&table); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(&table).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		marked := time.Duration(0)
		for _, row := range rows {
			if row[0] == "overlap" {
				start, err := time.ParseDuration(row[3] + "s")
				end, err2 := time.ParseDuration(row[4] + "s")
				if err = errors.Join(err, err2); err != nil {
					t.Fatal(err)
				}
				marked += end - start
			}
		}
		verdict := checker.Check(h, checker.Options{Properties: []checker.Property{checker.MutualExclusion}})[0]
		if marked != verdict.Sum {
			t.Errorf("the plot has %v of overlaps, the verdict says %v", marked, verdict.Sum)
		}
	})
}

// TestPageOfAnyHistory draws histories that mean nothing in particular: every event has its row, no cause comes after
// its effect, and who believed to hold with whom is what comparing each with each says.
func TestPageOfAnyHistory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t)
		verdicts := checker.Check(h, checker.Options{})
		tl := checker.NewTimeline(h)
		var told *story.Story
		if k := slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return len(v.Violations) > 0 }); k >= 0 {
			one := story.Tell(tl, checker.MutualExclusion, verdicts[k].Violations[0], nil)
			told = &one
		}
		shown := page.New(tl, verdicts, told, nil)
		if err := errors.Join(checkPage(shown), shown.WriteHTML(io.Discard)); err != nil {
			t.Fatal(err)
		}
		indices := map[int64]bool{}
		for _, e := range shown.Events {
			indices[e.Index] = true
		}
		for _, e := range h.Events {
			if !indices[e.Index] {
				t.Errorf("event %d of the history has no row", e.Index)
			}
		}
		compareOverlaps(t, h, shown)
	})
}

// checkPage reports the first reason for which a page cannot be drawn.
func checkPage(p *spacetime.Page) error {
	lane := func(n int) bool { return n >= spacetime.None && n < len(p.Lanes) }
	event := func(n int) bool { return n >= spacetime.None && n < len(p.Events) }
	for i := range p.Events {
		e := &p.Events[i]
		switch {
		case e.Kind > spacetime.Belief:
			return fmt.Errorf("event %d has kind %d: Belief is the last", i, e.Kind)
		case !lane(e.Lane) || !lane(e.Peer):
			return fmt.Errorf("event %d is on lanes %d and %d: there are %d", i, e.Lane, e.Peer, len(p.Lanes))
		case e.Cause < spacetime.None || e.Cause >= i:
			return fmt.Errorf("event %d has cause %d, which does not come before it", i, e.Cause)
		case i > 0 && e.Time < p.Events[i-1].Time, e.Time < 0:
			return fmt.Errorf("event %d at %v is earlier than what comes before it", i, e.Time)
		}
	}
	for i := range p.Bars {
		if b := &p.Bars[i]; !lane(b.Lane) || !lane(b.Owner) || !event(b.Start) || !event(b.End) || b.To < b.From {
			return fmt.Errorf("bar %d does not fit: lane %d, owner %d, events %d and %d, from %v to %v", i, b.Lane, b.Owner,
				b.Start, b.End, b.From, b.To)
		}
	}
	for i := range p.Bands {
		for _, n := range p.Bands[i].Lanes {
			if n == spacetime.None || !lane(n) {
				return fmt.Errorf("band %d is on lane %d: there are %d", i, n, len(p.Lanes))
			}
		}
	}
	for i, v := range p.Verdicts {
		if !event(v.Event) {
			return fmt.Errorf("verdict %d is about event %d: there are %d", i, v.Event, len(p.Events))
		}
	}
	if p.Story == nil {
		return nil
	}
	for i, s := range p.Story.Steps {
		if !lane(s.Lane) || !event(s.Event) {
			return fmt.Errorf("step %d is about event %d on lane %d: there are %d on %d", i+1, s.Event, s.Lane, len(p.Events),
				len(p.Lanes))
		}
	}
	return nil
}

// compareOverlaps compares the time that each machine is shown to overlap, summed, with what the claims say.
func compareOverlaps(t *rapid.T, h *history.History, shown *spacetime.Page) {
	want, got := map[string]time.Duration{}, map[string]time.Duration{}
	claims := checker.Claims(checker.NewTimeline(h))
	for _, c := range claims {
		for at := c.Start; at < c.End; {
			next, doubled := c.End, false
			for _, o := range claims {
				if o.Process == c.Process || o.Lock != c.Lock || o.Start >= o.End {
					continue
				}
				doubled = doubled || o.Start <= at && at < o.End
				for _, edge := range []time.Duration{o.Start, o.End} {
					if edge > at {
						next = min(next, edge)
					}
				}
			}
			if doubled {
				want[c.Node] += next - at
			}
			at = next
		}
	}
	for _, b := range shown.Bars {
		if b.Kind == spacetime.Overlap {
			got[shown.Lanes[b.Lane].Name] += b.To - b.From
		}
	}
	for node, d := range want {
		if got[node] != d {
			t.Errorf("%s is shown to overlap for %v, want %v", node, got[node], d)
		}
		delete(got, node)
	}
	if len(got) > 0 {
		t.Errorf("shown to overlap, and does not: %v", got)
	}
}

// countingWriter counts what a file would have.
type countingWriter int

func (w *countingWriter) Write(p []byte) (int, error) {
	*w += countingWriter(len(p))
	return len(p), nil
}

// TestPageSizes: the page of a long run can still be sent around, that of a short one weighs nothing.
func TestPageSizes(t *testing.T) {
	for _, test := range []struct{ entries, most int }{{48, 300 << 10}, {20_000, 6 << 20}} {
		run, entries := longRun(test.entries)
		shown := page.New(run, nil, nil, entries)
		var size countingWriter
		if err := shown.WriteHTML(&size); err != nil {
			t.Fatal(err)
		}
		if len(shown.Events) < test.entries || int(size) > test.most {
			t.Errorf("%d events make a page of %d bytes, want at most %d", len(shown.Events), size, test.most)
		}
	}
}

// BenchmarkPage makes and writes pages. The floor is to write the same trace as JSON, which no page can do without.
func BenchmarkPage(b *testing.B) {
	for _, entries := range []int{48, 10_000, 100_000} {
		run, trace := longRun(entries)
		b.Run(fmt.Sprintf("entries=%d/page", entries), func(b *testing.B) {
			var size countingWriter
			for b.Loop() {
				size = 0
				if err := page.New(run, nil, nil, trace).WriteHTML(&size); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(size)/1e6, "MB")
		})
		b.Run(fmt.Sprintf("entries=%d/floor", entries), func(b *testing.B) {
			for b.Loop() {
				if err := json.NewEncoder(io.Discard).Encode(trace); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkTellLong tells a violation that lasts for all of a long history.
func BenchmarkTellLong(b *testing.B) {
	h, _ := longRun(120_000)
	v := checker.Violation{
		Kind: findings.KindStarvation, Key: "job", To: h.Events[len(h.Events)-1].Time, Events: []int64{1},
		Processes: []int{0},
	}
	for b.Loop() {
		story.Tell(h, checker.Liveness, v, nil)
	}
}
