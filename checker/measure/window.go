package measure

import "time"

// Window has what is needed to check that a steady state was measured for long enough.
type Window struct {
	// Rounds is the number of grants per contender, rounded down.
	Rounds int `json:"rounds"`
	// Queued and Waited are the two sides of Little's law, times the length of the window. Queued is the integral of the
	// number of waiters. Waited is the number of waits that began, times their estimated mean. It is too small if the
	// window is too short to show how long waits last.
	Queued time.Duration `json:"queued"`
	Waited time.Duration `json:"waited"`
	// Cut says what stopped the run before it had made its grants; "" if nothing did.
	Cut Cut `json:"cut,omitempty"`
}

// ObeysLittlesLaw reports whether its two sides agree within a tenth.
func (w *Window) ObeysLittlesLaw() bool { return (w.Waited - w.Queued).Abs() <= w.Queued/10 }

// Cut is a reason why a run under load was stopped early.
type Cut string

// The reasons for a short window.
const (
	CutByEventLimit Cut = "event-limit"
	CutByStall      Cut = "stall"
)

// littlesLaw returns Window.Queued and Window.Waited for the time after from.
func (r *Run) littlesLaw(from time.Duration) (queued, waited time.Duration) {
	var ended, open Distribution
	for i := range r.Calls {
		c := &r.Calls[i]
		if !c.Acquires() {
			continue
		}
		queued += max(c.Time+c.Took-max(c.Time, from), 0)
		if c.Time >= from && c.Outcome == Open {
			open = append(open, int64(c.Took))
		} else if c.Time >= from {
			ended = append(ended, int64(c.Took))
		}
	}
	mean, _ := (&Waiting{Merge(ended), Merge(open)}).Mean()
	return queued, time.Duration(len(ended)+len(open)) * mean
}
