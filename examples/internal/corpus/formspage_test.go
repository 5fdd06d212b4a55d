package corpus

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/examples/internal/forms"
)

const readme = "../forms/README.md"

var rewrite = flag.Bool("rewrite", false, "generate "+readme)

// symptoms are what the users of a lock see of a violation.
var symptoms = map[checker.Property]string{
	checker.MutualExclusion: "two holders",
	checker.Liveness:        "clients are stuck",
	checker.Renewal:         "a hold ends early",
	checker.Errors:          "a call fails needlessly",
	checker.TokenOrder:      "tokens go backwards",
	checker.Order:           "waiters are overtaken",
}

func mutantRow(t testing.TB, form, safeguard string) row {
	t.Helper()
	i := slices.IndexFunc(formsRows, func(r row) bool { return r.design.name == form && r.bug == safeguard })
	if i < 0 {
		t.Fatalf("%s has no row for %q", form, safeguard)
	}
	return formsRows[i]
}

// TestFormsPage compares the README of package forms with its lists and their rows.
func TestFormsPage(t *testing.T) {
	if *rewrite {
		if err := os.WriteFile(readme, []byte(formsPage(t)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if text, err := os.ReadFile(readme); err != nil || string(text) != formsPage(t) {
		t.Errorf("%s differs from the lists (%v): run go test -run TestFormsPage . -rewrite", readme, err)
	}
}

func formsPage(t *testing.T) string {
	var known, other, refuted, unreported, undetected strings.Builder
	line := func(form, safeguard string) string {
		return fmt.Sprintf("| %s | %s | %s |\n", form, safeguard, symptoms[mutantRow(t, form, safeguard).violates])
	}
	reports, modelled, mutants := len(forms.OtherReports), 0, 0
	reported := make(map[string]bool)
	for _, bug := range forms.KnownBugs {
		reported[bug.Form+bug.Safeguard] = true
		reports += len(bug.Reports)
		why := mutantRow(t, bug.Form, bug.Safeguard).missed
		if why == "" {
			modelled += len(bug.Reports)
			mutants++
		}
		for _, r := range bug.Reports {
			if why != "" {
				fmt.Fprintf(&other, "| %s | %s |\n", linked(r), why)
			} else {
				fmt.Fprintf(&known, "| %s %s", linked(r), line(bug.Form, bug.Safeguard))
			}
		}
	}
	for _, r := range forms.OtherReports {
		fmt.Fprintf(&other, "| %s | %s |\n", linked(r.Report), r.Why)
	}
	for _, r := range forms.RefutedReports {
		fmt.Fprintf(&refuted, "| %s | %s | %s |\n", linked(r.Report), r.Form, r.Why)
	}
	for _, form := range forms.Forms {
		for _, safeguard := range form.Safeguards {
			if why := mutantRow(t, form.Name, safeguard).missed; why != "" {
				fmt.Fprintf(&undetected, "| %s | %s | %s |\n", form.Name, safeguard, why)
			} else if !reported[form.Name+safeguard] {
				unreported.WriteString(line(form.Name, safeguard))
			}
		}
	}
	return fmt.Sprintf(pageText, len(forms.Forms), mutants, modelled, reports,
		&known, &unreported, &undetected, &other, &refuted)
}

// linked is the report with links to its threads.
func linked(r forms.Report) string {
	var links []string
	for thread := range strings.FieldsSeq(r.Threads) {
		repository, numbers, ok := strings.Cut(thread, "#")
		if !ok {
			links = append(links, fmt.Sprintf("[page](%s)", thread))
			continue
		}
		for number := range strings.SplitSeq(numbers, ",") {
			links = append(links, fmt.Sprintf("[#%s](https://github.com/%s/issues/%[1]s)", number, repository))
		}
	}
	return fmt.Sprintf("%s: %s (%s)", r.Product, r.Bug, strings.Join(links, ", "))
}

const pageText = `# Lock designs and known bugs

This package has correct locks of %d designs. Each mutant is one of them with one safeguard switched off.

The suite detects %d mutants that model %d of %d public bug reports. **The suite was developed against this list, so
this is a regression figure and not a detection rate**; see [mutation](../mutation/README.md) for a held-out one.
No code of the reported products runs here. The mapping from reports to mutants and symptoms is
[model-labelled](../../../docs/internals/detection.md#model-labelled), and
loose in places: bugs of etcd, Consul and Hazelcast are modelled on Redis or ZooKeeper, and one of redis-py on ZooKeeper.

    go test -run TestForms . -lease 1s                            # every correct lock passes
    go test -timeout 0 -run TestForms . -picklock.seed=2001-2125  # over 5,000 further seeds for each lock; takes hours

Each mutant is a row of the [corpus](../corpus/README.md), with a pinned case, its symptom and the name of its defect:

    go test ../corpus -run 'TestSuiteFinds/^deadline$' -find -v       # the suite finds this lock's mutants; logs the seeds
    go test ../corpus -run 'TestRows/^deadline$' -stories /tmp/found  # writes their counterexamples

## Mutants that model a report

| report | lock | missing safeguard | symptom |
|---|---|---|---|
%s
## Other detected mutants

| lock | missing safeguard | symptom |
|---|---|---|
%s
## Undetected mutants

| lock | missing safeguard | reason |
|---|---|---|
%s
## Reports without a detected mutant

| report | reason |
|---|---|
%s
## Reports of impossible interleavings

A simulator that finds one of these is wrong. The named lock works in the same way and passes.

| report | lock | why it cannot happen |
|---|---|---|
%s`
