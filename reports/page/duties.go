package page

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// foldDuties hides a machine's repeated duties behind the first. A row of them ends at a fault, at anything else that
// a client does, and at a step of the counterexample. Its last duty stays, since it shows how long the machine led.
func (m *pageMaker) foldDuties() {
	rows := map[int][]int{} // by process
	flush := func() {
		for _, row := range rows { // order-free: Folded is sorted below
			m.foldRow(row)
		}
		clear(rows)
	}
	for i := range m.events {
		e := &m.events[i]
		isStep := m.page.Story != nil &&
			slices.ContainsFunc(m.page.Story.Steps, func(s spacetime.Step) bool { return s.Event == m.row[i] })
		if isStep || e.F == history.FaultApplied || e.ByClient() && e.F != history.Duty {
			flush()
		}
		if e.F == history.Duty {
			rows[e.Process] = append(rows[e.Process], m.row[i])
		}
	}
	flush()
	slices.Sort(m.page.Folded)
}

func (m *pageMaker) foldRow(duties []int) {
	if len(duties) <= 2 {
		return
	}
	hidden := duties[1 : len(duties)-1]
	first, last := &m.page.Events[duties[0]], &m.page.Events[hidden[len(hidden)-1]]
	first.Label = fmt.Sprintf("duty ×%d", len(hidden)+1)
	first.Detail += fmt.Sprintf("\n%d more until %s", len(hidden), quantity.Seconds(last.Time))
	m.page.Folded = append(m.page.Folded, hidden...)
}
