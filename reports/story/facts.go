package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// isChange reports whether an event is a request of a user-supplied lock that changed the server's data.
func isChange(e *history.Event) bool { return e.F == history.Request && e.Call != 0 }

// isQueueNode reports whether a record is a node in a queue on ZooKeeper: then a fact gives its path.
func isQueueNode(value string) bool { return strings.HasPrefix(value, "/") }

// serverStep words a server event of a history that comes without evidence.
func (t *teller) serverStep(i int, s *ranked) {
	e, by := &t.c.Events[i], t.c.Process(i)
	routine := e.Key == t.c.Key && (chronicle.IsFact(e) || isChange(e))
	if t.data != nil || !routine && !slices.Contains(t.named, i) {
		return
	}
	s.Who, s.rank = "server", important
	if by != none {
		s.Who = t.c.Name(by)
	}
	if e.F == history.Request {
		if s.Text = strings.TrimSpace(e.Command + " " + clip(e.Value, longestWord)); e.Error != "" {
			s.Text += " -> " + e.Error
		}
	} else {
		s.Text, s.Clock = t.factText(i), t.c.Clocks.LeaseReading(cmp.Or(e.Record, e.Previous), e.Time)
		s.turning = e.Record == nil || e.Previous == nil || e.Record.Owner != e.Previous.Owner
		if by != none {
			s.label = e.Command
		}
	}
	if e.Wait > onTime {
		s.notes = append(s.notes, "issued at "+quantity.Seconds(e.Time-e.Wait))
	}
	victim := none
	if e.Previous != nil {
		victim = t.c.OwnerOf(e.Previous, t.factBefore(i))
	}
	if e.Time < t.since || by != none && t.beside(i) && (victim == by || !t.involves(victim)) {
		s.rank = aside
	}
}

// factText says how the lock's key or first node changed.
func (t *teller) factText(i int) string {
	e, old := &t.c.Events[i], "the lock"
	if e.Previous != nil {
		noun := "lock"
		if t.queue {
			noun = "node"
		} else if e.Previous.Judged() && e.Command != history.CommandExpire {
			noun = t.freshnessAt(i) + " lock"
		}
		old = t.c.OwnerName(e.Previous, t.factBefore(i)) + "'s " + noun
	}
	switch {
	case e.Record != nil && isQueueNode(e.Value):
		return e.Value + " of " + t.c.OwnerName(e.Record, i) + " is now first in the queue"
	case e.Record != nil:
		text := "sets " + e.Key + " to " + t.recordText(t.c.OwnerName(e.Record, i), e.Record)
		if e.Previous != nil && (e.Previous.Owner != e.Record.Owner || e.Previous.Lapsed()) {
			text += ", overwriting " + old
		}
		return text
	case e.Command == history.CommandExpire:
		return old + " has expired"
	case t.c.Process(i) == none:
		return "loses " + old
	}
	return "deletes " + old
}

// freshnessAt says whether the record that a fact replaced had expired.
func (t *teller) freshnessAt(i int) string {
	if t.c.ReplacedExpired(i) {
		return "expired"
	}
	return "unexpired"
}

// recordText renders a decoded value of the lock's key.
func (t *teller) recordText(owner string, r *history.Record) string {
	if r.Count > 1 {
		owner += fmt.Sprintf(" x%d", r.Count)
	}
	if r.Expires != 0 && t.c.Clocks.Known {
		owner += " until " + quantity.Seconds(t.c.Clocks.At(r.Expires))
	} else if r.Judged() {
		owner += " for " + quantity.Seconds(r.Left())
	}
	return "<" + owner + ">"
}

// leaseEnds are the moments at which a deadline that is stored in the lock's value passed.
func (t *teller) leaseEnds() (steps []ranked) {
	hasTTL := t.data != nil && len(t.data.Log.Records) == 0 // the expiry of such a key is a step already
	for _, i := range t.c.Facts {
		if e := &t.c.Events[i]; i <= t.last && e.Time >= t.since && e.Record != nil &&
			(!hasTTL || e.Record.Judge != "") {
			if end, ends := t.c.LeaseEnd(i); ends {
				steps = append(steps, derived(end, t.c.OwnerName(e.Record, i), "its lease expires", telling))
			}
		}
	}
	return steps
}
