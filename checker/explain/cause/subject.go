package cause

import (
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// explainer is how the violations of one subject are explained.
type explainer struct {
	find func(*analysis) []Clause
	// fallback lists the facts to report when find has none.
	fallback func(*analysis) []Clause
	// lasting says that a call is meant to run until it is stopped.
	lasting bool
	// exclusive says that one key has one holder, even if calls name several inputs.
	exclusive bool
}

func explainerOf(h *history.Header) explainer {
	nothing := func(*analysis) []Clause { return nil }
	return subject.Table[explainer]{
		Lock: explainer{find: (*analysis).ofLock, fallback: (*analysis).lastReplies},
		Job:  explainer{find: (*analysis).ofFunction, fallback: nothing, exclusive: true},
		Loop: explainer{find: (*analysis).ofFunction, fallback: nothing, lasting: true},
	}.For(subject.Of(h))
}
