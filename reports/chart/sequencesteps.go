package chart

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/story"
)

// sequenceStep is a row of a sequence diagram. The diagram numbers its rows itself.
type sequenceStep struct {
	story.Step

	// shows has the numbers that its steps have in the counterexample. The end of a hold has none.
	shows []int
	// pollers are the machines of a row that joins several steps of polling.
	pollers []string
	// ends is the grant of the hold that ends in this row; 0 = none does.
	ends int64
}

// joinPolling makes one row of each run of steps in which waiters poll.
func joinPolling(steps []story.Step) (rows []sequenceStep) {
	for len(steps) > 0 {
		n := 0
		for n < len(steps) && steps[n].PollsUntil > 0 {
			n++
		}
		if n < 2 {
			rows, steps = append(rows, sequenceStep{Step: steps[0], shows: []int{steps[0].Number}}), steps[1:]
		} else {
			rows, steps = append(rows, pollingRow(steps[:n])), steps[n:]
		}
	}
	return rows
}

func pollingRow(steps []story.Step) sequenceStep {
	row := sequenceStep{Step: story.Step{Time: steps[0].Time}}
	var clients, commands []string
	add := func(to *[]string, word string) {
		if !slices.Contains(*to, word) {
			*to = append(*to, word)
		}
	}
	for i := range steps {
		step := &steps[i]
		command, _, _ := strings.Cut(step.Command, " ")
		add(&commands, command)
		add(&clients, step.Who)
		add(&row.pollers, machineOf(step))
		row.shows, row.PollsUntil = append(row.shows, step.Number), max(row.PollsUntil, step.PollsUntil)
	}
	verb := "poll"
	if len(clients) == 1 {
		verb = "polls"
	}
	row.Who = quantity.List(clients)
	row.Text = fmt.Sprintf("%s until %s (%s)", verb, quantity.Seconds(row.PollsUntil), strings.Join(commands, ", "))
	return row
}

var endings = map[timeline.Ending]string{
	timeline.EndsReleased: "begins to release", timeline.EndsRefused: "learns that it holds nothing",
	timeline.EndsExpired: "its hold reaches its deadline", timeline.EndsLost: "learns of the loss",
	timeline.EndsCrashed: "crashes",
}

// markEnd gives a hold that ends among the steps a row at which it does. It adds one if the counterexample has none.
func (s *sequence) markEnd(lock *chronicle.Lock, hold checker.Claim) {
	if hold.Ending == timeline.EndsNot || s.reachesViolation(hold) {
		return
	}
	machine := lock.Machine(hold.Process)
	next := 0
	for next < len(s.steps) && s.steps[next].Time <= hold.End {
		step := &s.steps[next]
		if step.Time == hold.End && step.Command == "" && step.Acquired != hold.Acquire && machineOf(&step.Step) == machine {
			step.ends = hold.Acquire
			return
		}
		next++
	}
	text := cmp.Or(s.words.end, endings[hold.Ending])
	end := story.Step{Time: hold.End, Who: lock.Name(hold.Process), Machine: machine, Text: text}
	s.steps = slices.Insert(s.steps, next, sequenceStep{Step: end, ends: hold.Acquire})
}

// reachesViolation reports whether a hold lasts beyond all steps, and into the violation.
func (s *sequence) reachesViolation(hold checker.Claim) bool {
	steps, from := s.story.Steps, s.story.Violation.From
	return steps[len(steps)-1].Time <= hold.End && hold.Start <= from && from < hold.End
}

var (
	stepReference = regexp.MustCompile(`\(steps? [\d, and]+\)`)
	wholeNumber   = regexp.MustCompile(`\d+`)
)

// renumbered gives the steps that a cause cites the numbers of their rows.
func (s *sequence) renumbered(cause string) string {
	return stepReference.ReplaceAllStringFunc(cause, func(reference string) string {
		return wholeNumber.ReplaceAllStringFunc(reference, func(digits string) string {
			n, _ := strconv.Atoi(digits) // one that is too large is in no row
			return strconv.Itoa(1 + slices.IndexFunc(s.steps, func(row sequenceStep) bool {
				return slices.Contains(row.shows, n)
			}))
		})
	})
}

// sourceLine matches a place in the lock's code, with the words that attach it to a sentence.
var sourceLine = regexp.MustCompile(` \([\w.-]+\.[a-z]+:\d+\)|(,| at| in| from) [\w.-]+\.[a-z]+:\d+`)

// withoutSourceLines is for a reader who does not have the lock's code.
func withoutSourceLines(told story.Story) *story.Story {
	told.Steps = slices.Clone(told.Steps)
	texts := []*string{&told.Headline, &told.Conclusion}
	for i := range told.Steps {
		texts = append(texts, &told.Steps[i].Notes)
		if told.Steps[i].Command == "" {
			texts = append(texts, &told.Steps[i].Text)
		}
	}
	for _, text := range texts {
		*text = sourceLine.ReplaceAllString(*text, "")
	}
	return &told
}
