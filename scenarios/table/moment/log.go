package moment

import (
	"cmp"
	"slices"
)

// Log collects the moments of a run. The zero value is empty.
type Log struct {
	counts   map[Moment]int // by phase and Everywhere
	previous map[stream]string
	latest   map[step]int // the index of its latest repetition; -1 while it has none
	moments  []Moment
}

// Request is one that the actor has sent.
type Request struct {
	Phase Phase
	// Action is the command, with its script if it has one.
	Server, Action string
	// Polls says that the actor is waiting or renewing, so that the number of its requests depends on the time.
	Polls bool
}

type stream struct {
	phase      Phase
	server     string
	everywhere bool
}

// step tells the requests of a loop apart. The GET after a SETNX is another step than the GET after a GETSET.
type step struct {
	stream

	previous, action string
}

// Add counts a request. Of each step of a loop it keeps the first time, and of an acquire also the last, since that
// is the attempt that won.
func (l *Log) Add(r Request) { l.add(r, false) }

// AddEverywhere counts a request to the first of several servers as one to all of them.
func (l *Log) AddEverywhere(r Request) { l.add(r, true) }

func (l *Log) add(r Request, everywhere bool) {
	if l.counts == nil {
		l.counts, l.previous, l.latest = map[Moment]int{}, map[stream]string{}, map[step]int{}
	}
	m, from := Moment{Phase: r.Phase, Everywhere: everywhere}, stream{r.Phase, r.Server, everywhere}
	l.counts[m]++
	m.Number = l.counts[m]
	s := step{from, cmp.Or(l.previous[from], r.Action), r.Action}
	l.previous[from] = r.Action
	switch at, seen := l.latest[s]; {
	case !r.Polls:
	case !seen:
		l.latest[s] = -1
	case r.Phase != Acquire:
		return
	case at < 0:
		l.latest[s] = len(l.moments)
	default:
		l.moments[at] = m
		return
	}
	l.moments = append(l.moments, m)
}

// Moments lists the requests that were kept.
func (l *Log) Moments() []Moment { return slices.SortedFunc(slices.Values(l.moments), Compare) }

// Compare orders moments by their phases and numbers.
func Compare(a, b Moment) int {
	return cmp.Or(slices.Index(Phases, a.Phase)-slices.Index(Phases, b.Phase), a.Number-b.Number,
		cmp.Compare(a.String(), b.String()))
}
