package compare

import (
	"image/color"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/scenarios/table"
)

const downtimeName = "downtime"

const downtimeNote = `The longest time, in seconds, for which a fault kept healthy clients from a lock ` +
	`that nobody used. Only enumerated cases count, whose faults last equally long for all locks. ` +
	`A darker cell is a larger part of the lease. ` +
	`"cut": a holder lost its hold before its work was done. "unsafe": the cell has two holders or a stale write. ` +
	`"stuck": `

// downtime is the figure of what each cell costs.
func (t *comparison) downtime() *chart.Matrix {
	m := t.matrixOf(downtimeLabels)
	m.Note = downtimeNote + table.Stuck.Meaning + ". " + t.leaseSentence()
	m.Data = [][]string{{"lock", "fault", "longest_idle_seconds", "cut_short", "stuck", "lease_seconds"}}
	for _, c := range t.Applicable() {
		m.Data = append(m.Data, []string{
			c.Lock.String(), c.Fault, seconds(c.LongestIdle), strconv.Itoa(c.CutShort), strconv.Itoa(c.Bad[table.Stuck]),
			seconds(c.Lease),
		})
	}
	return m
}

func downtimeLabels(c *table.Cell) []chart.MatrixLabel {
	if c == nil || c.Runs == 0 {
		return resultLabels(c)
	}
	idle := chart.MatrixLabel{Text: idleSeconds(c), Fill: shade(c.LongestIdle, c.Lease)}
	if c.Bad[table.Stuck] > 0 {
		idle = chart.MatrixLabel{Text: table.Stuck.Name, Fill: fills[table.Stuck]}
	}
	switch {
	case c.Bad[table.Overlap]+c.Bad[table.Stale] > 0: // so that a lock does not look good for being broken
		return []chart.MatrixLabel{idle, {Text: "unsafe", Fill: fills[table.Overlap]}}
	case c.CutShort > 0:
		return []chart.MatrixLabel{idle, {Text: "cut", Fill: idle.Fill}}
	}
	return []chart.MatrixLabel{idle}
}

func idleSeconds(c *table.Cell) string {
	digits, unit := 1, 100*time.Millisecond
	for unit > c.Lease/table.IdleResolution && unit > time.Millisecond {
		digits, unit = digits+1, unit/10
	}
	return quantity.Decimal(c.LongestIdle.Round(unit), digits)
}

// shade is darkest from two leases on.
func shade(idle, lease time.Duration) color.Color {
	depth := uint8(100 * min(idle, 2*lease) / max(2*lease, 1))
	return color.NRGBA{R: 250 - depth, G: 250 - depth, B: 252 - depth/2, A: 255}
}
