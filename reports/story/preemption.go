package story

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// mostLinesMeanwhile keeps a cause short. The first lines show where the other thread started.
const mostLinesMeanwhile = 4

// preempted words a stall, with what happened during it.
func (w wording) preempted() string {
	s := w.Stall
	var meanwhile []string
	if e := w.Other; e != nil && e.IsRequest() {
		meanwhile = append(meanwhile, w.request(e)+" was executed")
	} else if e != nil {
		meanwhile = append(meanwhile, w.say("the notification %s arrived", w.value(e.Reply)))
	}
	if lines := s.Meanwhile; len(lines) > 0 {
		if more := len(lines) - mostLinesMeanwhile; more > 1 {
			lines = append(slices.Clone(lines[:mostLinesMeanwhile]), quantity.Plural(more, "more line"))
		}
		meanwhile = append(meanwhile, "the rest of its process ran "+quantity.List(lines))
	}
	text := w.say("a thread of %s was preempted before %s %s", s.Machine, s.Line, quantity.Span(s.From, s.To))
	if meanwhile != nil {
		text += ", while " + quantity.List(meanwhile)
	}
	return text
}
