package checker

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// probe says which property a result of the recovery check is about.
type probe struct {
	name     string
	property Property
	kind     string
	// holds is the verdict's reason if nothing else checks the property for a user-supplied lock.
	holds string
}

var probes = []probe{
	{history.ProbeAcquire, Recovery, findings.KindErrors, ""},
	{history.ProbeReturn, Recovery, findings.KindPending, ""},
	{history.ProbeRelease, Recovery, findings.KindHolderRefused, ""},
	{history.ProbeExclusion, Recovery, findings.KindUnrecovered, ""},
	{history.ProbePermits, Recovery, findings.KindUnrecovered, ""},
	{history.ProbeRenewal, Renewal, findings.KindNotRenewed, ""},
	{history.ProbeExtend, Renewal, findings.KindNotExtended, ""},
	{history.ProbeToken, TokenOrder, findings.KindTokenFell, ""},
	{history.ProbeQuery, Linearizability, findings.KindIllegalQuery, ""},
	{history.ProbeLeftover, Orphan, findings.KindOrphan, "a successful release left nothing in a rival's way"},
	{history.ProbeTry, TruthfulRefusal, findings.KindFalseRefusal, "every try of the free lock succeeded"},
	{history.ProbeRefusal, PhantomEffect, findings.KindPhantomEffect, "a refused try left nothing in a rival's way"},
	{history.ProbeClobber, Clobber, findings.KindClobbered, "a refused try left the holder able to free the lock"},
}

// IsProbed reports whether the recovery check alone decides a property for a user-supplied lock.
func IsProbed(p Property) bool {
	return slices.ContainsFunc(probes, func(row probe) bool { return row.property == p && row.holds != "" })
}

// checkProbes adds the failed probes of a property. It returns the reason of one that passed, or "".
func checkProbes(tl *timeline.Timeline, property Property, f *findings.List) (passed string) {
	for _, i := range tl.Probes {
		e := &tl.Events[i]
		k := slices.IndexFunc(probes, func(row probe) bool { return row.name == e.Command && row.property == property })
		switch {
		case k < 0:
		case e.Type == history.OK:
			passed = probes[k].holds
		default:
			failedProbe(tl, i, probes[k].kind, f)
		}
	}
	return passed
}

// unprobed says why the recovery check was left out, or is "".
func unprobed(tl *timeline.Timeline) string {
	if len(tl.Probes) == 1 && tl.Events[tl.Probes[0]].Type == history.Info {
		return tl.Events[tl.Probes[0]].Error
	}
	return ""
}

func failedProbe(tl *timeline.Timeline, at int, kind string, f *findings.List) {
	e := &tl.Events[at]
	v := Violation{Kind: kind, Key: e.Key, From: e.Time, To: e.Time}
	positions, client := []int{at}, timeline.None
	if call := tl.PositionOf(e.Call, at); call != timeline.None && tl.OperationAt(call) != timeline.None {
		o := &tl.Operations[tl.OperationAt(call)]
		positions, client, v.From = append(positions, o.Call, o.Ret), o.Client, tl.Events[call].Time
	}
	who, when := e.Node, "after the workload"
	if client != timeline.None {
		who = tl.ClientName(client)
	}
	if len(tl.Impacts) > 0 {
		when = "after the faults had ended"
	}
	if e.Count > 1 {
		when = fmt.Sprintf("in each of %d attempts %s", e.Count, when)
	}
	f.Add(v, positions, []int{client}, "%s, %s %s", when, who, e.Error)
}
