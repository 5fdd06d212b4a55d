package sim

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// waiting lists the goroutines of Process.Go that wait in the code under test on a running machine.
func (w *World) waiting() (waiting []lockcode.Blocked) {
	if !w.config.Contain || w.config.IgnoreBlocked || w.Failed() != nil {
		return nil
	}
	var dump []lockcode.Goroutine
	w.eachRunning(func(n *Node, g *goroutine) {
		if g.process.dead.Load() || g.label != "program" {
			return
		}
		if dump == nil {
			dump = lockcode.Goroutines(stack(true))
		}
		frame := fmt.Sprintf("sim.(*goroutine).run(%p", g)
		for _, found := range dump {
			if strings.Contains(found.Text, frame) && slices.ContainsFunc(found.Frames, lockcode.Owns) {
				waiting = append(waiting, lockcode.Blocked{Machine: n.name, Goroutine: found})
			}
		}
	})
	return waiting
}

// stillWaiting keeps the goroutines that the end of the world did not move.
func stillWaiting(before []lockcode.Blocked) []lockcode.Blocked {
	if len(before) == 0 {
		return nil
	}
	dump := lockcode.Goroutines(stack(true))
	return slices.DeleteFunc(before, func(b lockcode.Blocked) bool {
		return !slices.ContainsFunc(dump, func(g lockcode.Goroutine) bool {
			return g.ID == b.ID && g.State == b.State && lockcode.Format(g.Frames) == lockcode.Format(b.Frames)
		})
	})
}

// hung explains why a world makes no progress, if the code under test or a simulated server is the reason; otherwise it
// is nil.
func hung(dump string, at time.Duration) error {
	var spinning, outside string
	crash := &lockcode.Crash{Kind: lockcode.Spin}
	serving := false
	for _, g := range lockcode.Goroutines(dump) {
		switch {
		case g.Bubble != "" && slices.ContainsFunc(g.Frames, isEngine): // its libraries are not the lock's
			serving = serving || isBusy(g)
		case g.Bubble == "" || !slices.ContainsFunc(g.Frames, lockcode.Owns) || strings.Contains(g.Text, "(durable)"):
		case isBusy(g):
			spinning += "\n" + lockcode.Format(g.Frames)
			own := slices.DeleteFunc(slices.Clone(g.Frames), func(f runtime.Frame) bool { return !lockcode.Owns(f) })
			crash.Source, crash.Loop = lockcode.Site(own[0]), own[len(own)-1].Function
		default:
			outside = g.State + " at " + lockcode.Site(g.Frames[slices.IndexFunc(g.Frames, lockcode.Owns)])
		}
	}
	switch at = max(at, 0).Round(time.Millisecond); {
	case serving:
		return fmt.Errorf("%w at %v: picklock's own simulator is too slow for one request, which is no defect of the "+
			"lock: test with fewer members or keys", lockcode.ErrHung, at)
	case outside != "":
		return fmt.Errorf("%w at %v: %s waits for something outside the simulation, such as a real socket or a "+
			"channel made outside New: make it in New", lockcode.ErrHung, at, outside)
	case spinning != "":
		crash.Report = fmt.Sprintf("spin loop at %v: a goroutine runs without ever blocking, so simulated time cannot "+
			"advance\n%s", at, spinning)
		return crash
	}
	return nil
}

func heapSize() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// because says why a run was given up before the end of its patience.
func (r Result) because(why string) Result {
	if crash, spins := errors.AsType[*lockcode.Crash](r.Err); spins {
		_, stacks, _ := strings.Cut(crash.Report, "\n")
		crash.Report = why + "\n" + stacks
	} else {
		r.Err = fmt.Errorf("%w: %s", lockcode.ErrHung, why)
	}
	return r
}

// inExpectedLoop reports whether the code under test is in a loop that has spun for ever in an earlier run.
func inExpectedLoop() bool {
	crash, spins := errors.AsType[*lockcode.Crash](hung(stack(true), 0))
	return spins && slices.Contains(lockcode.ExpectedLoops(), crash.Loop)
}

// isBusy reports whether a goroutine computes, prints, or waits for a processor or the garbage collector.
func isBusy(g lockcode.Goroutine) bool {
	return slices.Contains([]string{"running", "runnable", "preempted", "copystack"}, g.State) ||
		strings.HasPrefix(g.State, "GC ") || strings.Contains(g.Text, "/sim.machineOutput(")
}

func isEngine(f runtime.Frame) bool { return strings.HasSuffix(f.Function, "/sim.(*run).play") }

// A machine is spinning once it has started maxExpired timers that were already due, each within expiredGap of the one
// before. The watchdog would take their events for progress.
const (
	maxExpired = 100_000
	expiredGap = 100 * time.Microsecond
)

// spin counts such timers; guarded by World.mutex.
type spin struct {
	count int
	last  time.Duration
}

// startsTimer ends the run if the caller loops on timers that do not wait.
func (p *Process) startsTimer(d time.Duration) {
	w := p.node.world
	if d > 0 || !w.config.Contain {
		return
	}
	w.mutex.Lock()
	if w.Now()-p.spin.last > expiredGap {
		p.spin.count = 0
	}
	p.spin = spin{p.spin.count + 1, w.Now()}
	spinning := p.spin.count == maxExpired
	w.mutex.Unlock()
	if spinning {
		p.abort(lockcode.Spin, "a loop keeps waiting for timers that are already due")
	}
}

// maxTimersAfterCrash is how many timers a crashed process may start before the caller is ended. A loop that ignores
// errors would otherwise go on for as long as the world unwinds, or for ever.
const maxTimersAfterCrash = 2000

func endIfRunaway() {
	if p := contained(); p != nil && p.lateTimers.Add(1) > maxTimersAfterCrash {
		runtime.Goexit()
	}
}
