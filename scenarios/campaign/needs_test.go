package campaign

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
)

// runWith injects one fault a second, under a lease of a minute. c3 has written a key, and c4 was refused.
func runWith(t *testing.T, plan string) failedRun {
	t.Helper()
	r := failedRun{
		History: &history.History{Header: history.Header{Lease: time.Minute}},
		log: &evidence.Log{Entries: []evidence.Entry{
			{Client: "c3", Changes: make([]evidence.Change, 1)}, {Client: "c4"},
		}},
	}
	for i, text := range strings.Split(plan, ", ") {
		e := history.Event{Time: time.Duration(i) * time.Second, Process: history.ProcessFault, F: history.Healed}
		if text != "heal" {
			f, err := faults.Parse(text + " at 1s")
			if err != nil {
				t.Fatal(err)
			}
			e.F, e.Node, e.Command = history.FaultApplied, string(f.Node), text
			e.Fault = &history.Fault{
				Kind: history.FaultKind(f.Kind.String()), For: f.For, By: f.By, From: string(f.Link.From), To: string(f.Link.To),
			}
			r.plan, r.Header.Plan = append(r.plan, f), append(r.Header.Plan, text)
		}
		r.Events = append(r.Events, e)
	}
	return r
}

func TestNeeds(t *testing.T) {
	const none, fault, severe = accepted.NeedsNoFault, accepted.NeedsFault, accepted.NeedsSevereFault
	type needs struct {
		precondition    severity.Precondition
		length          time.Duration
		entry, injected string
	}
	// The overlap of c1 and c2 comes after the second fault.
	overlap := checker.Violation{Kind: findings.KindOverlap, From: time.Second, Nodes: []string{"c1", "c2"}}
	for plan, want := range map[string]needs{ // order-free: each is checked alone
		"heal":                                  {severity.NoFault, 0, none, none},
		"cancel caller of c1":                   {severity.FailedCall, 0, fault, fault},
		"crash c1, restart c1":                  {severity.OneFault, 0, fault, fault},
		"crash c1, pause c2 for 1s":             {severity.SeveralFaults, 0, fault, fault},
		"crash c1, pause c2 for 1h":             {severity.SevereFault, time.Hour, severe, severe},
		"crash c1, restart c1, pause c2 for 1h": {severity.OneFault, 0, fault, severe},
		"pause c1 for 1h, heal":                 {severity.OneFault, 0, fault, fault},
		"pause c3 for 1m":                       {severity.SevereFault, time.Minute, severe, severe},
		"pause c4 for 1h":                       {severity.NoFault, 0, none, severe},
		"cut c5-redis for 1h":                   {severity.NoFault, 0, none, severe},
		"delay request c1>redis by 1m, heal":    {severity.SevereFault, time.Minute, severe, severe},
		"clock c1 step -1s":                     {severity.SevereFault, time.Second, severe, severe},
		"evict job on redis":                    {severity.SevereFault, 0, severe, severe},
		"expire session of c1":                  {severity.SevereFault, 0, severe, severe},
		"restart redis empty":                   {severity.SevereFault, 0, severe, severe},

		"stall c1 before a.go:1 for 20ms, stall c2 before a.go:2 for 90ms": {severity.Preemption, 0, fault, fault},
		"stall c1 before a.go:1 for 20ms, crash c2":                        {severity.OneFault, 0, fault, fault},
		"stall c1 before a.go:1 for 20ms, cancel caller of c1":             {severity.FailedCall, 0, fault, fault},
		"stall c1 before a.go:1 for 1s, stall c1 before a.go:1 for 1s":     {severity.OneFault, 0, fault, fault},
		"stall c1 before a.go:1 for 1s, stall c1 before a.go:2 for 1s":     {severity.SeveralFaults, 0, fault, fault},

		"fail over redis": {severity.SevereFault, 0, severe, severe},
	} {
		var d Defect
		d.setNeeds(runWith(t, plan), overlap)
		if got := (needs{d.Severity.Needs, d.Severity.Length, d.Needs, d.Injected}); got != want {
			t.Errorf("%s: got %+v, want %+v", plan, got, want)
		}
	}
}

func TestARefusedClientCanCauseAStall(t *testing.T) {
	var d Defect
	if d.setNeeds(runWith(t, "crash c4"), checker.Violation{Kind: findings.KindNoDuty}); d.Needs != accepted.NeedsFault {
		t.Errorf("it needs %s", d.Needs)
	}
}
