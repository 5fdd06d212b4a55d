package chart

import (
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// getSetRace is a run of the GETSET race with its counterexample; false if the seed has no race.
func getSetRace(t *testing.T, seed uint64) (Sample, bool) {
	t.Helper()
	scenario, err := scenarios.Load("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	o, err := runner.Run(t, runner.Setup{Scenario: scenario, Implementation: "redis/getset", Seed: seed, Trace: sim.Full})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range o.Mechanisms {
		if f.Mechanism.Ref == "R1" {
			told := story.Explain(o.Timeline, f.Property, f.Violation, &f, o.Evidence)
			s := sampleOf(t, o.Timeline.History, checker.Violated)
			s.Story, s.Violation = &told, &f.Violation
			return s, true
		}
	}
	return Sample{}, false
}

// TestSequenceShowsTheDecidingReads wants before each GETSET of a race, as its client's previous step, the one GET that
// found the expired value.
func TestSequenceShowsTheDecidingReads(t *testing.T) {
	swaps := 0
	for seed := range uint64(30) {
		s, raced := getSetRace(t, seed+1)
		if !raced {
			continue
		}
		previous := map[string]story.Step{}
		for _, step := range s.Story.Steps {
			if read := previous[step.Who]; strings.HasPrefix(step.Command, "GETSET ") {
				if swaps++; read.Command != "GET job" || read.Notes != "" || step.Sent-read.Time > 10e6 {
					t.Errorf("seed %d: before step %d comes %q", seed+1, step.Number, read.Text)
				}
			}
			previous[step.Who] = step
		}
	}
	if swaps < 10 {
		t.Errorf("only %d GETSET steps were seen", swaps)
	}
}

func TestSequence(t *testing.T) {
	s, _ := getSetRace(t, 5)
	sameTwice(t, "sequence-race", func() (*Figure, error) {
		f, err := DrawPlot(sequenceKind, s)
		if err != nil {
			return nil, err
		}
		return f.ForPaper(85*vg.Millimeter, ""), nil
	})
	f, _ := DrawPlot(sequenceKind, s)
	diagram := f.diagram.(*sequence)
	var holders []string
	for _, h := range diagram.holds {
		if h.to > len(diagram.steps) {
			holders = append(holders, diagram.clients[h.client])
		}
	}
	if slices.Sort(holders); !slices.Equal(holders, []string{"c2", "c3"}) {
		t.Errorf("the holds that reach the violation are those of %v", holders)
	}
	s.Story.Steps[0] = story.Step{Machine: "c1", Server: "redis1", Command: "GET job", Reply: "redis1: 1, redis2: 1"}
	if f, _ = DrawPlot(sequenceKind, s); !slices.Equal(f.diagram.(*sequence).servers, []string{allServers}) {
		t.Errorf("a request to two servers has the lanes %v", f.diagram.(*sequence).servers)
	}
	for _, name := range []string{"<script>\n\x1b[31m\u202e", strings.Repeat("W", 400), ""} {
		step := &s.Story.Steps[0]
		step.Who, step.Machine, step.Server, step.Command, step.Reply, step.Notes = name, name, name, name, name, name
		if f, err := DrawPlot(sequenceKind, s); err != nil {
			t.Error(err)
		} else {
			wellDrawn(t, name, f)
			wellDrawn(t, name, f.ForPaper(50*vg.Millimeter, name))
		}
	}
}

func TestHoldBeginsAtTheStepThatAcquires(t *testing.T) {
	s, _ := getSetRace(t, 5)
	starts := func() (steps []int) {
		f, err := DrawPlot(sequenceKind, s)
		if err != nil {
			t.Fatal(err)
		}
		diagram := f.diagram.(*sequence)
		layout := diagram.layout(300)
		for _, h := range diagram.holds {
			top, _ := layout.extent(h)
			steps = append(steps, slices.IndexFunc(layout.rows, func(row sequenceRow) bool { return row.top > top })-1)
		}
		return steps
	}
	var acquiring []int
	for i, step := range joinedSteps(t, s) {
		if strings.Contains(step.Text, "acquired") {
			acquiring = append(acquiring, i)
		}
	}
	if got := starts(); len(acquiring) < 2 || !slices.Equal(got, acquiring) {
		t.Errorf("the bars begin in the rows %v, and the rows %v acquire", got, acquiring)
	}
}

// A hold that ends while the reply to the next holder travels does not overlap that holder's.
func TestBarsOverlapOnlyIfHoldsDo(t *testing.T) {
	s := &sequence{
		steps: joinPolling([]story.Step{{Time: 1}, {Time: 10, Acquired: 7}, {Time: 20}}),
		holds: []sequenceHold{{from: 0, to: 2, end: 11}},
	}
	if step := s.acquiringStep(checker.Claim{Acquire: 7, Start: 12}); step >= 0 {
		t.Errorf("the later bar begins at step %d, beside the earlier one", step)
	}
	s.holds[0].end = 13
	if step := s.acquiringStep(checker.Claim{Acquire: 7, Start: 12}); step != 1 {
		t.Errorf("the bar of an overlapping hold begins at step %d", step)
	}
}

func joinedSteps(t *testing.T, s Sample) []sequenceStep {
	t.Helper()
	f, err := DrawPlot(sequenceKind, s)
	if err != nil {
		t.Fatal(err)
	}
	return f.diagram.(*sequence).steps
}

func TestRaceIsReadyForPrint(t *testing.T) {
	joined := 0
	for seed := range uint64(20) {
		s, raced := getSetRace(t, seed+1)
		if !raced {
			continue
		}
		f, _ := DrawPlot(sequenceKind, s)
		printed := f.ForPaper(85*vg.Millimeter, "")
		var svg strings.Builder
		if err := printed.WriteSVG(&svg); err != nil || strings.Contains(svg.String()+f.Caption(), ".go:") {
			t.Errorf("seed %d: the figure or its caption has a source line: %v", seed+1, err)
		}
		diagram := printed.diagram.(*sequence)
		var shown []int
		for i, step := range diagram.steps {
			shown, joined = append(shown, step.shows...), joined+len(step.pollers)
			if i > 0 && step.PollsUntil > 0 && diagram.steps[i-1].PollsUntil > 0 {
				t.Errorf("seed %d: the rows %d and %d both poll", seed+1, i, i+1)
			}
		}
		if len(shown) != len(s.Story.Steps) || !slices.IsSorted(shown) {
			t.Errorf("seed %d: the rows show the steps %v", seed+1, shown)
		}
		for _, h := range diagram.holds {
			if h.to > len(diagram.steps) {
				continue
			}
			if end := diagram.steps[h.to]; end.Time != h.end || machineOf(&end.Step) != diagram.clients[h.client] {
				t.Errorf("seed %d: a hold that ends at %v ends at the row %q", seed+1, h.end, end.Text)
			}
		}
	}
	if joined == 0 {
		t.Error("no seed had polling to join")
	}
}

func TestCauseCitesTheRowsOfTheDiagram(t *testing.T) {
	s := &sequence{steps: joinPolling([]story.Step{
		{Number: 1}, {Number: 2, PollsUntil: 1}, {Number: 3, PollsUntil: 1}, {Number: 4}, {Number: 5},
	})}
	if got := s.renumbered("c4 waits 5 s (steps 1, 4 and 5)"); got != "c4 waits 5 s (steps 1, 3 and 4)" {
		t.Error(got)
	}
}
