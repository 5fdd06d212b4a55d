package story

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// keepDecidingReads makes the reads vital on which a vital outcome rests: the one before a blind write to the same key,
// and the last one of an acquire that succeeded on it. Such a read looks like the polling before it, and would be
// folded into that. Steps[i] is the step of entries[i].
func (d *dataLog) keepDecidingReads(entries []*ledger.Entry, steps []ranked) {
	latest := map[int]int{} // request, by call
	for i, e := range entries {
		if !e.IsRequest() || steps[i].role != request {
			continue
		}
		if k, known := latest[e.Op]; known && steps[i].rank == vital && actsOn(e, entries[k]) {
			steps[k].rank = vital
		}
		latest[e.Op] = i
	}
	for _, at := range d.t.named {
		e := &d.t.c.Events[at]
		if k, known := latest[d.t.c.CallAt[at]]; known && chronicle.Acquires(e) && e.Type == history.OK &&
			len(entries[k].Versions) == 0 {
			steps[k].rank = vital
		}
	}
}

// actsOn reports whether a request changed a key that an earlier one had only read, without a check of its own as a
// script or NX makes.
func actsOn(e, read *ledger.Entry) bool {
	checks := len(e.Nested) > 0 || ledger.Verb(e.Args) == "SETNX" ||
		slices.ContainsFunc(e.Args, func(arg string) bool { return strings.EqualFold(arg, "NX") })
	return !checks && read.Kind == evidence.Executed && len(read.Versions) == 0 &&
		slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool { return read.Mentions(v.Key) })
}
