package mechanism

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/cause"
)

// isOpaque reports whether nobody can read the lock's records.
func (l *lock) isOpaque() bool {
	return len(l.facts) == 0 && slices.ContainsFunc(l.requests, func(r *history.Event) bool { return r.Call != 0 })
}

// inferred lists the bug patterns that the writes of a user-supplied lock show, the best first.
func (l *lock) inferred(tl *checker.Timeline, v checker.Violation) (found []*Finding) {
	if l.data == nil {
		l.data = cause.Join(tl, v.Key, cause.Writes(tl, v.Key))
	}
	c := l.data.Explain(v)
	var events []*history.Event
	for _, e := range c.Entries() {
		if at, known := tl.Position(e.After + 1); known && e.IsRequest() {
			events = append(events, &tl.Events[at])
		}
	}
	for _, e := range []*history.Event{c.Call, c.Fault} {
		if e != nil {
			events = append(events, e)
		}
	}
	blamed := ""
	if e := c.Request; e != nil {
		blamed = fmt.Sprintf(": the %s of %s at %s", e.Args[0], tl.Name(e.Process), rounded(e.Time))
	}
	for _, code := range c.Patterns {
		m, _ := Named(code)
		found = append(found, finding(m, events, "%s%s", c.Kind.About, blamed))
	}
	return found
}
