package ci

import (
	"fmt"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Defect is a defect or a warning of one lock, over all its rows.
type Defect struct {
	Name           string `json:"name"`
	Implementation string `json:"implementation"`
	Status         string `json:"status"` // new, new-signature, more-frequent, regression, gone, waived or accepted
	Seeds          int    `json:"seeds"`  // that show it
	About          string `json:"about,omitempty"`
	Source         string `json:"source,omitempty"` // such as lock.go:34
	Reason         string `json:"reason,omitempty"` // for which it is accepted
	// Signatures are those that occurred, as an entry lists them. Under the status new-signature, they and Seeds
	// are only the new ones.
	Signatures string `json:"signatures,omitempty"`
	// Needs is the least that a run needed to show it, as an entry says it.
	Needs string `json:"needs,omitempty"`
	// Level is critical, high, medium or low. It follows from Effect and Precondition, which Impact puts into words.
	// Warnings and the results of earlier releases have none of these.
	Level        string `json:"level,omitempty"`
	Effect       string `json:"effect,omitempty"`
	Precondition string `json:"precondition,omitempty"`
	Impact       string `json:"impact,omitempty"`
	// Fix says what to change.
	Fix string `json:"fix,omitempty"`
	// Part numbers the defects of one lock that share a name and need different fixes, from 1. It is 0 if there is one.
	Part int `json:"part,omitempty"`
	// Identity tells it from other defects of its name, and stays the same when one of them is fixed. It can be empty.
	Identity string `json:"identity,omitempty"`
	// Under and UnderPart identify the defect of the same lock whose fix should also remove this one.
	Under     string `json:"under,omitempty"`
	UnderPart int    `json:"under_part,omitempty"`
	// Note says what has changed about an accepted defect without failing the lock.
	Note string `json:"note,omitempty"`
	// Row is the index of the row with the seed of its counterexample.
	Row int `json:"row"`
	// Problem is nil if the defect is accepted, and a warning if it is waived.
	Problem *Problem `json:"problem,omitempty"`
}

// Fails reports whether the defect keeps its lock from passing.
func (d Defect) Fails() bool { return d.Problem != nil && d.Status != "waived" }

// label is unique among the defects of a lock. Tools that track results by name know the first part by that alone.
func (d Defect) label() string {
	if d.Part > 1 {
		return fmt.Sprintf("%s #%d", d.Name, d.Part)
	}
	return d.Name
}

// rating is the level with its reason; "" if there is none.
func (d Defect) rating() string {
	if d.Level == "" {
		return ""
	}
	return d.Level + ": " + d.Impact
}

// advice has the lines that follow the message of a defect's problem.
func (x placed) advice() (text string) {
	d := x.defect
	if d == nil {
		return ""
	}
	if d.Level != "" {
		text = "\nLevel " + visible.Line(d.rating())
	}
	if d.Under != "" {
		text += "\nIt can follow from " + visible.Line(d.Under) + "; fix that first."
	}
	if d.Fix != "" {
		return text + "\nFix: " + visible.Line(d.Fix)
	}
	return text
}

// defects places the problems of the defects.
func (c *Campaign) defects() (all []placed) {
	for i := range c.Defects {
		if d := &c.Defects[i]; d.Problem != nil && 0 <= d.Row && d.Row < len(c.Rows) {
			all = append(all, placed{&c.Rows[d.Row], d.Problem, d})
		}
	}
	return all
}

// title names what a problem is about: its defect, or else its rule.
func (x placed) title() string {
	if x.defect != nil {
		return x.defect.Name
	}
	return x.problem.rule()
}
