package laws

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var ownClients = flag.Bool("own-clients", false, "also list where the clients of a sweep differ from those of compare")

func TestCommandsAgreeOnOneRun(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(allLocks...)
		s := g.scenario(g.drawFaults(faults.Kinds())...)
		table, deployed := g.compare(s), withTableClients(s)
		if sweep := g.sweep(deployed); sweep != table {
			g.violation(s, "with the same clients, sweep has %+v, and compare %+v", sweep, table)
		}
		sweep := g.sweep(s).withoutLength()
		if envelope := g.envelope(s); envelope != sweep {
			g.violation(s, "envelope has %+v, and sweep %+v", envelope, sweep)
		}
		if *ownClients && sweep != table.withoutLength() {
			g.Logf("%s, seed %d: with its own clients, sweep has %+v, and compare %+v\n%s", g.lock, g.seed, sweep, table, s.Text)
		}
	})
}

func TestSpellingsOfAFaultAgree(t *testing.T) {
	pairs := [][2]string{
		{"clock %[1]s step %[3]s%[4]s %[5]s", "clock %[1]s offset %[3]s%[4]s %[5]s"},
		{"clock %[2]s step %[3]s%[4]s %[5]s", "clock %[2]s offset %[3]s%[4]s %[5]s"},
		{"cut c1-%[2]s for %[4]s silent %[5]s", "cut %[2]s-c1 for %[4]s silent %[5]s"},
		{"slow c1-%[2]s by 100ms for %[4]s %[5]s", "slow %[2]s-c1 by 0.1 leases for %[4]s %[5]s"},
		{"pause %[1]s for 1500ms %[5]s", "pause %[1]s for 1.5 leases %[5]s"},
	}
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(allLocks...)
		pair := pairs[g.random.IntN(len(pairs))]
		words := []any{g.fill("MACHINE"), g.fill("SERVER"), g.fill("SIGN"), g.fill("SPAN"), g.fill("AT")}
		one, other := g.scenario(fmt.Sprintf(pair[0], words...)), g.scenario(fmt.Sprintf(pair[1], words...))
		a, b := g.sweep(one), g.sweep(other)
		// The order in which links are named decides ties, by a nanosecond.
		if a.withoutLength() != b.withoutLength() || (a.Longest-b.Longest).Abs() > time.Microsecond {
			g.violation(one, "it has %+v, but %+v with %s", a, b, other.Faults[0])
		}
	})
}

func TestTinyFaultChangesNothing(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(allLocks...)
		drawn := g.drawFaults(slices.DeleteFunc(faults.Kinds(), func(k faults.Kind) bool { return k == faults.Drop }))
		tiny := g.fill(g.oneOf("drop 0.0001%", "clock MACHINE step +1ns at 5ms"))
		with := g.scenario(append(slices.Clone(drawn), tiny)...)
		if a, b := g.sweep(with).withoutLength(), g.sweep(g.scenario(drawn...)).withoutLength(); a != b {
			g.violation(with, "it has %+v, but %+v without its last fault", a, b)
		}
	})
}

// On ZooKeeper a later start is another run, since pings use up drawn latencies. The same holds under packet loss,
// and for a restarted client, which repeats its first wait.
func TestLaterStartChangesNothing(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		g.drawWorkload("redis/getset", "redis/getset-classic", "redis/getset-repaired", "redis/setnx-px", usersLock)
		drawn := g.drawFaults(slices.DeleteFunc(faults.Kinds(), func(k faults.Kind) bool {
			return k == faults.Drop || k == faults.Restart
		}))
		later, err := g.parse(drawn, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		if a, b := g.sweep(later).withoutLength(), g.sweep(g.scenario(drawn...)).withoutLength(); a != b {
			g.violation(later, "it has %+v, but %+v a minute earlier", a, b)
		}
	})
}

func TestSoundLockIsLinearizableUnlessDataIsLost(t *testing.T) {
	losesData := func(k faults.Kind) bool {
		return k == faults.FailOver || k == faults.RollBack || k == faults.RemovePath || k == faults.Evict
	}
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(soundLocks...)
		s := g.scenario(g.drawFaults(slices.DeleteFunc(faults.Kinds(), losesData))...)
		if g.sweep(s).Star || g.compare(s).Star {
			g.violation(s, "it is not linearizable")
		}
	})
}

func TestSlowLockIsNotStuck(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		g.drawWorkload(soundLocks...)
		s := g.scenario(g.oneOf("drop 2%", "drop 10%", "drop 30%", "drop 50%"))
		s.Heal = 0
		if g.sweep(s).Stuck {
			g.violation(s, "a sweep calls it stuck")
		}
		if found, violated := g.finish(g.setup(s)).Find(runner.Wanted{Property: checker.Liveness}); violated {
			g.violation(s, "a gate says that %s", found.Violation.Text)
		}
	})
}
