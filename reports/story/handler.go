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
