package cases

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// situation is a workload in which c1 meets the fault.
type situation struct {
	name string
	// workload has the keys "clients" and "program" of a scenario.
	workload string
	// faults bring the situation about, so the run without the column's fault has them too.
	faults []string
	// waitsAt is a time at which c1 waits for the lock; "" if there is none.
	waitsAt string
	// only limits it to the phases in which it differs from another situation.
	only []moment.Phase
	// earlierTurns counts those that c1 takes before the one that meets the fault.
	earlierTurns int
}

// The lengths of work, in leases. Two rivals with ordinary work keep the lock busy until a fault of 1.4 leases is over.
const ordinary, twoLeases = "0.6", "2"

// A second turn shows whether c1 has recovered. It can also remove what the first has left, so only some have one.
var again = ", " + turn("0.02", "0.02")

const successor = "successor"

// The first situation has all phases. A release sends the same requests however the hold began.
var situations = []situation{
	{
		name:     "first",
		workload: threeClients(turn("0.05", ordinary)+again, turn("0.1", ordinary), turn("0.15", ordinary)),
	},
	{
		name: "waiter", waitsAt: "0.3 leases",
		only: []moment.Phase{moment.Acquire, moment.Wait, moment.Work, moment.Renewal, moment.CleanUp},
		// c2 comes back, so that c1 still has a rival if c3 overtakes it.
		workload: threeClients(turn("0.1", ordinary)+again, turn("0.05", ordinary)+", "+turn("0.85", "0.02"),
			turn("0.15", ordinary)),
	},
	{
		name: "worker", only: []moment.Phase{moment.Acquire, moment.Work, moment.Renewal, moment.Release},
		workload: threeClients(turn("0.05", twoLeases), turn("0.1", ordinary), turn("0.15", ordinary)),
	},
	{
		name: "long-waiter", waitsAt: "0.3 leases", only: []moment.Phase{moment.Wait},
		workload: threeClients(turn("0.1", ordinary), turn("0.05", twoLeases), turn("0.15", ordinary)),
	},
	{
		name: successor, faults: []string{"crash c2 silent in its section"},
		only:     []moment.Phase{moment.Acquire, moment.Work},
		workload: threeClients(turn("1.35", ordinary), turn("0.05", ordinary), turn("1.4", ordinary)),
	},
}

// turn begins after so many leases.
func turn(after, work string) string {
	return "wait " + after + " leases, lock until answered, write, work " + work + " leases, write, unlock"
}

func threeClients(c1, c2, c3 string) string {
	return "clients: 3\nprogram:\n  c1: [" + c1 + "]\n  c2: [" + c2 + "]\n  c3: [" + c3 + "]\n"
}

func situationNames() (names []string) {
	for _, s := range situations {
		names = append(names, s.name)
	}
	return names
}

func situationNamed(name string) *situation { return &situations[slices.Index(situationNames(), name)] }

// place puts a moment into the text of a fault.
func (s *situation) place(fault string, m moment.Moment) string {
	turn := s.earlierTurns + 1
	request := m.RequestOfTurn(turn)
	switch m.Phase {
	case grant.Phase:
		request = fmt.Sprintf("winning request of acquire #%d of %s", turn, moment.Actor)
	case ping.Phase:
		request = fmt.Sprintf("command PING #%d of %s", m.Number, moment.Actor)
	}
	when := "after " + request
	switch m.Phase {
	case moment.Wait:
		when = "at " + s.waitsAt
	case moment.Work:
		when = fmt.Sprintf("in section #%d of %s", turn, moment.Actor)
	case moment.WorkEnd:
		when = fmt.Sprintf("before release #%d of %s", turn, moment.Actor)
	}
	return strings.NewReplacer(anyMoment, when, anyRequest, request).Replace(fault)
}
