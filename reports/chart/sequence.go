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
	steps            []sequenceStep
	clients, servers []string
	holds            []sequenceHold
	words            holdWords
}

// sequenceHold is a hold between two rows. It begins above the row from, or in it if that row acquires. It ends in the
// row to, or if it goes on, below all rows. The row after the last step is that of the violation.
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
	draw := func(told *story.Story, blamed string) *Figure {
		s := newSequence(told, lock, wordsOf(&sample.Header))
		f := &Figure{
			title: "Counterexample" + ofRun(&sample.Header), diagram: s, series: s.legend(blamed), rows: s.table(),
			caption: "Steps are in the order of execution; vertical distance is not time. " +
				"Only requests to the servers that keep the lock are drawn.",
		}
		if told.Omitted > 0 {
			f.caption += " Omitted: " + quantity.Plural(told.Omitted, "step") + "."
		}
		if told.Conclusion != "" {
			f.caption += " Cause: " + s.renumbered(told.Conclusion) + "."
		}
		return f
	}
	f := draw(told, "sent from "+told.Source.String())
	f.printed = draw(withoutSourceLines(*told), "request at fault")
	return f, nil
}

func newSequence(told *story.Story, lock *chronicle.Lock, words holdWords) *sequence {
	s := &sequence{story: told, steps: joinPolling(told.Steps), words: words}
	s.findLanes(lock)
	first, last := told.Steps[0].Time, max(told.Violation.From, told.Steps[len(told.Steps)-1].Time)
	holds := slices.DeleteFunc(slices.Clone(lock.Holds), func(hold checker.Claim) bool {
		return !slices.Contains(s.clients, lock.Machine(hold.Process)) || hold.End < first || hold.Start > last
	})
	holds = slices.DeleteFunc(holds, s.isBetweenSteps)
	for _, hold := range holds {
		s.markEnd(lock, hold)
	}
	for i := range s.steps {
		s.steps[i].Number = i + 1
	}
	for _, hold := range holds {
		s.addHold(lock, hold)
	}
	return s
}

// isBetweenSteps reports whether a hold was omitted from the counterexample: no step is its grant, or lies within it.
func (s *sequence) isBetweenSteps(hold checker.Claim) bool {
	return !s.reachesViolation(hold) && !slices.ContainsFunc(s.steps, func(step sequenceStep) bool {
		return step.Acquired == hold.Acquire || hold.Start < step.Time && step.Time <= hold.End
	})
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

func (s *sequence) addHold(lock *chronicle.Lock, hold checker.Claim) {
	h := sequenceHold{client: slices.Index(s.clients, lock.Machine(hold.Process)), end: hold.End}
	h.to = slices.IndexFunc(s.steps, func(step sequenceStep) bool { return step.ends == hold.Acquire })
	if h.to < 0 {
		h.to = len(s.steps) + 1
	}
	for h.from < min(h.to, len(s.steps)) && s.steps[h.from].Time <= hold.Start {
		h.from++
	}
	if step := s.acquiringStep(hold); step >= 0 {
		h.from, h.acquires = step, true
	}
	s.holds = append(s.holds, h)
}

// acquiringStep finds the step at which the bar of a hold begins; negative if there is none. A request is shown with
// its reply, which arrives later. If another hold ended in between, a bar from that step would suggest an overlap.
func (s *sequence) acquiringStep(hold checker.Claim) int {
	step := slices.IndexFunc(s.steps, func(step sequenceStep) bool { return step.Acquired == hold.Acquire })
	if step < 0 || hold.Acquire == 0 || slices.ContainsFunc(s.holds, func(earlier sequenceHold) bool {
		return earlier.to > step && s.steps[step].Time < earlier.end && earlier.end <= hold.Start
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

// legend calls the requests that the cause cites blamed.
func (s *sequence) legend(blamed string) (all []series) {
	for i := range s.steps {
		if step := &s.steps[i].Step; s.cites(step) {
			all = append(all, series{name: blamed, line: citedArrow})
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
	rows := [][]string{{"step", "time_s", "machine", "server", "request", "reply", "text", "counterexample_steps"}}
	for i := range s.steps {
		step := &s.steps[i]
		rows = append(rows, []string{
			strconv.Itoa(step.Number), wording.Seconds(int64(step.Time)), machineOf(&step.Step), step.Server, step.Command,
			step.Reply, step.Text, strings.Trim(fmt.Sprint(step.shows), "[]"),
		})
	}
	return rows
}

// remark is what is said of a step beside its request and reply, or all of a step that is no request.
func (s *sequence) remark(step *sequenceStep) string {
	if step.pollers != nil {
		return step.Who + " " + step.Text
	}
	parts := []string{step.Notes, step.Clock}
	if step.Command == "" {
		parts[0] = step.Who + ": " + step.Text
	} else if step.Who != step.Machine {
		parts = append([]string{step.Who}, parts...)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}
