package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

func accessText(e *history.Event) string {
	key, value := clip(e.Key, 60), cmp.Or(clip(e.Value, 60), "nothing")
	switch {
	case e.Accepted:
		return fmt.Sprintf("writes %s = %s", key, value)
	case e.Wait > 0:
		return fmt.Sprintf("reads %s -> %s, as it was %v ago", key, value, e.Wait)
	case e.Command == declared.Swap:
		return fmt.Sprintf("does not write %s, which has changed to %s", key, value)
	}
	return fmt.Sprintf("reads %s -> %s", key, value)
}

// shareInputs reports whether the event with an index and another one are about the same input.
func (t *teller) shareInputs(index int64, e *history.Event) bool {
	at, _ := t.c.Position(index)
	own, others := strings.Fields(e.Keys), strings.Fields(t.c.Events[at].Keys)
	return len(own) == 0 || len(others) == 0 ||
		slices.ContainsFunc(own, func(input string) bool { return slices.Contains(others, input) })
}

var guardWords = map[int]string{
	cause.WithLock: ", with the lock", cause.WithoutLock: ", without the lock",
	cause.AfterLoss: ", after its lock had ended",
}

// ofHandler words the facts about concurrent calls and their data.
func (w wording) ofHandler() string {
	e, at := w.Clause.Event, site(Source(w.Clause.Source))
	switch w.Fact {
	case cause.SharedLock:
		if w.To != 0 {
			return w.say("%s began the work at %s%s; at %s the server had %s from %s", w.thread(), e.Time, at, w.To, w.Value,
				w.Other)
		}
		return w.say("%s began the work at %s%s, when the server had %s from %s", w.thread(), e.Time, at, w.Value, w.Other)
	case cause.DataRead, cause.DataWrite:
		did := map[cause.Fact]string{cause.DataRead: "read", cause.DataWrite: "wrote"}[w.Fact]
		if w.Request != nil {
			return w.say("%s %s %s at %s", w.Request, did, w.short(w.Member), w.To) + guardWords[w.Count]
		}
		if e.Wait > 0 {
			did += " an earlier value of"
		}
		return w.say("%s %s %s at %s%s", w.thread(), did, w.short(w.Member), w.To, at) + guardWords[w.Count]
	case cause.Broken:
		return "the invariant" + at + " then failed"
	}
	return ""
}
