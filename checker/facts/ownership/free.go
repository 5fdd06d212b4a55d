package ownership

import "time"

// FreeFrom is when the last tenure of a lock key ends, or keys.Forever if one stands. It is 0 if there was none.
func (r *Record) FreeFrom() (end time.Duration) {
	for _, t := range r.Tenures() {
		if r.IsLock(t) {
			end = max(end, t.End)
		}
	}
	return end
}
