package realfaults

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the results into the manual")

const manual = "../../../docs/reference/benchmarks.md"

var manualMutex sync.Mutex

// compareWithManual checks the prediction in the trial's row. The observation is that of the last -rewrite, since it
// can differ from run to run.
func (tr trial) compareWithManual(t *testing.T, predicted, observed outcome) {
	manualMutex.Lock()
	defer manualMutex.Unlock()
	text, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	head := fmt.Sprintf("| %s | %s |", tr.on.name, tr.name)
	want := fmt.Sprintf("%s %s |", head, tr.describe(predicted))
	switch i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, head) }); {
	case i < 0:
		t.Errorf("%s: add the row %q, and run the test with -rewrite", manual, head)
	case *rewrite:
		happened := tr.describe(observed)
		if happened == tr.describe(predicted) && happened != anomalies(0).String() {
			happened = "the same"
		}
		lines[i] = fmt.Sprintf("%s %s |", want, happened)
		if err := os.WriteFile(manual, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	case !strings.HasPrefix(lines[i], want):
		t.Errorf("%s:%d: want %q; run the test with -rewrite", manual, i+1, want)
	}
}

// describe lists the locks with each anomaly.
func (tr trial) describe(o outcome) string {
	var parts []string
	for _, a := range []anomalies{overlap, staleToken, overlap | staleToken} {
		var labels []string
		for _, l := range tr.on.locks {
			if o[l] == a {
				labels = append(labels, "`"+l.label+"`")
			}
		}
		if labels != nil {
			parts = append(parts, fmt.Sprintf("%v: %s", a, strings.Join(labels, ", ")))
		}
	}
	return cmp.Or(strings.Join(parts, "; "), anomalies(0).String())
}
