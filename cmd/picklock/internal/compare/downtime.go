package compare

import (
	"image/color"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chart"
)

const downtimeName = "downtime"

const downtimeNote = `The longest time, in seconds, for which a fault kept healthy clients from a lock ` +
	`that nobody used. Only enumerated cases count, whose faults last equally long for all locks. ` +
	`A darker cell is a larger part of the lease. ` +
	`"cut": a holder lost its hold before its work was done. "unsafe": the cell has two holders or a stale write. ` +
	`"stuck": `

// downtime is the figure of what each cell costs.
func (t *table) downtime() *chart.Matrix {
	m := t.matrixOf((*cell).downtimeLabels)
	m.Note = downtimeNote + resultStuck.meaning + ". " + t.leaseSentence()
	m.Data = [][]string{{"lock", "fault", "longest_idle_seconds", "cut_short", "stuck", "lease_seconds"}}
	for _, c := range t.applicable() {
		m.Data = append(m.Data, []string{
			c.lock.String(), c.fault, seconds(c.longestIdle), strconv.Itoa(c.cutShort), strconv.Itoa(c.bad[resultStuck]),
			seconds(c.lease),
		})
	}
	return m
}

func (c *cell) downtimeLabels() []chart.MatrixLabel {
	if c == nil || c.runs == 0 {
		return c.labels()
	}
	idle := chart.MatrixLabel{Text: c.idleSeconds(), Fill: shade(c.longestIdle, c.lease)}
	if c.bad[resultStuck] > 0 {
		idle = chart.MatrixLabel{Text: resultStuck.name, Fill: fills[resultStuck]}
	}
	switch {
	case c.bad[resultOverlap]+c.bad[resultStale] > 0: // so that a lock does not look good for being broken
		return []chart.MatrixLabel{idle, {Text: "unsafe", Fill: fills[resultOverlap]}}
	case c.cutShort > 0:
		return []chart.MatrixLabel{idle, {Text: "cut", Fill: idle.Fill}}
	}
	return []chart.MatrixLabel{idle}
}

// idleResolution is into how many parts of a lease the figure resolves a wait.
const idleResolution = 100

func (c *cell) idleSeconds() string {
	digits, unit := 1, 100*time.Millisecond
	for unit > c.lease/idleResolution && unit > time.Millisecond {
		digits, unit = digits+1, unit/10
	}
	return quantity.Decimal(c.longestIdle.Round(unit), digits)
}

// shade is darkest from two leases on.
func shade(idle, lease time.Duration) color.Color {
	depth := uint8(100 * min(idle, 2*lease) / max(2*lease, 1))
	return color.NRGBA{R: 250 - depth, G: 250 - depth, B: 252 - depth/2, A: 255}
}
