package page

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// addStory adds the counterexample, and links each step to its event, its messages and its source lines.
func (m *pageMaker) addStory(s *story.Story) {
	out := &spacetime.Story{
		Headline: s.Headline, Mechanism: s.Mechanism, Omitted: s.Omitted, Conclusion: s.Conclusion, Text: s.String(),
		Steps: []spacetime.Step{}, Source: snippet(s.Source),
	}
	out.Flaw = s.Flaw
	for _, fact := range s.Facts {
		out.Facts = append(out.Facts, fact.Text)
	}
	for _, section := range s.Sections {
		out.Sections = append(out.Sections, spacetime.Fact{section.Title, strings.Join(section.Lines, "\n")})
	}
	for _, step := range s.Steps {
		who, _, _ := strings.Cut(step.Who, " (")
		row := m.rowOfIndex(step.Event)
		if request := m.requestOf(&step, row); request != spacetime.None {
			arrival := m.arrivalOf(request)
			out.Messages = append(out.Messages, request, m.replyTo(arrival, step.Time))
			if out.Source != nil && step.Source == s.Source {
				out.Cited = append(out.Cited, request)
			}
			if row == spacetime.None {
				row = request
				if arrival != spacetime.None && m.page.Events[arrival].Time <= step.Time {
					row = arrival
				}
			}
		} else {
			pushes := m.pushesAt(step.Time, m.lane(who))
			out.Messages = append(out.Messages, pushes...)
			if row == spacetime.None {
				row = m.pushOf(&step, pushes)
			}
		}
		out.Steps = append(out.Steps, spacetime.Step{
			Number: step.Number, Time: step.Time, Who: step.Who, Lane: m.lane(who), Clock: step.Clock, Text: step.Text,
			Event: row, Detail: step.Detail, Stale: step.Stale, Source: snippet(step.Source),
		})
	}
	slices.Sort(out.Messages)
	out.Messages = slices.DeleteFunc(slices.Compact(out.Messages), func(row int) bool { return row == spacetime.None })
	m.page.Story = out
	m.markViolation(s)
}

// markViolation frames the time of the violation that the counterexample explains.
func (m *pageMaker) markViolation(s *story.Story) {
	v := &s.Violation
	label, _, _ := strings.Cut(s.Headline, ":")
	m.page.Bands = append(slices.DeleteFunc(m.page.Bands, func(b spacetime.Band) bool {
		return b.Kind == spacetime.Trouble && b.From == v.From
	}), spacetime.Band{Kind: spacetime.Violation, From: v.From, To: max(v.From, v.To), Label: label})
}

// requestOf returns the Send event of a step's request, or None.
func (m *pageMaker) requestOf(step *story.Step, row int) int {
	events := m.page.Events
	if step.Command != "" {
		name, _, _ := strings.Cut(step.Command, " ")
		if send := m.sendOf(step.Machine, step.Server, name, step.Sent, step.Time); send != spacetime.None {
			return send
		}
	}
	// Otherwise it is the request whose arrival at a server caused the step's event.
	for at := row; at != spacetime.None && events[at].Time == events[row].Time; at = events[at].Cause {
		e := &events[at]
		if e.Kind == spacetime.Deliver && !e.Control && e.Lane != spacetime.None && m.page.Lanes[e.Lane].Server {
			return e.Cause
		}
	}
	return spacetime.None
}

// sendOf returns the Send event of a request, or None. Among the messages of one instant it prefers the one that
// arrived when the request was executed, and then one with its command; a pipeline is labelled with its first.
func (m *pageMaker) sendOf(client, server, command string, sent, executed time.Duration) int {
	found := spacetime.None
	for _, send := range slices.Backward(m.sendsAt(sent, m.lane(client), m.lane(server))) {
		if arrival := m.arrivalOf(send); arrival != spacetime.None && m.page.Events[arrival].Time == executed {
			return send
		}
		name, _, _ := strings.Cut(m.page.Events[send].Label, " ")
		if found == spacetime.None || strings.EqualFold(name, command) {
			found = send
		}
	}
	return found
}

// arrivalOf returns the event at which a message was delivered or dropped, or None.
func (m *pageMaker) arrivalOf(send int) int {
	for row := send + 1; row < len(m.page.Events); row++ {
		if e := &m.page.Events[row]; e.Cause == send && (e.Kind == spacetime.Deliver || e.Kind == spacetime.Drop) {
			return row
		}
	}
	return spacetime.None
}

// replyTo returns the Send event of the reply that left when a request was executed, or None.
func (m *pageMaker) replyTo(arrival int, executed time.Duration) int {
	if arrival == spacetime.None || m.page.Events[arrival].Kind == spacetime.Drop {
		return spacetime.None
	}
	e := &m.page.Events[arrival]
	for _, send := range m.sendsAt(executed, e.Lane, e.Peer) {
		if send > arrival {
			return send
		}
	}
	return spacetime.None
}

// pushesAt lists what a server sent to clients at an instant, such as watch events.
func (m *pageMaker) pushesAt(at time.Duration, server int) (rows []int) {
	if server == spacetime.None || !m.page.Lanes[server].Server {
		return nil
	}
	for to, lane := range m.page.Lanes {
		if !lane.Server {
			rows = append(rows, m.sendsAt(at, server, to)...)
		}
	}
	return rows
}

// pushOf picks the message to the client that a server's step names, or None.
func (m *pageMaker) pushOf(step *story.Step, pushes []int) int {
	for _, row := range pushes {
		if slices.Contains(strings.Fields(step.Text), m.page.Lanes[m.page.Events[row].Peer].Name) {
			return row
		}
	}
	return spacetime.None
}

// sendsAt lists the messages with a payload that one lane sent to another at an instant.
func (m *pageMaker) sendsAt(at time.Duration, from, to int) (rows []int) {
	events := m.page.Events
	row := sort.Search(len(events), func(i int) bool { return events[i].Time >= at })
	for ; row < len(events) && events[row].Time == at; row++ {
		if e := &events[row]; e.Kind == spacetime.Send && !e.Control && e.Lane == from && e.Peer == to {
			rows = append(rows, row)
		}
	}
	return rows
}
