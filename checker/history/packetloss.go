package history

import (
	"sort"
	"time"
)

// Resend is a period in which some dropped packet awaited its retransmission.
type Resend struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Closed says that a connection was closed before its packet had arrived, as after a timeout.
	Closed bool `json:"closed,omitzero"`
}

// Resends are in the order of time, and do not overlap.
type Resends []Resend

// Due returns when a liveness bound that begins at a time is over. No delay has a bound while a packet awaits its
// retransmission, so that time does not count. A connection that was closed meanwhile can leave a key or a session
// behind, like any other fault, so the bound then begins again.
//
// Say a bound of 2 s begins at 1 s, and a packet awaits its retransmission from 2 s to 2.5 s. The bound is over at
// 3.5 s, or at 4.5 s if the sender has closed its connection.
func (all Resends) Due(from, bound time.Duration) time.Duration {
	due := from + bound
	for _, r := range all[sort.Search(len(all), func(i int) bool { return all[i].To > from }):] {
		switch {
		case r.From > due:
			return due
		case r.Closed:
			due = r.To + bound
		default:
			due += r.To - max(r.From, from)
		}
	}
	return due
}
