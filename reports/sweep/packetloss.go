package sweep

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// PacketLossWarning is what a figure says if its runs drop packets.
const PacketLossWarning = "Throughput is confirmed on real Linux up to 10 % of packet loss. " +
	"Shares of runs with an overlap can be half the real ones."

func (t *Totals) packetLossWarning() string {
	isDrop := func(text string) bool {
		templates, err := faults.ParseTemplates(text, time.Second)
		return err == nil && len(templates) == 1 && templates[0].Low().Kind == faults.Drop
	}
	if t.Some(func(c *Cell) bool { return slices.ContainsFunc(c.faults(), isDrop) }) {
		return PacketLossWarning
	}
	return ""
}
