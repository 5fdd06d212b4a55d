package chart

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// PacketLossWarning is what a figure says if its runs drop packets.
const PacketLossWarning = "Throughput is confirmed on real Linux up to 10 % of packet loss. " +
	"Shares of runs with an overlap can be half the real ones."

func (t *SweepTotals) packetLossWarning() string {
	isDrop := func(text string) bool {
		templates, err := faults.ParseTemplates(text, time.Second)
		return err == nil && len(templates) == 1 && templates[0].Low().Kind == faults.Drop
	}
	if t.some(func(c *sweepCell) bool { return slices.ContainsFunc(c.faults(), isDrop) }) {
		return PacketLossWarning
	}
	return ""
}
