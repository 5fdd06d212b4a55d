package tally

import "slices"

// Case counts the runs of one enumerated case: a step of the program under a disturbance.
type Case struct {
	Name string `json:"name"`
	Role string `json:"role"`
	// Step and Source are empty for a role without a disturbance.
	Step        string `json:"step,omitempty"`
	Source      string `json:"source,omitempty"`
	Disturbance string `json:"disturbance"`
	// Under names the case in which the step first appeared, if no undisturbed run has it.
	Under string `json:"under,omitempty"`
	// Seed is the first that ran it.
	Seed uint64 `json:"seed"`
	// Reached counts the runs in which the disturbance met the step, and Violated those that violated a property.
	Reached  int `json:"reached"`
	Violated int `json:"violated"`
}

// StepRow is a step with its case under each disturbance; nil where there is none.
type StepRow struct {
	Role, Step, Source string
	Cases              []*Case
}

// StepTable arranges cases as steps against disturbances.
func StepTable(cases []Case) (disturbances []string, rows []StepRow) {
	for _, c := range cases {
		if c.Step != "" && !slices.Contains(disturbances, c.Disturbance) {
			disturbances = append(disturbances, c.Disturbance)
		}
	}
	for i, c := range cases {
		if c.Step == "" {
			continue
		}
		k := slices.IndexFunc(rows, func(r StepRow) bool { return r.Role == c.Role && r.Step == c.Step })
		if k < 0 {
			k, rows = len(rows), append(rows, StepRow{c.Role, c.Step, c.Source, make([]*Case, len(disturbances))})
		}
		rows[k].Cases[slices.Index(disturbances, c.Disturbance)] = &cases[i]
	}
	return disturbances, rows
}

// Result is "passed", "violated" or "not reached", and "" for nil.
func (c *Case) Result() string {
	switch {
	case c == nil:
		return ""
	case c.Violated > 0:
		return "violated"
	case c.Reached > 0:
		return "passed"
	}
	return "not reached"
}

// JoinCases adds the results of further seeds to a list of cases.
func JoinCases(all, more []Case) []Case {
	for _, next := range more {
		if i := slices.IndexFunc(all, func(c Case) bool { return c.Name == next.Name }); i >= 0 {
			all[i].Reached += next.Reached
			all[i].Violated += next.Violated
		} else {
			all = append(all, next)
		}
	}
	return all
}
