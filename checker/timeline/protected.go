package timeline

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// Excuses says when a lock need not protect a hold. The timeline only applies the answers.
type Excuses interface {
	// Covers reports whether holders are excused when a server ends their leases early in this way.
	Covers(*Timeline, *impact.EarlyEnd) bool
	// Of has an Excuse for each hold of a lock, or is nil if no fault can have cost one its lease. The timeline has
	// its holds by then, but not its claims, lapses and terms.
	Of(*Timeline, *Lock) []Excuse
}

// Excuse is what faults have cost one hold.
type Excuse struct {
	// Windows are sorted by their start.
	Windows []ExcusedTime
	// Doubted is from when a fault can have cost the hold its lease; 0 = never.
	Doubted time.Duration
	// Overdue is set if the hold has outlasted its excuse.
	Overdue *Overdue
}

// ExcusedTime is a time in which a lock need not protect a hold.
type ExcusedTime struct {
	From, To   Instant
	Limitation string // its name
}

// protect makes the claims of a lock from its holds, by cutting out what is excused.
func (tl *Timeline) protect(log *Lock, excuses []Excuse) {
	log.Claims = log.Holds
	for k, x := range excuses {
		log.Holds[k].Doubted, log.Holds[k].Overdue = x.Doubted, x.Overdue
	}
	if !slices.ContainsFunc(excuses, func(x Excuse) bool { return len(x.Windows) > 0 }) {
		return
	}
	log.Excuses, log.Claims = excuses, make([]Claim, 0, len(log.Holds))
	for k := range log.Holds {
		c := &log.Holds[k]
		c.Hold = int32(k)
		log.Claims = append(log.Claims, cut(*c, excuses[k].Windows)...)
	}
	slices.SortStableFunc(log.Claims, func(x, y Claim) int { return x.Start.Compare(y.Start) })
	tl.reassign(log)
}

// cut returns the parts of a hold outside of some windows. The first part is there even if it is empty.
func cut(rest Claim, windows []ExcusedTime) (parts []Claim) {
	for _, w := range windows {
		if len(parts) == 0 || rest.Start.Before(w.From) {
			part := rest
			part.Deadline = max(w.From.Time, rest.Start.Time)
			part.End, part.Ending, part.Exempted = Instant{part.Deadline, none}, EndsExpired, true
			parts = append(parts, part)
		}
		if rest.Start, rest.Continued = Later(rest.Start, w.To), true; rest.Empty() {
			return parts
		}
	}
	return append(parts, rest)
}

// reassign points operations at claims in the place of holds. One inside a window finds its hold expired.
func (tl *Timeline) reassign(log *Lock) {
	parts := make([][]int32, len(log.Holds))
	for k := range log.Claims {
		hold := log.Claims[k].Hold
		parts[hold] = append(parts[hold], int32(k))
	}
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if o.Claim == none {
			continue
		}
		at := tl.InstantOf(o.Call)
		if o.Acquires() {
			at = tl.InstantOf(o.Ret)
		}
		own := parts[o.Claim]
		o.Claim = own[0]
		for _, k := range own {
			c := &log.Claims[k]
			if c.Start.Before(at) {
				o.Claim = k
			}
			if c.Exempted && o.Acquires() && o.Outcome() == history.OK {
				log.Expiries = append(log.Expiries, Expiry{Position: max(tl.FirstAt(c.End), o.Call), Acquire: id})
			}
		}
		if c := &log.Claims[o.Claim]; c.Exempted && c.End.Before(at) && o.Before > 0 {
			if o.Before, o.Stale = 0, o.Stale+o.Before; !o.Acquires() {
				o.Claim = none
			}
		}
	}
}

// Unexcused is the timeline for drawing what happened: its Claims are the whole holds. It cannot be checked.
func (tl *Timeline) Unexcused() *Timeline {
	whole := *tl
	whole.Locks = nil
	for _, log := range tl.Locks {
		copied := *log
		copied.Claims = log.Holds
		whole.Locks = append(whole.Locks, &copied)
	}
	return &whole
}

// StoppedHolders lists the machines that gave up a hold at a deadline which the lock had not stated. Only a gate has
// its clients assume one.
func (tl *Timeline) StoppedHolders() (machines []string) {
	for _, log := range tl.Locks {
		for _, hold := range log.Holds {
			granted := &tl.Events[tl.Operations[hold.Acquire].Ret]
			if hold.Ending == EndsExpired && granted.Assumed && !slices.Contains(machines, granted.Node) {
				machines = append(machines, granted.Node)
			}
		}
	}
	return machines
}

// Overdue says that an overlap would be excused, had a holder stopped when its own clock showed its lease to be over.
type Overdue struct {
	// Acquire is the index of the event with which the hold, or the step of the work, began.
	Acquire int64 `json:"acquire"`
	// Received is when the holder had got the grant or renewal on which that began, at the latest.
	Received time.Duration `json:"received"`
	// Lost is the earliest time at which its lease can have ended, and Due the time by which it had to stop.
	Lost time.Duration `json:"lost"`
	Due  time.Duration `json:"due"`
}
