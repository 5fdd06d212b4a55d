package timeline

import "github.com/picklock-dev/picklock/checker/history"

// Unsupported says which feature the simulated server lacked, or "" if the history can be checked.
func (tl *Timeline) Unsupported() string {
	if n := len(tl.Events); n > 0 && tl.Events[n-1].F == history.Unsupported {
		return tl.Events[n-1].Error
	}
	return ""
}
