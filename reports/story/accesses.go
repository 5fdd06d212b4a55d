package story

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/cause"
)

// withAccesses gives a cause that has nothing to say the last reads and writes, so that the steps show them too. That
// of a lock has its last replies already.
func (d *dataLog) withAccesses(c cause.Cause) cause.Cause {
	says := slices.ContainsFunc(c.Clauses, func(x cause.Clause) bool {
		return x.Fact != cause.Broken && x.Fact != cause.Preempted
	})
	if !says && c.Kind == nil && d.t.c.Header.Function() != "" {
		c.Clauses = append(d.LastAccesses(d.t.violation), c.Clauses...)
	}
	return c
}

// markStaleRead flags the step whose value another call changed before it was used.
func markStaleRead(steps []ranked, c cause.Cause) {
	i := slices.IndexFunc(c.Clauses, func(x cause.Clause) bool {
		return x.Fact == cause.DataRead || x.Fact == cause.Outdated
	})
	if i < 0 || c.Kind == nil {
		return
	}
	for k, read := 0, c.Clauses[i]; k < len(steps); k++ {
		if s := &steps[k]; read.Request != nil {
			s.Stale = slices.Contains(s.entries, read.Request)
		} else {
			s.Stale = s.Event == read.Event.Index
		}
	}
}
