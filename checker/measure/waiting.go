package measure

import "time"

// Waiting is how long some calls waited: those that got the lock, and those that did not.
type Waiting struct {
	Granted    Distribution `json:"granted,omitempty"`
	Unfinished Distribution `json:"unfinished,omitempty"`
}

// Mean is the area under the Kaplan-Meier curve, up to the longest wait. It is too low if that wait is unfinished.
// There is none without a wait, or if w is nil.
func (w *Waiting) Mean() (mean time.Duration, known bool) {
	if w == nil {
		return 0, false
	}
	const whole = 1 << 30
	surviving, before := time.Duration(whole), int64(0)
	granted, all := w.Granted, Merge(w.Granted, w.Unfinished)
	for i, took := range all {
		step := time.Duration(took - before)
		mean += step/whole*surviving + step%whole*surviving/whole
		before = took
		if len(granted) > 0 && granted[0] == took {
			surviving -= surviving / time.Duration(len(all)-i)
			granted = granted[1:]
		}
	}
	return mean, len(all) > 0
}

// waiting measures the acquires that a test selects.
func (r *Run) waiting(selects func(*Call) bool) *Waiting {
	w := &Waiting{}
	for i := range r.Calls {
		switch c := &r.Calls[i]; {
		case !c.Acquires() || c.Outcome == Reentered || !selects(c):
		case c.Outcome == Done:
			w.Granted = append(w.Granted, int64(c.Took))
		case c.Waits():
			w.Unfinished = append(w.Unfinished, int64(c.Took))
		}
	}
	return &Waiting{Merge(w.Granted), Merge(w.Unfinished)}
}

func anyCall(*Call) bool { return true }

// Waits is how long those waited who got a lock.
func (r *Run) Waits() Distribution { return r.waiting(anyCall).Granted }

// Unfinished is how long those had waited who gave up, failed, crashed or were still waiting at the end.
func (r *Run) Unfinished() Distribution { return r.waiting(anyCall).Unfinished }
