package findings

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Wanted renders what an acquire asks for.
func Wanted(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) string {
	call, text := &tl.Events[o.Call], log.Key
	if call.Keys != "" {
		text += " [" + call.Keys + "]"
	}
	if call.Read {
		text += " as a reader"
	}
	if call.Permits > 1 {
		text = Sentence("%d permits of %s", call.Permits, text)
	}
	return text
}

// LockNames renders the names of a few locks.
func LockNames(tl *timeline.Timeline) string {
	var names []string
	for i, log := range tl.Locks {
		if i == 3 && len(tl.Locks) > 4 {
			names = append(names, fmt.Sprintf("%d other locks", len(tl.Locks)-3))
			break
		}
		names = append(names, log.Key)
	}
	return quantity.List(names)
}

// ButForLoss qualifies a sentence that says that the faults are over.
func ButForLoss(tl *timeline.Timeline) string {
	if tl.Healed == none {
		return ", apart from packet loss"
	}
	return ""
}

// AddNeedless adds a call that failed for no reason.
func AddNeedless(
	tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation, kind, end, although string, f *List,
) {
	told := &tl.Events[o.Ret]
	text := told.Error
	if text != "" {
		text = ": " + text
	}
	f.Add(Violation{Kind: kind, Key: log.Key, From: tl.Events[o.Call].Time, To: told.Time}, []int{o.Call, o.Ret},
		[]int{o.Client}, "the %s of %s by %s %s at %s although %s%s", strings.TrimSuffix(o.F(), "-acquire"), log.Key,
		tl.ClientName(o.Client), end, told.Time, although, text)
}
