package sim

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func TestTimeInTheSimulatorIsNoSpinLoop(t *testing.T) {
	dump := func(outermost string) string {
		return fmt.Sprintf("goroutine 7 [runnable, synctest bubble 1]:\n"+
			"example.com/store.sortMembers()\n\t/store/sort.go:9 +0x1\n"+
			"github.com/picklock-dev/picklock/sim.%s(0x1)\n\t/picklock/sim/run.go:1 +0x1\n", outermost)
	}
	if _, blamed := errors.AsType[*lockcode.Crash](hung(dump("(*goroutine).run"), 0)); !blamed {
		t.Error("a busy goroutine of a machine is not reported")
	}
	if err := hung(dump("(*run).play"), 0); !errors.Is(err, lockcode.ErrHung) {
		t.Errorf("a busy engine gives %v", err)
	}
}

func TestWaitingForAProcessorIsNotBeingBlocked(t *testing.T) {
	for header, want := range map[string]bool{
		"runnable, synctest bubble 1":               true,
		"GC assist wait, synctest bubble 1":         true,
		"chan receive, synctest bubble 1":           false,
		"chan receive (durable), synctest bubble 1": false,
		"running": false, // the watchdog
	} {
		if got := wantsCPU("goroutine 7 [" + header + "]:\nmain.f()\n\t/f.go:1 +0x1\n"); got != want {
			t.Errorf("%s: %t, want %t", header, got, want)
		}
	}
}

func TestKnownLoopIsMeasuredInCPUTime(t *testing.T) {
	for share, want := range map[time.Duration]int{1: surely, 10: 10 * surely} {
		loop, glances := knownLoop{progress: -1}, 0
		for !loop.spins(5, time.Duration(glances)*glancePause/share, func() bool { return true }) {
			glances++
		}
		if glances != want {
			t.Errorf("with 1/%d of a core the loop is recognized after %d glances, want %d", share, glances, want)
		}
	}
}

func TestLoopIsBlamedAfterItHasHelpedTheCollector(t *testing.T) {
	states := []string{"GC assist wait", "runnable", "preempted, synctest bubble 1"}
	dump := stalledStacks(func() string {
		state := states[0]
		states = states[1:]
		return "goroutine 6 [synctest.Wait (durable), synctest bubble 1]:\n\n" +
			"goroutine 7 [" + state + "]:\nexample.com/job.grow()\n\t/job/grow.go:9 +0x1\n"
	})
	if crash, blamed := errors.AsType[*lockcode.Crash](hung(dump, 0)); !blamed || crash.Source != "grow.go:9" {
		t.Errorf("got %v, want a spin loop at grow.go:9", crash)
	}
}
