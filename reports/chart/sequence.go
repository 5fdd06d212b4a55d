package chart

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/reports/wording"
)

// mostSequenceSteps is far above the length of any counterexample, and bounds the figure of an edited file.
const mostSequenceSteps = 100

// The arrows of a sequence diagram.
var (
	requestArrow = draw.LineStyle{Color: black, Width: 0.7}
	citedArrow   = draw.LineStyle{Color: vermillion, Width: 1.6}
	replyArrow   = draw.LineStyle{Color: grey, Width: 0.7, Dashes: []vg.Length{3, 2}}
)

// sequence is a counterexample as a message sequence chart. The clients' lifelines stand close together on the left and
// the servers' on the right, so that no text crosses a lifeline even in one column of a paper.
type sequence struct {
	story            *story.Story
	clients, servers []string
	holds            []sequenceHold
	words            holdWords
}

// sequenceHold is a hold between two rows: it begins above the step from, or in it if that step acquires, and ends
// above the step to. The row after the last step is that of the violation.
type sequenceHold struct {
	client, from, to int
	acquires         bool
	end              time.Duration
}

// sequencePlot draws the steps of a run's counterexample.
func sequencePlot(sample Sample) (*Figure, error) {
	told := sample.Story
	switch {
	case told == nil && sample.Violation != nil:
		return nil, errors.New("the steps of its counterexample were not saved; save them with \"picklock replay --out\"")
	case told == nil || len(told.Steps) == 0:
		return nil, errors.New("the run has no counterexample")
	case len(told.Steps) > mostSequenceSteps:
		return nil, fmt.Errorf("the counterexample has more than %d steps", mostSequenceSteps)
	}
	lock := chronicle.Of(sample.Unexcused(), chronicle.LockOf(sample.Timeline, told.Violation))
	s := &sequence{story: told, words: wordsOf(&sample.Header)}
	s.findLanes(lock)
	s.findHolds(lock)
	f := &Figure{
		title: "Counterexample" + ofRun(&sample.Header), diagram: s, series: s.legend(), rows: s.table(),
		caption: "Steps are in the order of execution; vertical distance is not time.",
	}
	if told.Omitted > 0 {
		f.caption += " Omitted: " + quantity.Plural(told.Omitted, "step") + "."
	}
	if told.Conclusion != "" {
		f.caption += " Cause: " + told.Conclusion + "."
	}
	return f, nil
}

// machineOf is the lane of a step. One without a lane, such as the test's, stands alone.
func machineOf(step *story.Step) string { return cmp.Or(step.Machine, step.Who) }

func (s *sequence) findLanes(lock *chronicle.Lock) {
	for i := range s.story.Steps {
		step := &s.story.Steps[i]
		if machine := machineOf(step); len(lock.Nodes[machine]) > 0 || step.Command != "" {
			s.clients = append(s.clients, machine)
		}
		if step.Server != "" {
			s.servers = append(s.servers, step.Server)
		}
	}
	for _, lanes := range []*[]string{&s.clients, &s.servers} {
		slices.SortFunc(*lanes, chronicle.CompareNames)
		*lanes = slices.Compact(*lanes)
	}
	if slices.ContainsFunc(s.story.Steps, func(step story.Step) bool {
		return step.Command != "" && strings.Contains(step.Reply, step.Server+": ")
	}) {
		s.servers = []string{allServers}
	}
}

// allServers is the one lane of the servers where a step's request may go to several. Its reply then names each.
const allServers = "servers"

// serverLane is the place among the servers of the one that executed a step, negative if there is none.
func (s *sequence) serverLane(step *story.Step) int {
	if step.Server != "" && slices.Equal(s.servers, []string{allServers}) {
		return 0
	}
	return slices.Index(s.servers, step.Server)
}

func (s *sequence) findHolds(lock *chronicle.Lock) {
	steps, v := s.story.Steps, s.story.Violation
	for _, hold := range lock.Holds {
		client := slices.Index(s.clients, lock.Machine(hold.Process))
		if client < 0 || hold.End < steps[0].Time || hold.Start > max(v.From, steps[len(steps)-1].Time) {
			continue
		}
		h := sequenceHold{client: client, end: hold.End}
		for _, step := range steps {
			if step.Time <= hold.Start {
				h.from++
			}
			if step.Time <= hold.End {
				h.to++
			}
		}
		if h.to == len(steps) && hold.Start <= v.From && v.From < hold.End {
			h.to++
		}
		if step := s.acquiringStep(hold); step >= 0 {
			h.from, h.acquires = step, true
		}
		if h.from < h.to {
			s.holds = append(s.holds, h)
		}
	}
}

// acquiringStep finds the step at which the bar of a hold begins; negative if there is none. A request is shown with
// its reply, which arrives later. If another hold ended in between, a bar from that step would suggest an overlap.
func (s *sequence) acquiringStep(hold checker.Claim) int {
	step := slices.IndexFunc(s.story.Steps, func(step story.Step) bool { return step.Acquired == hold.Acquire })
	if step < 0 || hold.Acquire == 0 || slices.ContainsFunc(s.holds, func(earlier sequenceHold) bool {
		return earlier.to > step && s.story.Steps[step].Time < earlier.end && earlier.end <= hold.Start
	}) {
		return -1
	}
	return step
}

// cites reports whether a step is a request from the line that the cause names.
func (s *sequence) cites(step *story.Step) bool {
	return step.Command != "" && s.story.Conclusion != "" && step.Source.File != "" &&
		step.Source.String() == s.story.Source.String()
}

func (s *sequence) legend() (all []series) {
	for i := range s.story.Steps {
		if step := &s.story.Steps[i]; s.cites(step) {
			all = append(all, series{name: "sent from " + step.Source.String(), line: citedArrow})
		} else if step.Command != "" {
			all = slices.Insert(all, 0, series{name: "request", line: requestArrow}, series{name: "reply", line: replyArrow})
		}
	}
	if len(s.holds) > 0 {
		all = append(all, series{name: s.words.one, fill: grey})
	}
	return all
}

func (s *sequence) table() [][]string {
	rows := [][]string{{"step", "time_s", "machine", "server", "request", "reply", "text"}}
	for i := range s.story.Steps {
		step := &s.story.Steps[i]
		rows = append(rows, []string{
			strconv.Itoa(step.Number), wording.Seconds(int64(step.Time)), machineOf(step), step.Server, step.Command, step.Reply,
			step.Text,
		})
	}
	return rows
}

// remark is what is said of a step beside its request and reply, or all of a step that is no request.
func (s *sequence) remark(step *story.Step) string {
	parts := []string{step.Notes, step.Clock}
	if step.Command == "" {
		parts[0] = step.Who + ": " + step.Text
	} else if step.Who != step.Machine {
		parts = append([]string{step.Who}, parts...)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}
