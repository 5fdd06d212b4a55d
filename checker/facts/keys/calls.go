package keys

import "github.com/picklock-dev/picklock/checker/history"

// None is the position of an event that did not happen.
const None = -1

// Call is one call of a job or a leader loop. Its fields are positions in the history.
type Call struct {
	// Event began it.
	*history.Event

	// End is its return or its crash, and the length of the history while it is open.
	Begin, End int
	// Work is where its first work began, and Stop where it was told to stop.
	Work, Stop int
	Returned   bool
}

// Calls lists the calls in the order in which they began.
func (x *Index) Calls() []*Call { return x.calls }

// CallOf returns the call that an event belongs to; nil if there is none.
func (x *Index) CallOf(e *history.Event) *Call { return x.callByID[e.CallID] }

func (x *Index) addToCall(i int, e *history.Event) {
	switch c := x.CallOf(e); {
	case e.CallID == e.Index:
		c = &Call{Event: e, Begin: i, End: len(x.history.Events), Work: None, Stop: None}
		x.calls, x.callByID[e.CallID] = append(x.calls, c), c
	case c == nil:
	case e.F == history.Acquire && e.Type == history.OK && c.Work == None:
		c.Work = i
	case e.F == history.Stop:
		c.Stop = i
	case (e.F == history.Return || e.F == history.Crash) && c.End > i:
		c.End, c.Returned = i, e.F == history.Return
	}
}

// RunsBeside reports whether another call of the same machine overlaps this one.
func (c *Call) RunsBeside(other *Call) bool {
	return other != c && other.Node == c.Node && other.Begin < c.End && c.Begin < other.End
}
