package corpus

import (
	"cmp"
	"flag"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

var rewriteCauses = flag.Bool("rewrite-causes", false, "write "+causesFile+" anew for the rows that run")

// causesFile has the bug patterns, the cause without line numbers, and the fix of each row that is written for a name,
// and of some others.
const causesFile = "testdata/causes.tsv"

// checkCause verifies a counterexample, and that the verifier would notice a false clause in it.
func checkCause(t *testing.T, res *result) {
	t.Helper()
	if !res.violated {
		return
	}
	if err := verify.Outcome(res.Outcome); err != nil {
		t.Errorf("%v\n\n%s", err, res.story())
	}
	data := cause.Join(res.Timeline, res.Timeline.Header.Lock, cmp.Or(res.Evidence, &evidence.Log{}))
	explained := data.Explain(res.choice.Violation)
	for _, clause := range slices.Concat(explained.Clauses, explained.FlawClauses) {
		if !slices.ContainsFunc(falsified(clause, data), func(c cause.Clause) bool {
			return verify.Cause(res.Timeline, res.Evidence, []cause.Clause{c}) != nil
		}) {
			t.Errorf("the verifier accepts the clause %s with any other request, event or time", clause.Fact)
		}
	}
	if again, found := res.Find(res.choice.Wanted()); !found || again.Defect.Source != res.choice.Defect.Source {
		t.Errorf("the defect is not found again by its name: %+v", again.Defect)
	}
}

// checkCauseOfRenewals checks the facts of an endless renewal against the run.
func checkCauseOfRenewals(t *testing.T, res *result) {
	t.Helper()
	if !res.passes() || res.Evidence == nil {
		return
	}
	if incident, has := res.Incidents[scenarios.EndlessRenewal]; has {
		explained := cause.Join(res.Timeline, res.Timeline.Header.Lock, res.Evidence).Explain(incident)
		if err := verify.Cause(res.Timeline, res.Evidence, explained.Clauses); err != nil {
			t.Error(err)
		}
	}
}

// falsified returns variants of a clause that cite another entry or event of the same run, or a later time.
func falsified(c cause.Clause, data *cause.Data) (variants []cause.Clause) {
	vary := func(change func(*cause.Clause)) {
		variants = append(variants, c)
		change(&variants[len(variants)-1])
	}
	for _, e := range data.Entries[:min(len(data.Entries), 8)] {
		if c.Request != nil && c.Request != e {
			vary(func(c *cause.Clause) { c.Request = e })
		}
		if c.Other != nil && c.Other != e {
			vary(func(c *cause.Clause) { c.Other = e })
		}
	}
	if c.Event != nil {
		vary(func(c *cause.Clause) { c.Event = data.Invocation(0) })
		vary(func(c *cause.Clause) { c.Event = &data.History.Events[len(data.History.Events)-1] })
	}
	if c.From != 0 {
		vary(func(c *cause.Clause) { c.From += time.Hour })
	}
	if c.To != 0 {
		vary(func(c *cause.Clause) { c.To += time.Hour })
		vary(func(c *cause.Clause) { c.To = -time.Hour })
	}
	if c.Value != nil {
		vary(func(c *cause.Clause) { c.Value = &ledger.Version{Slot: c.Value.Slot, By: data.Entries[0]} })
	}
	vary(func(c *cause.Clause) { c.Source.Line++ })
	return variants
}

var (
	lineNumber = regexp.MustCompile(`(\.[a-z]+):\d+`)
	causes     = sync.OnceValue(func() map[string]string {
		text, _ := os.ReadFile(causesFile) // a missing row is reported
		lines := map[string]string{}
		for line := range strings.Lines(string(text)) {
			name, _, _ := strings.Cut(line, "\t")
			lines[name] = line
		}
		return lines
	})
	causesLock sync.Mutex
)

// checkWording compares a row's patterns and cause with causesFile.
func (r row) checkWording(t *testing.T, res *result) {
	t.Helper()
	causesLock.Lock()
	defer causesLock.Unlock()
	pinned := causes()[r.name()] != "" ||
		slices.ContainsFunc(slices.Concat(names, misleading, boundaryRows, subjectRows, idiomRows), func(x row) bool {
			return x.name() == r.name()
		})
	if !res.violated || r.design.guest != nil || !pinned {
		return
	}
	var patterns []string
	for _, f := range res.Mechanisms {
		patterns = append(patterns, f.Mechanism.Ref)
	}
	text := lineNumber.ReplaceAllString(artifact.Story(res.Outcome, res.choice).Conclusion, "$1")
	text += "\t" + artifact.Fix(res.Outcome, res.choice, res.defect)
	line := r.name() + "\t" + strings.Join(patterns, " ") + "\t" + text + "\n"
	switch lines := causes(); {
	case *rewriteCauses:
		lines[r.name()] = line
		writeFile(t, causesFile, strings.Join(slices.Sorted(maps.Values(lines)), ""))
	case lines[r.name()] != line:
		t.Errorf("%s differs; if that is meant, run with -rewrite-causes\n got %swant %s", causesFile, line, lines[r.name()])
	}
}

// checkFixIsExplained checks that picklock explain has the variant that a run gets, and that its cause is short.
func checkFixIsExplained(t *testing.T, res *result) {
	t.Helper()
	if !res.violated || res.Evidence == nil {
		return
	}
	listed := append(cause.Variants(res.defect), cause.ThreadRaceFix())
	for _, v := range slices.Clone(listed) {
		listed = append(listed, cause.Variants(v.See)...)
	}
	data := cause.Join(res.Timeline, res.Timeline.Header.Lock, res.Evidence)
	v := cause.Violated{Property: res.choice.Property, Violation: res.choice.Violation}
	program := cause.Observed(data.Facts(v, data.Explain(v.Violation)))
	if selector := program.Selector(res.defect); selector != "" && cause.SelectVariants(res.defect, selector) == nil {
		t.Errorf("explain does not take the variant %s of %s", selector, res.defect)
	}
	for _, chosen := range program.Choose(res.defect) {
		if !slices.ContainsFunc(listed, func(v cause.Variant) bool { return v.ID == chosen.ID }) {
			t.Errorf("the explanation of %s lacks %s", res.defect, chosen.ID)
		}
	}
	if text := artifact.Story(res.Outcome, res.choice).Wrapped(0); strings.Count(text, "\n       - ") > 3 {
		t.Errorf("the cause has more than three facts:\n%s", text)
	}
}

// TestEvidence takes rows for what a cause needs, and for what it is used for.
func TestEvidence(t *testing.T) {
	const loop = "wait 10ms, lock, work 5ms, unlock, repeat"
	forEachRow(t, func(t *testing.T, r row, w *worker) {
		if r.design != countingHandle || r.bug != "stays-closing" || r.label != "" {
			return
		}
		l := w.lock(t, r, r.bug)
		r.scenario = clients(loop, loop) + faults("lose release #3 of c1")
		setup, err := r.setup(l)
		if err != nil {
			t.Fatal(err)
		}
		if res, err := play(l, setup, sim.HashOnly); err != nil || !res.violated || cause.HasCause(res.defect) {
			t.Errorf("a run without evidence gives %+v, %v; want a violation without a name", res, err)
		}
		res, err := play(l, setup, sim.Full)
		if err != nil {
			t.Fatal(err)
		}
		shrunk, err := res.shrink(200, 0)
		if err != nil {
			t.Fatal(err)
		}
		if shrunk.Before.Operations < 100 || shrunk.After.Operations > 4 || shrunk.Choice.Defect.Name != r.defect {
			t.Errorf("%v became %v, named %s", shrunk.Before, shrunk.After, shrunk.Choice.Defect.Name)
		}
	})
}
