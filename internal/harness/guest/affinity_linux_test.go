package guest

import (
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// Two guests stand for the pair, so that the test's own process stays free.
func TestAffinity(t *testing.T) {
	first := start(t, prepare(t, File{Path: filepath.Join("testdata", "conformance.py")}))
	a := newAffinity(first.process.command.Process.Pid, start(t, first.launch).process.command.Process.Pid)
	if a == nil {
		t.Skip("needs two processors")
	}
	after := func(steps int) (worker, guest unix.CPUSet) {
		for range steps {
			a.step()
		}
		if unix.SchedGetaffinity(a.worker, &worker) != nil || unix.SchedGetaffinity(a.guest, &guest) != nil {
			t.Fatal("a process is gone")
		}
		return worker, guest
	}
	if worker, guest := after(affinityFree); worker.Count() != 1 || guest != worker {
		t.Errorf("want one common processor, got %x and %x", worker, guest)
	}
	if worker, guest := after(affinityPeriod - affinityFree); worker != a.allowed || guest != a.allowed {
		t.Errorf("want both free after a period, got %x and %x", worker, guest)
	}
	after(affinityFree)
	a.end()
	if worker, _ := after(0); worker != a.allowed {
		t.Errorf("want the worker free in the end, got %x", worker)
	}
}
