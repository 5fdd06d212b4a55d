package ci

import (
	"fmt"
	"slices"
)

// NotChecked is the result of a row that injected none of its faults. Such a row is left out: it has not passed, and
// it does not keep the campaign from passing.
const NotChecked = "not checked"

// Gap is something that the campaign was to check and did not.
type Gap struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
	// Implementation is empty if the gap concerns the whole campaign.
	Implementation string `json:"implementation,omitempty"`
	// Rows are the indexes of the rows that it concerns.
	Rows []int `json:"rows"`
	// Blocking says that the result cannot be a pass. Any other gap only narrows what a pass covers.
	Blocking bool `json:"blocking"`
	// Properties are those that no run could have broken.
	Properties []string `json:"properties,omitempty"`
}

// Checked lists the properties of a user-supplied lock that some run could have broken.
type Checked struct {
	Implementation string   `json:"implementation"`
	Properties     []string `json:"properties"`
	// Conditions say what a pass rests on. Any other result has none.
	Conditions []string `json:"conditions,omitempty"`
}

// words starts with the lock, if the gap has one.
func (g *Gap) words() string {
	if g.Implementation == "" {
		return g.Text
	}
	return g.Implementation + ": " + g.Text
}

// unfinished has a problem for each blocking gap whose rows are left out, so that no failed row reports it.
func (c *Campaign) unfinished() (all []placed) {
	for _, g := range c.Gaps {
		if !g.Blocking || len(g.Rows) == 0 || g.Rows[0] < 0 || g.Rows[0] >= len(c.Rows) {
			continue
		}
		if row := &c.Rows[g.Rows[0]]; row.LeftOut {
			all = append(all, placed{row: row, problem: &Problem{Kind: g.Kind, Severity: Warning, Text: g.Text}})
		}
	}
	return all
}

// Unknown reports whether the campaign has neither passed nor found anything wrong.
func (c *Campaign) Unknown() bool { return c.Result == "unknown" || c.Result == "nothing ran" }

// NotChecked counts the rows with that result.
func (c *Campaign) NotChecked() int {
	return len(slices.DeleteFunc(slices.Clone(c.Rows), func(row Row) bool { return row.Result != NotChecked }))
}

// Closing is the line that says how many rows passed and failed. It goes on only if the result is unknown.
func (c *Campaign) Closing() string {
	line := fmt.Sprintf("%d passed, %d failed", c.Passed, c.Failed)
	if !c.Unknown() {
		return line
	}
	if n := c.LeftOut - c.NotChecked(); n > 0 {
		line += fmt.Sprintf(", %d unfinished", n)
	}
	return line + "; the result is unknown"
}
