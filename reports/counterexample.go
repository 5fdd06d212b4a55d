package reports

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/reports/story"
)

// storyDocument is the part of a counterexample that verdict.json keeps, from which its diagram can be drawn.
type storyDocument struct {
	Headline string         `json:"headline"`
	Kind     string         `json:"kind"`
	Key      string         `json:"key"`
	From     time.Duration  `json:"from"`
	To       time.Duration  `json:"to"`
	Cause    string         `json:"cause,omitzero"`
	Omitted  int            `json:"omitted,omitzero"`
	Steps    []stepDocument `json:"steps"`
	File     string         `json:"file,omitzero"`
	Line     int            `json:"line,omitzero"`
}

type stepDocument struct {
	Time    time.Duration `json:"time"`
	Who     string        `json:"who"`
	Machine string        `json:"machine,omitzero"`
	Text    string        `json:"text"`
	Clock   string        `json:"clock,omitzero"`
	Server  string        `json:"server,omitzero"`
	Command string        `json:"command,omitzero"`
	Reply   string        `json:"reply,omitzero"`
	Notes   string        `json:"notes,omitzero"`
	File    string        `json:"file,omitzero"`
	Line    int           `json:"line,omitzero"`

	Acquired   int64         `json:"acquired,omitzero"`
	PollsUntil time.Duration `json:"polls_until,omitzero"`
}

// fileOf omits the directory, so that equal runs give equal bytes on all machines.
func fileOf(s story.Source) string { return s.File[strings.LastIndexByte(s.File, '/')+1:] }

func documentStory(s *story.Story) *storyDocument {
	if s == nil {
		return nil
	}
	v := s.Violation
	d := &storyDocument{
		Headline: s.Headline, Kind: v.Kind, Key: v.Key, From: v.From, To: v.To, Cause: s.Conclusion, Omitted: s.Omitted,
		Steps: []stepDocument{}, File: fileOf(s.Source), Line: s.Source.Line,
	}
	for _, step := range s.Steps {
		d.Steps = append(d.Steps, stepDocument{
			Time: step.Time, Who: step.Who, Machine: step.Machine, Text: step.Text, Clock: step.Clock, Server: step.Server,
			Command: step.Command, Reply: step.Reply, Notes: step.Notes, File: fileOf(step.Source), Line: step.Source.Line,
			Acquired: step.Acquired, PollsUntil: step.PollsUntil,
		})
	}
	return d
}

func (d *storyDocument) story() *story.Story {
	if d == nil {
		return nil
	}
	s := &story.Story{
		Headline: d.Headline, Conclusion: d.Cause, Omitted: d.Omitted, Source: story.Source{File: d.File, Line: d.Line},
		Violation: checker.Violation{Kind: d.Kind, Key: d.Key, From: d.From, To: d.To},
	}
	for i, step := range d.Steps {
		s.Steps = append(s.Steps, story.Step{
			Number: i + 1, Time: step.Time, Who: step.Who, Machine: step.Machine, Text: step.Text, Clock: step.Clock,
			Server: step.Server, Command: step.Command, Reply: step.Reply, Notes: step.Notes,
			Source: story.Source{File: step.File, Line: step.Line}, Acquired: step.Acquired, PollsUntil: step.PollsUntil,
		})
	}
	return s
}
