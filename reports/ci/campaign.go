package ci

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Schema is the version of the JSON form.
const Schema = "picklock-result/1"

// Campaign is the result of a campaign.
type Campaign struct {
	Schema  string `json:"schema"`
	Version string `json:"version"` // of the program
	// Complete says that the campaign has come to its end, if only by its budget.
	Complete bool   `json:"complete"`
	Stopped  bool   `json:"stopped,omitempty"` // early, by an error that has to be corrected first
	Shard    string `json:"shard,omitempty"`   // such as 2/4
	Result   string `json:"result"`
	ExitCode int    `json:"exit_code"`
	Seeds    int    `json:"seeds"`     // run, over all rows
	AllSeeds int    `json:"all_seeds"` // asked for
	Hash     string `json:"hash"`      // over all runs, 16 hexadecimal digits
	Passed   int    `json:"passed"`
	Failed   int    `json:"failed"`
	LeftOut  int    `json:"left_out"` // rows that neither passed nor failed
	Rows     []Row  `json:"rows"`
	// Defects are those that fail a lock, the worst first, and then the waived and the accepted ones.
	Defects []Defect `json:"defects,omitempty"`
	// Applications has an entry for each job and leader loop.
	Applications []Application `json:"applications,omitempty"`
	// Gaps are what was not checked.
	Gaps []Gap `json:"gaps,omitempty"`
	// Checked has an entry for each user-supplied lock.
	Checked []Checked `json:"checked,omitempty"`
	Now     *Now      `json:"now,omitempty"` // while it runs
}

// Now says how a campaign under way gets on.
type Now struct {
	Speed    int `json:"seeds_per_second"`
	Workers  int `json:"workers"`  // on other machines
	Violated int `json:"violated"` // rows with a violation, finished or not
}

// Row is the result of one implementation in one scenario.
type Row struct {
	Scenario       string `json:"scenario"`
	Implementation string `json:"implementation"`
	Transport      string `json:"transport"`
	Result         string `json:"result"`
	Passed         bool   `json:"passed"`
	// LeftOut says that the row has neither passed nor failed: enough others had failed, an interrupt or the end of
	// the budget came first, or its result is NotChecked.
	LeftOut bool   `json:"left_out,omitempty"`
	Seeds   string `json:"seeds"` // asked for, such as 1-500
	Wanted  int    `json:"wanted"`
	Ran     int    `json:"ran"`
	Hash    string `json:"hash"`
	// Seconds is how long the workers of this command were busy with the row. Only a verbose result has it.
	Seconds float64 `json:"seconds,omitempty"`
	// File is the scenario's, as seen from where the command was run, with slashes.
	File       string            `json:"file"`
	Line       int               `json:"line,omitempty"` // of the implementation in File
	Known      []Known           `json:"known,omitempty"`
	Properties []tally.Property  `json:"properties"`
	Mechanisms []tally.Mechanism `json:"mechanisms"`
	Faults     []tally.Fault     `json:"faults"`
	Drawn      []tally.Drawn     `json:"drawn,omitempty"`
	Cases      []tally.Case      `json:"cases,omitempty"`
	Omissions  []string          `json:"omissions,omitempty"`
	Problems   []Problem         `json:"problems"` // the weightiest first
	// Expected has the bugs that a row found although it passed.
	Expected []Bug `json:"expected,omitempty"`
}

// Bug is a bug pattern or a violated property, with its first seed and the command that makes its counterexample.
type Bug struct {
	Name    string `json:"name"`
	Seed    uint64 `json:"first_seed"`
	Command string `json:"command"`
}

// Found lists the known bugs that showed, each with the first seed that shows it.
func (row *Row) Found() []string {
	var all []string
	for _, m := range row.Mechanisms {
		all = append(all, fmt.Sprintf("%s@%d", m.Name, m.Seed))
	}
	return all
}

// Violated lists the violated properties, each with the first seed that shows it.
func (row *Row) Violated() []string {
	var all []string
	for _, p := range row.Properties {
		if p.First != nil {
			all = append(all, fmt.Sprintf("%s@%d", p.Property, p.Seed))
		}
	}
	return all
}

// Known is an entry of the baseline.
type Known struct {
	Find   string `json:"find"`
	Reason string `json:"reason"`
	Shown  bool   `json:"shown"`
}

// Severity says how much a problem matters.
type Severity string

// The severities: what differs from what was expected, what could not be decided, and what is only to be known.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
	Note    Severity = "note"
)

// Problem is one reason for a row's result.
type Problem struct {
	// Kind names what is the matter, Property what is violated, if it is about that.
	Kind     string   `json:"kind"`
	Property string   `json:"property,omitempty"`
	Severity Severity `json:"severity"`
	Text     string   `json:"text"`
	// Seeds are the ones to run to see it, Command is what runs them; empty = no particular ones.
	Seeds   string `json:"seeds,omitempty"`
	Command string `json:"command,omitempty"`
	// Of a violation that was kept: what happened in one sentence, its folder with slashes, its faults, its whole
	// story, and its diagram in Mermaid's language.
	Sentence string   `json:"sentence,omitempty"`
	Folder   string   `json:"folder,omitempty"`
	Plan     []string `json:"plan,omitempty"`
	Story    string   `json:"-"`
	Diagram  string   `json:"-"`
	// File and Line locate the cause in the lock's source, if that is known.
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
	// Defects names the defects that it comes from.
	Defects []string `json:"defects,omitempty"`
	// Weight orders the problems of all rows; the heaviest is told first.
	Weight int `json:"-"`
	// Repeated says that an earlier row of the lock has a problem with the same cause.
	Repeated bool `json:"-"`
}

// rule names what a problem is about, in one word.
func (p *Problem) rule() string {
	if p.Property != "" {
		return p.Property
	}
	return p.Kind
}

// words are the sentence, where there is one, and the text.
func (p *Problem) words() string { return strings.TrimSpace(p.Sentence + " " + p.Text) }

// WriteJSON writes the campaign as one JSON object.
func WriteJSON(w io.Writer, c *Campaign) error {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(c); err != nil {
		return err
	}
	_, err := io.WriteString(w, visible.JSON(text.String()))
	return err
}

// ReadJSON reads what WriteJSON wrote.
func ReadJSON(r io.Reader) (*Campaign, error) {
	var c Campaign
	decoder := json.NewDecoder(r)
	if err := decoder.Decode(&c); err != nil {
		return nil, fmt.Errorf("the result of a campaign: %w", err)
	}
	if c.Schema = upgrade.Format(c.Schema); c.Schema != Schema {
		return nil, fmt.Errorf("the result of a campaign: its schema is %q and this program reads %q", c.Schema, Schema)
	}
	return &c, nil
}

// placed is a problem with its row.
type placed struct {
	row     *Row
	problem *Problem
	defect  *Defect // nil = the problem is the row's own
}

// location is the line to annotate: in the lock's source if that is known, else in the scenario.
func (x placed) location() (file string, line int) {
	if x.problem.File != "" {
		return x.problem.File, max(x.problem.Line, 1)
	}
	return x.row.File, max(x.row.Line, 1)
}

// problems lists the failing defects, and what else is more than a note about rows that were not left out. The
// weightiest come first.
func (c *Campaign) problems() []placed {
	all := slices.Concat(c.defects(), c.unfinished(), c.doubts())
	for i := range c.Rows {
		for j := range c.Rows[i].Problems {
			p := &c.Rows[i].Problems[j]
			listed := p.Repeated || len(p.Defects) > 0 && len(c.Defects) > 0
			if p.Severity != Note && !c.Rows[i].LeftOut && !listed {
				all = append(all, placed{row: &c.Rows[i], problem: p})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return b.problem.Weight - a.problem.Weight })
	return all
}

// OutOfBudget counts the rows that are left out because the time budget ended before they had tested their lock.
func (c *Campaign) OutOfBudget() (rows int) {
	endedEarly := func(p Problem) bool { return p.Kind == "ended-early" }
	for i := range c.Rows {
		if c.Rows[i].LeftOut && c.Rows[i].Result != NotChecked && slices.ContainsFunc(c.Rows[i].Problems, endedEarly) {
			rows++
		}
	}
	return rows
}
