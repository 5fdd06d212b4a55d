package plan

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

func heartbeatLock(t *testing.T, informed bool) *Enumeration {
	t.Helper()
	entry := impl.Entry{Library: true, Backend: scenarios.ZooKeeperMachine, Guarantees: impl.Guarantees{Renewed: true}}
	e, err := NewEnumeration(scenarios.Suite(entry, 1, 10*time.Second)[0], entry.Guarantees)
	if err != nil {
		t.Fatal(err)
	}
	e.Survey = Survey{Version: SurveyVersion, Informed: informed, Steps: []Step{
		{Role: "winner", Name: "CREATE", Kind: RequestStep, Request: "acquire #1"},
		{Role: "winner", Name: "CHILDREN", Kind: RequestStep, Request: "request #2 of acquire #1", Begin: 1},
		{Role: "winner", Name: "DELETE", Kind: RequestStep, Request: "release #1", Phase: AfterWork, Begin: 2},
		{Role: "waiter", Name: "CHILDREN", Kind: RequestStep, Request: "acquire #1", Behind: true},
		{Role: "renewer", Name: "SETDATA", Kind: RequestStep, Request: "renewal #1", Phase: DuringWork},
	}}
	return e
}

func TestAPartitionFollowsOnlyTheGrantAndTheRenewal(t *testing.T) {
	for informed, want := range map[bool][]string{false: nil, true: {"renewer/SETDATA", "winner/CHILDREN"}} {
		var got []string
		for _, c := range heartbeatLock(t, informed).Cases() {
			if strings.HasSuffix(c.Name(), "+partition") {
				got = append(got, c.Role()+"/"+c.Step.Name)
			}
		}
		slices.Sort(got)
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("informed is %v: got pairs at %q, want %q", informed, got, want)
		}
	}
}

func TestALateReplyComesJustBeforeTheClientGivesUp(t *testing.T) {
	for waited, want := range map[time.Duration]time.Duration{
		5 * time.Second:  4980 * time.Millisecond,
		12 * time.Second: 9 * time.Second,
		0:                9 * time.Second,
		time.Millisecond: 10 * time.Millisecond,
	} {
		e := heartbeatLock(t, true)
		e.NotePatience(&e.Steps[1], waited)
		if got, other := e.Steps[1].Tolerates, e.Steps[3].Tolerates; got != want || other != 0 {
			t.Errorf("after %v: got %v, and %v for another step; want %v and 0", waited, got, other, want)
		}
	}
}
