package ci

// Defect is a defect or a warning of one lock, over all its rows.
type Defect struct {
	Name           string `json:"name"`
	Implementation string `json:"implementation"`
	Status         string `json:"status"` // new, new-signature, more-frequent, gone or accepted
	Seeds          int    `json:"seeds"`  // that show it
	About          string `json:"about,omitempty"`
	Source         string `json:"source,omitempty"` // such as lock.go:34
	Reason         string `json:"reason,omitempty"` // for which it is accepted
	// Signatures are those that occurred, as an entry lists them. Under the status new-signature, they and Seeds
	// are only the new ones.
	Signatures string `json:"signatures,omitempty"`
	// Needs is the least that a run needed to show it, as an entry says it.
	Needs string `json:"needs,omitempty"`
	// Note says what has changed about an accepted defect without failing the lock.
	Note string `json:"note,omitempty"`
	// Row is the index of the row with its first seed.
	Row int `json:"row"`
	// Problem is nil if the defect is accepted.
	Problem *Problem `json:"problem,omitempty"`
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
