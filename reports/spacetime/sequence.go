package spacetime

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Sequence returns the lines of the Mermaid diagram as plain text in columns: step, time, machines and event. The page
// must have a Story.
func (p *Page) Sequence() string {
	name := func(lane int) string {
		if lane == None {
			return ""
		}
		return plain(p.Lanes[lane].Name)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "run: %s\n\n", plain(p.Title))
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, l := range p.excerpt() {
		step, who := "", name(l.lane)
		if l.number != 0 {
			step = strconv.Itoa(l.number)
		}
		if l.lost {
			who += " -x " + name(l.to)
		} else if l.to != None {
			who += " -> " + name(l.to)
		}
		fmt.Fprintf(columns, "%2s\t%s\t%s\t%s\n", step, quantity.Seconds(l.time), who, plain(l.text))
	}
	columns.Flush()
	return text.String()
}
