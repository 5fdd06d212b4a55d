package checker

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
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
	{history.ProbeAcquire, Recovery, KindErrors, ""},
	{history.ProbeReturn, Recovery, KindPending, ""},
	{history.ProbeRelease, Recovery, KindHolderRefused, ""},
	{history.ProbeExclusion, Recovery, KindUnrecovered, ""},
	{history.ProbePermits, Recovery, KindUnrecovered, ""},
	{history.ProbeRenewal, Renewal, KindNotRenewed, ""},
	{history.ProbeExtend, Renewal, KindNotExtended, ""},
	{history.ProbeToken, TokenOrder, KindTokenFell, ""},
	{history.ProbeQuery, Linearizability, KindIllegalQuery, ""},
	{history.ProbeLeftover, Orphan, KindOrphan, "a successful release left nothing in a rival's way"},
	{history.ProbeTry, TruthfulRefusal, KindFalseRefusal, "every try of the free lock succeeded"},
	{history.ProbeRefusal, PhantomEffect, KindPhantomEffect, "a refused try left nothing in a rival's way"},
	{history.ProbeClobber, Clobber, KindClobbered, "a refused try left the holder able to free the lock"},
}

// probedOnly reports whether the recovery check alone decides a property for a user-supplied lock.
func probedOnly(p Property) bool {
	return slices.ContainsFunc(probes, func(row probe) bool { return row.property == p && row.holds != "" })
}

// judgeProbes adds the failed probes of a property. It returns the reason of one that passed, or "".
func (tl *Timeline) judgeProbes(property Property, f *findings) (passed string) {
	for _, i := range tl.probes {
		e := &tl.Events[i]
		k := slices.IndexFunc(probes, func(row probe) bool { return row.name == e.Command && row.property == property })
		switch {
		case k < 0:
		case e.Type == history.OK:
			passed = probes[k].holds
		default:
			tl.failedProbe(i, probes[k].kind, f)
		}
	}
	return passed
}

// unprobed says why the recovery check was left out, or is "".
func (tl *Timeline) unprobed() string {
	if len(tl.probes) == 1 && tl.Events[tl.probes[0]].Type == history.Info {
		return tl.Events[tl.probes[0]].Error
	}
	return ""
}

func (tl *Timeline) failedProbe(at int, kind string, f *findings) {
	e := &tl.Events[at]
	v := Violation{Kind: kind, Key: e.Key, From: e.Time, To: e.Time}
	positions, client := []int{at}, none
	if call := tl.positionOf(e.Call, at); call != none && tl.operationAt(call) != none {
		o := &tl.operations[tl.operationAt(call)]
		positions, client, v.From = append(positions, o.call, o.ret), o.client, tl.Events[call].Time
	}
	who, when := e.Node, "after the workload"
	if client != none {
		who = tl.name(client)
	}
	if len(tl.impacts) > 0 {
		when = "after the faults had ended"
	}
	if e.Count > 1 {
		when = fmt.Sprintf("in each of %d attempts %s", e.Count, when)
	}
	f.add(v, positions, []int{client}, "%s, %s %s", when, who, e.Error)
}
