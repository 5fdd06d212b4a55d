package forms

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

const readme = "README.md"

var rewrite = flag.Bool("rewrite", false, "generate README.md")

// TestPage compares README.md with the lists of forms, reports and symptoms.
func TestPage(t *testing.T) {
	if *rewrite {
		if err := os.WriteFile(readme, []byte(page(t)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if text, err := os.ReadFile(readme); err != nil || string(text) != page(t) {
		t.Errorf("%s differs from the lists (%v): run go test -run TestPage . -rewrite", readme, err)
	}
}

func page(t *testing.T) string {
	var known, other, refuted, unreported, undetected strings.Builder
	line := func(form, safeguard string) string {
		return fmt.Sprintf("| %s | %s | %s |\n", form, safeguard, symptomOf(t, form, safeguard).text)
	}
	reports, modelled, mutants := len(OtherReports), 0, 0
	reported := make(map[string]bool)
	for _, bug := range KnownBugs {
		reported[bug.Form+bug.Safeguard] = true
		reports += len(bug.Reports)
		why := missed[bug.Form+bug.Safeguard]
		if why == "" {
			modelled += len(bug.Reports)
			mutants++
		}
		for _, r := range bug.Reports {
			if why != "" {
				fmt.Fprintf(&other, "| %s | %s |\n", r, why)
			} else {
				fmt.Fprintf(&known, "| %s %s", r, line(bug.Form, bug.Safeguard))
			}
		}
	}
	for _, r := range OtherReports {
		fmt.Fprintf(&other, "| %s | %s |\n", r.Report, r.Why)
	}
	for _, r := range RefutedReports {
		fmt.Fprintf(&refuted, "| %s | %s | %s |\n", r.Report, r.Form, r.Why)
	}
	for _, form := range Forms {
		for _, safeguard := range form.Safeguards {
			if why := missed[form.Name+safeguard]; why != "" {
				fmt.Fprintf(&undetected, "| %s | %s | %s |\n", form.Name, safeguard, why)
			} else if !reported[form.Name+safeguard] {
				unreported.WriteString(line(form.Name, safeguard))
			}
		}
	}
	return fmt.Sprintf(text, len(Forms), mutants, modelled, reports, &known, &unreported, &undetected, &other, &refuted)
}

// TestReports expects each known bug to be one that its form can have.
func TestReports(t *testing.T) {
	for _, bug := range KnownBugs {
		if !slices.ContainsFunc(Forms, func(f Form) bool {
			return f.Name == bug.Form && slices.Contains(f.Safeguards, bug.Safeguard)
		}) {
			t.Errorf("%s cannot be made without this: %s", bug.Form, bug.Safeguard)
		}
	}
}

// String is the report with links to its threads.
func (r Report) String() string {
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

const text = `# Lock designs and known bugs

This package has correct locks of %d designs. Each mutant is one of them with one safeguard switched off.

The suite detects %d mutants that model %d of %d public bug reports. **The suite was developed against this list, so
this is a regression figure and not a detection rate**; see [mutation](../mutation/README.md) for a held-out one.
No code of the reported products runs here. The mapping from reports to mutants and symptoms is
[model-labelled](../../docs/detection.md#model-labelled), and
loose in places: bugs of etcd, Consul and Hazelcast are modelled on Redis or ZooKeeper, and one of redis-py on ZooKeeper.

    go test -run TestForms . -lease 1s                            # every correct lock passes
    go test -run TestSafeguards -v .                              # every mutant shows its symptom; logs the seeds
    BROKEN=1 go test -run 'TestSafeguards/^deadline/the_loser' .  # one counterexample
    go test -timeout 0 -run TestForms . -picklock.seed=2001-2125  # over 5,000 further seeds for each lock; takes hours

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
