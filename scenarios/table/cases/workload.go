package cases

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/sim"
)

// workloadKind is the value of a form's key "draw".
type workloadKind string

const (
	anyWork   workloadKind = "any-work"
	shortWork workloadKind = "short-work"
	longWork  workloadKind = "long-work"
	// longerWork outlasts a fault that the servers themselves take a lease to notice.
	longerWork workloadKind = "longer-work"
	timeouts   workloadKind = "timeouts"
	lateRush   workloadKind = "late-rush"
)

var workloadKinds = []workloadKind{anyWork, shortWork, longWork, longerWork, timeouts, lateRush}

// span is a time in parts of a lease. Whole numbers make a draw the same on every processor.
type span int64

const (
	oneLease span = 10_000
	// roundTrip is that of the default network, with a lease of 10 s.
	roundTrip span = 4
	// withinLease leaves a tenth of the lease to the acquire and the writes.
	withinLease = 9 * oneLease / 10
	latestHeal  = 15 * oneLease
)

func (k workloadKind) longestWork() span {
	if k == longerWork {
		return 4 * oneLease
	}
	return 5 * oneLease / 2
}

func (s span) String() string { return quantity.Billionths(int64(s*(1e9/oneLease))) + " leases" }

// generator draws the numbers of one case.
type generator struct{ *sim.Stream }

func (g generator) uniform(low, high span) span { return span(g.Between(int64(low), int64(high))) }

// logarithmic gives each doubling between the bounds the same chance.
func (g generator) logarithmic(low, high span) span {
	doublings := int64(0)
	for low<<(doublings+1) <= high {
		doublings++
	}
	high >>= g.Between(0, doublings-1)
	return g.uniform(high/2, high)
}

// length is that of a fault. Most lengths are below a lease, where the timeouts of clients are, and where no enumerated
// case looks.
func (g generator) length() span {
	switch g.Between(1, 5) {
	case 1:
		return g.logarithmic(2*roundTrip, oneLease/8)
	case 2:
		return g.logarithmic(oneLease, 4*oneLease)
	}
	return g.logarithmic(oneLease/8, oneLease)
}

// work is that of a turn that the fault is not aimed at.
func (g generator) work() span {
	if g.Chance(1, 2) {
		return g.logarithmic(1, oneLease/4)
	}
	return g.uniform(0, withinLease)
}

// workload is a drawn situation, with the numbers of its fault.
type workload struct {
	situation

	past         past
	length, heal span
	// outlastsLease says that some work does.
	outlastsLease bool
	// repetition counts from 0 which of equal requests, such as renewals, the fault hits.
	repetition int
}

// program is that of one client while it is drawn.
type program struct {
	turns       []string
	waits, work span
}

func (p *program) add(wait span, acquire string, work span) {
	p.turns = append(p.turns, fmt.Sprintf("wait %s, %s, write, work %s, write, unlock", wait, acquire, work))
	p.waits += wait
	p.work += work
}

func (p *program) String() string { return strings.Join(p.turns, ", ") }

// drawWorkload does not depend on the lock, so a number stands for the same workload in every row.
func drawWorkload(kind workloadKind, number uint64, before past) *workload {
	g := generator{sim.NewStream(number, "workload")}
	w := &workload{past: before, length: g.length()}
	w.outlastsLease = kind == longWork || kind == longerWork || kind == anyWork && g.Chance(1, 3)
	if g.Chance(1, 3) {
		w.earlierTurns = int(g.Between(1, 3))
	}
	arrivals := g.arrivals(kind)
	// The longer c1 works, the more can arrive during its hold, and the less of its lease is to spare.
	work := [3]span{withinLease - g.work(), g.work(), g.work()}
	if w.outlastsLease {
		worker := 0
		if g.Chance(1, 4) {
			worker = 1
		}
		work[worker] = g.uniform(oneLease, kind.longestWork())
	}
	var programs [3]program
	if before.lateStart { // its program begins with the fault, and it asks as often after its end as before
		arrivals[2] = w.length * before.arrivalPercent / 100
	}
	if before.age > 0 {
		w.earlierTurns = max(w.earlierTurns, 1)
		for i := range programs {
			if i == 2 && before.lateStart {
				continue
			}
			arrivals[i] += before.age
			if i > 0 {
				programs[i].add(0, patientAcquire, roundTrip)
			}
		}
	}
	for range w.earlierTurns {
		programs[0].add(0, patientAcquire, roundTrip)
	}
	var busy span
	for i := range programs {
		p := &programs[i]
		p.add(arrivals[i], g.acquire(kind), work[i])
		if g.Chance(1, 2) {
			p.add(g.logarithmic(oneLease/32, 2*oneLease), patientAcquire, g.work())
		}
		busy += p.work
		w.heal = max(w.heal, p.waits)
	}
	if before.lateStart {
		w.heal += programs[2].waits
	}
	w.heal = min(w.heal+busy+w.length+oneLease/4, latestHeal)
	w.repetition = int(g.uniform(0, work[0]) * 2 / oneLease)
	w.waitsAt = (arrivals[0] + g.uniform(0, work[0]+work[1])).String()
	w.workload = threeClients(programs[0].String(), programs[1].String(), programs[2].String())
	return w
}

// arrivals are those of c1, c2 and c3. The last never comes long before c1, which would then have no rival.
func (g generator) arrivals(kind workloadKind) [3]span {
	const earliest = oneLease / 50
	actor := g.uniform(earliest, oneLease/3)
	switch {
	case kind == lateRush:
		actor = g.uniform(oneLease/2, 2*oneLease)
		return [3]span{actor, earliest, actor + g.uniform(-roundTrip, roundTrip)}
	case g.Chance(1, 6):
		return [3]span{actor, actor + g.uniform(-roundTrip, roundTrip), actor + g.uniform(-roundTrip, roundTrip)}
	}
	return [3]span{actor, g.uniform(earliest, oneLease/3), actor + g.uniform(0, withinLease)}
}

const patientAcquire = "lock until answered"

func (g generator) acquire(kind workloadKind) string {
	if kind != timeouts {
		return patientAcquire
	}
	return pick(g, []string{"lock", "try", "lock for " + g.length().String(), "lock for " + g.work().String()})
}

func pick[T any](g generator, items []T) T { return items[g.Between(0, int64(len(items)-1))] }
