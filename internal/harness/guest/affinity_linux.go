package guest

import (
	"os"
	"path/filepath"
	"strconv"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A worker and its guest are tied to one processor for most of each period. In the rest the kernel can move them to an
// idle one. Both are counted in steps.
const (
	affinityPeriod = 2048
	affinityFree   = 32
)

// affinity keeps two processes that take turns on one processor. The kernel would wake each on an idle processor, which
// in a virtual machine costs more than the step. A failure only costs time, so errors are ignored.
type affinity struct {
	worker, guest int // process IDs
	allowed       unix.CPUSet
	steps         int
}

// newAffinity returns nil if there is no choice of processors.
func newAffinity(worker, guest int) *affinity {
	a := &affinity{worker: worker, guest: guest}
	if unix.SchedGetaffinity(worker, &a.allowed) != nil || a.allowed.Count() < 2 {
		return nil
	}
	return a
}

func (a *affinity) step() {
	switch a.steps++; a.steps % affinityPeriod {
	case 0:
		pin(&a.allowed, a.worker, a.guest)
	case affinityFree:
		var cpu uint32
		if _, _, errno := unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&cpu)), 0, 0); errno == 0 {
			var only unix.CPUSet
			only.Set(int(cpu))
			pin(&only, a.worker, a.guest)
		}
	}
}

// end frees the worker. The guest may be gone, and its ID in use again.
func (a *affinity) end() { pin(&a.allowed, a.worker) }

func pin(cpus *unix.CPUSet, pids ...int) {
	for _, pid := range pids {
		threads, _ := os.ReadDir(filepath.Join("/proc", strconv.Itoa(pid), "task"))
		for _, thread := range threads {
			if id, err := strconv.Atoi(thread.Name()); err == nil {
				_ = unix.SchedSetaffinity(id, cpus)
			}
		}
	}
}
