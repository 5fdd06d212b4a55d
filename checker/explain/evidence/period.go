package evidence

import (
	"slices"
	"time"
)

// Period is a time in which something hindered a machine. To is 0 if that lasted to the end.
type Period struct {
	Machine  string
	From, To time.Duration
	Source   Frame `json:",omitzero"`
}

// Covers reports whether it hindered a machine at an instant.
func (p Period) Covers(machine string, at time.Duration) bool {
	return p.Machine == machine && p.From <= at && (p.To == 0 || at < p.To)
}

// Periods has at most one open period for each machine.
type Periods []Period

// Begin opens a period, unless its machine has an open one.
func (all *Periods) Begin(p Period) {
	if all.open(p.Machine) == nil {
		*all = append(*all, p)
	}
}

// End closes the open period of a machine, if it has one.
func (all *Periods) End(machine string, at time.Duration) {
	if p := all.open(machine); p != nil {
		p.To = max(at, 1)
	}
}

func (all *Periods) open(machine string) *Period {
	for i, p := range slices.Backward(*all) {
		switch {
		case p.Machine != machine:
		case p.To == 0:
			return &(*all)[i]
		default:
			return nil
		}
	}
	return nil
}
