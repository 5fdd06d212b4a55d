package sample

import "github.com/picklock-dev/picklock/checker/findings"

// FirstKind returns the kind of a verdict's first violation, or "" if the property is not violated.
func FirstKind(v findings.Verdict) string {
	if v.Result != findings.Violated {
		return ""
	}
	return v.Violations[0].Kind
}
