package checker

import (
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// LockCode is the property that the lock's code does not panic, exit, deadlock inside its process or fail an assertion.
// Such a failure ends the run, so the property is not in Properties: a history that ends with one has this verdict
// alone, and other histories do not have it.
const LockCode Property = "lock-code"

// aborted is the verdict of a history that ends with history.Abort or history.Unsupported; nil for any other.
func aborted(tl *timeline.Timeline) []Verdict {
	if why := tl.Unsupported(); why != "" {
		return []Verdict{{Property: MutualExclusion, Result: Unknown, GaveUp: true, Why: why}}
	}
	if len(tl.Events) == 0 || tl.Events[len(tl.Events)-1].F != history.Abort {
		return nil
	}
	e := &tl.Events[len(tl.Events)-1]
	v := Violation{
		Kind: e.Command, Key: e.Key, Events: []int64{e.Index}, From: e.Time, To: e.Time,
		Text: findings.Sentence("%s on %s at %v: %s", tl.Header.AbortKind(e), e.Node, e.Time, e.Error),
	}
	for _, c := range tl.Clients {
		if c.Node == e.Node {
			v.Processes, v.Nodes = []int{c.Process}, []string{c.Node}
		}
	}
	return []Verdict{{Property: LockCode, Result: Violated, Why: v.Text, Violations: []Violation{v}, Found: 1}}
}
