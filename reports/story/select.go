package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// The ranks of steps: how much the story needs them. The higher ranks go first when there are too many.
const (
	vital     = iota // what the violation and the finding name, and the first cause
	important        // what became of the record, faults, unknown answers
	telling          // who was let in, whose lease ended
	rounding         // calls, refusals, writes
	aside            // holds, also of those involved, in which nothing happened that the violation is about
	dropped          // left out
)

// ranked is a step that may become part of the story.
type ranked struct {
	Step

	order int // among steps of one instant, see orderOf
	rank  int
	// essential steps are never omitted: the faults, and the entries that the cause cites.
	essential, fault bool
	// entries are those that the step shows, and repeated the ones that it only counts.
	entries, repeated []*ledger.Entry
	found             []*ledger.Version // the data that its entries found
	role              role
	returned          int64    // the event of a return that its notes show; 0 = none
	call              int      // the call that it is part of, unless its role is other
	label             string   // in front of the text: the method that sent a request
	notes             []string // behind the text
	stack, caller     []evidence.Frame
	// shape is equal for steps that repeat each other. A turning point, such as a key that is deleted, ends a repetition.
	shape   string
	turning bool
	repeats int
	lastAt  time.Duration // of the last repetition, or of the last server's reply
	votes   []vote
}

// role is the part that a step plays in a call.
type role int

const (
	other role = iota
	invocation
	request
	response
)

// vote is one server's reply to a request that went to several.
type vote struct{ server, reply string }

// orderOf is the order of the event at a position. Even numbers are left for what happens between events.
func orderOf(position int) int { return 2*position + 1 }

// onTime is how long a request takes that nothing holds up.
const onTime = 10 * time.Millisecond

// candidates lists the steps in order, condensed.
func (t *teller) candidates() []ranked {
	if len(t.c.Events) == 0 {
		return nil
	}
	steps := slices.Concat(t.eventSteps(), t.faultEnds(), t.holdEnds(), t.leaseEnds(), t.requestSteps(), t.blockedSteps())
	steps = slices.DeleteFunc(steps, func(s ranked) bool { return s.Time > t.until() })
	slices.SortStableFunc(steps, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.order, b.order))
	})
	steps = foldRepeats(joinCalls(joinVotes(steps)))
	if n := len(steps) - 1; n > 0 && steps[n].role == invocation && steps[n].rank != vital && steps[n].Time == t.until() {
		steps = steps[:n] // the workload's next call, in the instant of the violation
	}
	preferNew(steps)
	return steps
}

func withoutDropped(steps []ranked) []ranked {
	return slices.DeleteFunc(steps, func(s ranked) bool { return s.rank == dropped })
}

// absorb makes a step stand for another as well.
func (s *ranked) absorb(o *ranked) {
	s.rank, s.turning, s.essential = min(s.rank, o.rank), s.turning || o.turning, s.essential || o.essential
	o.rank = dropped
}

// joinVotes makes one step of what happens on several servers at once.
func joinVotes(steps []ranked) []ranked {
	for i := range steps {
		s := &steps[i]
		for k := i + 1; s.votes != nil && s.rank != dropped && k < len(steps) && steps[k].Time-s.Time <= onTime; k++ {
			o := &steps[k]
			if o.rank == dropped || o.votes == nil || o.Command != s.Command || o.Text != s.Text ||
				s.Command != "" && o.Who != s.Who || o.Source != s.Source || !slices.Equal(o.notes, s.notes) ||
				slices.ContainsFunc(s.votes, func(v vote) bool { return v.server == o.Server }) ||
				overtakes(o, steps[i+1:k]) {
				continue
			}
			if o.Detail != s.Detail {
				s.Detail = "" // it would be true of one server only
			}
			s.votes, s.lastAt = append(s.votes, o.votes...), o.Time
			s.entries, s.found = append(s.entries, o.entries...), append(s.found, o.found...)
			s.absorb(o)
		}
		slices.SortFunc(s.votes, func(a, b vote) int { return strings.Compare(a.server, b.server) })
	}
	return withoutDropped(steps)
}

// overtakes reports whether showing a step ahead of others would change the order of its server, where that matters.
func overtakes(s *ranked, others []ranked) bool {
	e := s.entries[0]
	return slices.ContainsFunc(others, func(o ranked) bool {
		return o.rank != dropped && slices.ContainsFunc(o.entries, func(earlier *ledger.Entry) bool {
			return earlier.Server == e.Server && len(earlier.Changes)+len(e.Changes) > 0
		})
	})
}

// joinCalls lets the first request of a call stand for its invocation, and the last one for its return, where they
// follow each other at once.
func joinCalls(steps []ranked) []ranked {
	latest := map[int]int{} // step, by call
	turned := none          // the latest turning point
	for i := range steps {
		s := &steps[i]
		if k, known := latest[s.call]; known && s.role != other && s.Time-max(steps[k].Time, steps[k].lastAt) <= onTime {
			switch before := &steps[k]; {
			case before.role == invocation:
				s.absorb(before)
			case before.role == request && s.role == response && turned <= k && s.Clock == "" &&
				(before.caller == nil || s.rank > important || s.turning): // another goroutine's request need not explain it
				before.notes, before.Acquired = append(before.notes, s.Text), s.Acquired
				before.returned = s.Event
				before.absorb(s)
			}
		}
		if s.role != other && s.rank != dropped {
			latest[s.call] = i
		}
		if s.turning && s.rank == dropped {
			turned = latest[s.call]
		} else if s.turning {
			turned = i
		}
	}
	return withoutDropped(steps)
}

// varying matches what differs between repetitions: times, TTLs, sequence numbers and tokens.
var varying = regexp.MustCompile(`\w+\.\.(#\d+)?|\d[\d.]+`)

// foldRepeats makes one step of polling, renewals and retries.
func foldRepeats(steps []ranked) []ranked {
	first := map[string]int{}
	for i := range steps {
		s := &steps[i]
		s.shape = s.Who + s.shape + varying.ReplaceAllString(fmt.Sprint(s.label, s.Text, s.Reply, s.notes, s.votes), "#")
		if k, seen := first[s.shape]; seen && s.rank != vital && !s.essential {
			steps[k].repeats++
			steps[k].repeated = append(steps[k].repeated, s.entries...)
			steps[k].lastAt = s.Time
			steps[k].absorb(s)
			continue
		}
		if s.turning {
			clear(first)
		}
		first[s.shape] = i
	}
	return withoutDropped(steps)
}

// preferNew has a long counterexample keep one step of each shape before it keeps a second.
func preferNew(steps []ranked) {
	seen := map[string]bool{}
	for i := range steps {
		s := &steps[i]
		shape := fmt.Sprint(s.shape, s.repeats > 0)
		if !s.turning {
			shape = strings.TrimPrefix(shape, s.Who)
		}
		if seen[shape] && s.rank != vital {
			s.rank = max(s.rank, rounding)
		}
		seen[shape] = seen[shape] || s.rank < rounding
	}
}

// finished is the step with its whole text.
func (s *ranked) finished() Step {
	step, notes := s.Step, s.notes
	var servers, replies []string
	for _, v := range s.votes {
		servers, replies = append(servers, v.server), append(replies, v.server+": "+v.reply)
	}
	switch {
	case s.Command != "":
		step.Reply = cmp.Or(strings.Join(replies, ", "), s.Reply)
		step.Text = s.Command + " -> " + step.Reply
	case len(servers) > 1:
		notes = append(notes, "on "+quantity.List(servers))
	}
	if s.label != "" {
		step.Text = s.label + ": " + step.Text
	}
	if s.isPolling() {
		step.PollsUntil = s.lastAt
	}
	if s.repeats > 0 {
		notes = append(notes, fmt.Sprintf("%d more like it until %s", s.repeats, quantity.Seconds(s.lastAt)))
	}
	if step.Notes = strings.Join(notes, "; "); len(notes) > 0 {
		step.Text += " (" + step.Notes + ")"
	}
	return step
}

// isPolling reports whether a step stands for the repeated requests of an acquire that have changed nothing.
func (s *ranked) isPolling() bool {
	matters := func(e *ledger.Entry) bool { return len(e.Versions) > 0 || e.Op == ledger.None }
	return s.repeats > 0 && s.Command != "" && s.Acquired == 0 && s.returned == 0 && !s.essential &&
		!slices.ContainsFunc(slices.Concat(s.entries, s.repeated), matters)
}
