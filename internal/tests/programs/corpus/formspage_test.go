package corpus

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

const readme = "../forms/README.md"

var rewrite = flag.Bool("rewrite", false, "generate "+readme)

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
	reports, modelled, mutants := len(forms.OtherReports), 0, 0
	for _, bug := range forms.KnownBugs {
		reports += len(bug.Reports)
		if mutantRow(t, bug.Form, bug.Safeguard).missed == "" {
			modelled += len(bug.Reports)
			mutants++
		}
	}
	var undetected strings.Builder
	for _, form := range forms.Forms {
		for _, safeguard := range form.Safeguards {
			if why := mutantRow(t, form.Name, safeguard).missed; why != "" {
				fmt.Fprintf(&undetected, "| %s | %s | %s |\n", form.Name, safeguard, why)
			}
		}
	}
	return fmt.Sprintf(pageText, len(forms.Forms), mutants, modelled, reports, &undetected)
}

const pageText = `# Lock designs and known bugs

This package has correct locks of %d designs. Each mutant is one of them with one safeguard switched off.

The suite detects %d mutants that model %d of %d public bug reports. **The suite was developed against this list, so
this is a regression figure and not a detection rate**; see [mutation](../mutation/README.md) for a held-out one.
No code of the reported products runs here. The mapping from reports to mutants and symptoms is
[model-labelled](../../../../docs/reference/glossary.md), and
loose in places: bugs of etcd, Consul and Hazelcast are modelled on Redis or ZooKeeper, and one of redis-py on ZooKeeper.

    go test -run TestForms . -lease 1s                            # every correct lock passes
    go test -timeout 0 -run TestForms . -picklock.seed=2001-2125  # over 5,000 further seeds for each lock; takes hours

Each mutant is a row of the [corpus](../corpus/README.md), with a pinned case, its symptom and the name of its defect:

    go test ../corpus -run 'TestSuiteFinds/^deadline$' -find -v       # the suite finds this lock's mutants; logs the seeds
    go test ../corpus -run 'TestRows/^deadline$' -stories /tmp/found  # writes their counterexamples

## The reports

[reports.go](reports.go) has the product, the threads and the bug of each report, in three lists:

* The known bugs, each with the mutant that models it.
* The reports without a mutant, each with the reason. Most of them break no guarantee, or only raise a warning.
* Reports of impossible interleavings, which are not counted. A simulator that finds one of these is wrong.

## Undetected mutants

| lock | missing safeguard | reason |
|---|---|---|
%s`
