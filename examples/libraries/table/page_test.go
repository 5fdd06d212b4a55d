package main

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

// TestPage checks what needs no run: the table has the pinned versions and all real results, and the README agrees.
func TestPage(t *testing.T) {
	checkout, err := catalog.FindCheckout()
	must(t, err)
	labels, err := checkout.Labels()
	must(t, err)
	simulated, err := manual.Read(checkout.Page(), manual.Simulated)
	must(t, err)
	onServers, err := manual.Read(checkout.Page(), manual.Real)
	must(t, err)
	if !slices.Equal(simulated.Rows, labels) {
		t.Errorf("the table has the rows %q; want %q", simulated.Rows, labels)
	}
	short, err := manual.Read(checkout.Path("README.md"), manual.Simulated)
	must(t, err)
	if want := summary(simulated, labels).Markdown(); short.Markdown() != want {
		t.Errorf("the table of README.md differs from the manual's; want\n%s", want)
	}
	for i, row := range labels {
		if !catalog.Rows[i].Hangs && !slices.Contains(onServers.Rows, row) {
			t.Errorf("%s has not run on real servers", row)
		}
		for _, column := range onServers.Columns {
			if lacking := manual.Lacks(simulated.Get(row, column), onServers.Get(row, column)); len(lacking) > 0 {
				t.Errorf("%s, %s: only real servers show %v", row, column, lacking)
			}
		}
	}
}
