package ci

import (
	"time"

	"github.com/picklock-dev/picklock/checker/tally"
)

// Application says what a job or a leader loop declared and did, over all its rows.
type Application struct {
	Implementation string `json:"implementation"`
	// Row is the index of its first row.
	Row   int         `json:"row"`
	Times []Time      `json:"times"`
	Calls tally.Calls `json:"calls"`
	// Doubts put its result in question, without changing it.
	Doubts []Doubt `json:"doubts,omitempty"`
}

// Time is a declared option.
type Time struct {
	Name  string        `json:"name"`
	Value time.Duration `json:"value"`
}

// Doubt is a sign that the test does not run the application as production does.
type Doubt struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

// The kinds of doubts.
const (
	NeverCompletes = "never-completes"
	LeaseDiffers   = "lease-differs"

	PrivateDatabase  = "private-database"
	InvariantIgnored = "invariant-ignored"
)

// doubts places those of all applications.
func (c *Campaign) doubts() (all []placed) {
	for _, a := range c.Applications {
		if a.Row < 0 || a.Row >= len(c.Rows) {
			continue
		}
		for _, d := range a.Doubts {
			p := &Problem{Kind: d.Kind, Severity: Warning, Text: d.Text, File: d.File, Line: d.Line}
			all = append(all, placed{row: &c.Rows[a.Row], problem: p})
		}
	}
	return all
}
