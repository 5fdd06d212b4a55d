package scenarios

import (
	"slices"
	"testing"
)

func TestAllLeavesOutOnlyTheCommonWarnings(t *testing.T) {
	all, err := ParseWarnings("all")
	if err != nil {
		t.Fatal(err)
	}
	omitted := slices.DeleteFunc(Warnings(), func(w Warning) bool { return slices.Contains(all, w) })
	slices.Sort(omitted)
	want := []Warning{
		AssumedDeadline, CancelledUnlock, IgnoredLoss, LateLossSignal, NoLockDelay, RemovedNode, SequenceOverflow,
		UnreplicatedHold,
	}
	if !slices.Equal(omitted, want) {
		t.Errorf("all leaves out %v, want %v", omitted, want)
	}
	named, err := ParseWarnings("all, no-lock-delay")
	if err != nil || !slices.Contains(named, NoLockDelay) {
		t.Errorf("a common warning cannot be added by its name: %v, %v", named, err)
	}
}
