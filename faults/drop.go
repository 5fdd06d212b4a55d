package faults

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/sim"
)

// allPackets is 100 %. A share is counted in billionths of a percent.
const allPackets = 100 * 1_000_000_000

var percentage = measure{such: "a percentage such as 5%", most: allPackets, after: "%", fractional: true}

// The clauses of a Drop.
var (
	share = number("N%", "", percentage, countField)

	linkOrAll = clause{
		syntax: "[of " + path.syntax + "]",
		read: func(p *parser, f *Fault) {
			_, named := p.accept("of")
			if named {
				path.read(p, f)
			}
		},
		write: func(w *writer, t Template) {
			if t.low.Link != (Link{}) {
				w.add("of", t.low.Link.String())
			}
		},
	}

	durationOrWholeRun = clause{
		syntax: "[" + duration.syntax + "]",
		read: func(p *parser, f *Fault) {
			p.note("for")
			if strings.EqualFold(p.token().text, "for") {
				duration.read(p, f)
			}
		},
		write: func(w *writer, t Template) {
			if t.low.For != 0 {
				duration.write(w, t)
			}
		},
	}
)

// LastsWholeRun reports whether the fault is a Drop without a duration, which the heal does not end.
func (f Fault) LastsWholeRun() bool { return f.Kind == Drop && f.For == 0 }

// dropPackets takes nil for all links.
func (i *Injector) dropPackets(link *sim.Link, a *armedFault) {
	stop := i.world.DropPackets(link, a.Count, allPackets)
	if !a.LastsWholeRun() {
		i.after(a.For, stop)
		i.dropStops = append(i.dropStops, stop)
	}
}

func lastingWords(length time.Duration) string {
	return either(length == 0, "", " for "+quantity.Length(length))
}
