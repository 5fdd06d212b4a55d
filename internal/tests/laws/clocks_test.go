package laws

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

func TestSoundLockIsLinearizableUnderEveryClock(t *testing.T) {
	kinds := slices.DeleteFunc(faults.Kinds(), func(k faults.Kind) bool { return !k.SetsClock() })
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(soundLocks...)
		drawn := g.drawFaults(kinds)
		if g.random.IntN(2) == 0 { // in the instant of a request
			moment := g.oneOf("winning request of acquire", "request #1 of renewal")
			drawn = append(drawn, g.fill("clock SERVER step SIGNSPAN after "+moment+" of CLIENT"))
		}
		if g.replicas && !g.onZooKeeper() { // leases then pass on the clock of the replica
			drawn = append(drawn, g.fill("fail over SERVER losing nothing AT"))
		}
		s := g.scenario(drawn...)
		if g.sweep(s).Star || g.compare(s).Star {
			g.violation(s, "it is not linearizable")
		}
	})
}

// twoHolders has c1 acquire at 100 ms and hold for long. c2 asks once, a gap later.
func (g *generator) twoHolders(lock string, gap time.Duration) {
	g.lock = lock
	g.programs = fmt.Sprintf("  c1: [wait 100ms, lock, work 5s, unlock]\n  c2: [wait %s, try, work 10ms, unlock]\n"+
		"  c3: [wait 1ms]\n", 100*time.Millisecond+gap)
}

// clockFault draws one within the gap of twoHolders. It returns how far that clock can seem to have gone in the gap.
func (g *generator) clockFault(machine string, gap time.Duration) (fault string, most time.Duration) {
	before := g.between(30, int(gap.Milliseconds())-30)
	at, by := 100*time.Millisecond+before, g.between(-1500, 1500)
	switch kind := g.oneOf("step", "offset", "drift", "jitter"); kind {
	case "drift":
		percent := g.random.IntN(151) - 50
		fault = fmt.Sprintf("drift %+dppm", 10_000*percent)
		most = gap + (gap-before)*time.Duration(percent)/100
	case "jitter":
		fault, most = fmt.Sprintf("jitter %s", by.Abs()/4+1), gap+by.Abs()/4
	default:
		fault, most = fmt.Sprintf("%s %+dms", kind, by.Milliseconds()), max(before, gap+by)
	}
	return fmt.Sprintf("clock %s %s at %s", machine, fault, at), most
}

// slack covers the margin of the verdict, and the latency of both acquires on a clock that runs twice as fast.
const slack = 60 * time.Millisecond

func TestLockThatExcludesNobodyIsStarredWithinTheLease(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		gap := g.between(100, 2000)
		g.twoHolders(noLock, gap)
		machine := g.oneOf("redis", "redis", "redis", "c1", "timeserver") // a drift of c2 would change the gap
		fault, passed := g.clockFault(machine, gap)
		if machine != "redis" {
			passed = gap
		}
		s := g.scenario(fault)
		for _, got := range []results{g.sweep(s), g.compare(s)} {
			if !got.Overlap || (passed-lease).Abs() > slack && got.Star != (passed < lease) {
				g.violation(s, "it has %+v, and %s had passed on the server's clock", got, passed)
			}
		}
	})
}

func TestClientsClockExcusesNothing(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		gap := g.between(100, 900)
		g.twoHolders("redis/getset-classic", gap)
		fault, passed := g.clockFault("redis", gap)
		s := g.scenario(fault, "clock c2 offset +1200ms")
		for _, got := range []results{g.sweep(s), g.compare(s)} {
			if !got.Overlap || passed < lease-slack && !got.Star {
				g.violation(s, "it has %+v, and %s had passed on the server's clock", got, passed)
			}
		}
	})
}
