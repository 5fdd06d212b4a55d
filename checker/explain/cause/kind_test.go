package cause

import (
	"regexp"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestNoRowIsADefault(t *testing.T) {
	for _, k := range table {
		for _, c := range k.needs {
			if len(c) == 0 || c[0].absent {
				t.Errorf("%s needs no fact to blame", k.Name)
			}
		}
	}
	line := evidence.Frame{File: "lock.go", Line: 7}
	unnamed := []Clause{{Fact: Crashed}, {Fact: Returned, Role: ledger.Query, Event: &history.Event{}, Source: line}}
	if kind, blamed := nameOf(&history.Header{}, unnamed); kind != nil || blamed != &unnamed[1] {
		t.Errorf("facts that fit no row are named %v and blame %v", kind, blamed)
	}
}

func TestClockNamesNeedTheRerun(t *testing.T) {
	const shape = "expired/"
	for _, test := range []struct {
		rerun *evidence.Rerun
		want  bool
	}{
		{nil, false},
		{&evidence.Rerun{Shapes: []string{shape}}, false},
		{&evidence.Rerun{Shapes: []string{"deleted/release"}}, true},
		{&evidence.Rerun{}, true},
	} {
		d := &Data{Ledger: &ledger.Ledger{Log: &evidence.Log{WithoutClockFaults: test.rerun}}}
		if got := d.needsClocks(shape); got != test.want {
			t.Errorf("after the rerun %v, needsClocks = %t", test.rerun, got)
		}
	}
}

func TestKindsOfAJobDoNotSpeakOfALocksMethods(t *testing.T) {
	ofLock := regexp.MustCompile(`Extend|\bhold\b|a holder's key|(of )?the lock('s| panics| exits| outlive)`)
	// These need a call or a declaration that only a lock has.
	cannot := regexp.MustCompile(
		`/(extend|reentry|cut-short|not-refreshed|inherited|refused|stopped|interrupted|context)$`)
	for _, k := range table[slices.Index(table, StuckLeakedForeign):] {
		isOfCalls := slices.Index(table, k) >= slices.Index(table, StuckOpenPolling) && !CodeClass.Includes(k.Name)
		if about := k.aboutFor(subject.Job); !isOfCalls && ofLock.MatchString(about) && !cannot.MatchString(k.Name) {
			t.Errorf("%s: %s", k.Name, about)
		}
	}
}
