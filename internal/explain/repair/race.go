package repair

import (
	"fmt"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// raceFix is the fix of a race between the threads of one process, whichever name its symptom has; "" for other facts.
func raceFix(f cause.Facts) string {
	race := cause.ThreadRace(f.History, f.Clauses)
	if race == nil {
		return ""
	}
	return visible.Line(fmt.Sprintf("Another thread can reach %s while this one is still before %s. Make that "+
		"order safe: move the line ahead of what starts or wakes the other thread, check again after it, or hold one "+
		"mutex across both.", race.Stall.Meanwhile[0], race.Stall.Line))
}
