package sim

import (
	"errors"
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/internal/lockcode"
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
