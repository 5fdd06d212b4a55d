package repair

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/severity"
)

func TestSplit(t *testing.T) {
	const deleted, left, leaders = "overlap/deleted/release", "stuck/left/returned", "leader/two/not-owner"
	calm := func(signature, source string) Run {
		return Run{Needs: severity.NoFault, Signature: signature, Source: source}
	}
	faulty := func(signature, source string) Run {
		return Run{Needs: severity.SevereFault, Signature: signature, Source: source}
	}
	pay, refund := calm("pay(): DEL on a", "a:1"), calm("refund(): DEL on a", "a:2")
	checked := Run{Signature: "pay(): DEL after GET on a", Source: "a:3", Fix: "another"}
	token, stopped := calm("job [wrong token]", "a:1"), calm("loop [after release]", "a:1")
	for _, test := range []struct {
		about, name string
		runs        []Run
		bugs        int
	}{
		{"two entry points with their own code", deleted, []Run{pay, refund}, 2},
		{"two entry points with shared code", deleted, []Run{pay, calm(refund.Signature, pay.Source)}, 1},
		{"two parties of one conflict", "overlap/unlocked/other-key", []Run{pay, refund}, 1},
		{"two fixes in one entry point", deleted, []Run{pay, checked}, 2},
		{"a chain", deleted, []Run{pay, refund, calm(pay.Signature, refund.Source)}, 1},
		{"a run without a place connects nothing", deleted, []Run{calm("unattributed", ""), pay, refund}, 2},
		{"runs without facts", deleted, []Run{{}, {}}, 1},
		{"two mistakes at one line", leaders, []Run{stopped, faulty("loop [not held]", "a:1")}, 2},
		{"a path without a release", left, []Run{token, calm("job [no release]", "a:1")}, 2},
		{"a release that a fault has lost", left, []Run{token, faulty("job [no release]", "a:1")}, 1},
		{"two leaks", "code/leaked/goroutines", []Run{calm("goroutine: f", "a:1"), calm("goroutine: g", "a:2")}, 2},
	} {
		for range 2 {
			labels := Split(Defect{test.name, test.runs})
			if got := len(slices.Compact(slices.Sorted(slices.Values(labels)))); got != test.bugs {
				t.Errorf("%s: the labels are %v, want %d bugs", test.about, labels, test.bugs)
			}
			slices.Reverse(test.runs)
		}
	}
}
