package story

import (
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

func sourceOf(stack []evidence.Frame) Source {
	if len(stack) == 0 {
		return Source{}
	}
	return Source(stack[0])
}

// lastSource is the line of the last of the steps that matter most.
func lastSource(steps []ranked) (source Source) {
	rank := dropped
	for i := range steps {
		if s := &steps[i]; s.Source.File != "" && s.rank <= rank {
			source, rank = s.Source, s.rank
		}
	}
	return source
}

func (t *teller) abortSource() Source {
	if e := cause.AbortBy(t.c.History, t.violation); e != nil {
		return Source(cause.AbortLine(t.c.History, e))
	}
	return Source{}
}
