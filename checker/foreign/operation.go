package foreign

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

const (
	cas     = "cas"
	renewal = "a call of %.60q extends the lease"
)

// renewals are the names that test suites give to a call that extends a lease, in lower case and without separators.
var renewals = []string{"renew", "refresh", "keepalive", "heartbeat", "prolong"}

var separators = strings.NewReplacer("-", "", "_", "", " ", "")

func namesRenewal(name string) bool {
	return slices.Contains(renewals, separators.Replace(strings.ToLower(name)))
}

// operationNamed returns picklock's name for a call.
func operationNamed(name string) string {
	if namesRenewal(name) {
		return history.Extend
	}
	f, _ := history.Operation(name)
	return f
}

// nameOperation replaces the name of a client's operation by picklock's.
func (m *importer) nameOperation(e *entry) {
	if !namesRenewal(e.F) {
		e.F, _ = history.Operation(e.F)
		return
	}
	// Without a call, "renew" is picklock's own event for a lock that has renewed its lease in the background.
	call := m.calls[e.Process]
	if e.F == history.Renew && e.Type == history.Info && (call == nil || call.F != history.Extend) {
		return
	}
	if e.Type == history.Invoke {
		m.assume(fmt.Sprintf(renewal, e.F))
	}
	e.F = history.Extend
}

// locks reports whether f is an operation on a lock.
func locks(f string) bool {
	return f == history.Acquire || f == history.TryAcquire || f == history.Release || f == history.Extend || queries(f)
}

func acquires(f string) bool { return f == history.Acquire || f == history.TryAcquire }

func queries(f string) bool { return f == history.IsLocked || f == history.IsHeld }
