package sample

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// T is the part of testing.T that this package needs. Only test files of the checker may import package testing.
type T interface {
	Helper()
	Fatal(args ...any)
}

// OfUsersLock reads a script as a run of a user-supplied lock.
func OfUsersLock(t T, script string, permits int) *history.History {
	t.Helper()
	h, err := ParseScript(strings.NewReplacer("; ", "\n", "\t", "").Replace(script))
	if err != nil {
		t.Fatal(err)
	}
	h.Header.Opaque, h.Header.Lease, h.Header.Permits = true, time.Second, permits
	h.Header.Checks = &history.Checks{Grace: 5 * time.Second, Leased: true}
	return h
}

// WithFacts reads a script as a run that has recorded the effects of writes and the fates of requests. The lease is 1s.
func WithFacts(t T, script string) *history.History {
	t.Helper()
	h, err := ParseScript("0s fault info start\n" + strings.ReplaceAll(script, "; ", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	h.Header = history.Header{
		Opaque: true, Renews: true, Lease: time.Second, LockKeys: []string{"job"},
		Checks: &history.Checks{Grace: 5 * time.Second, Leased: true, Effects: true, Traffic: true},
	}
	return h
}
