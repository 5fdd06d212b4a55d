package ownership

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Derive lists the tenures by their start. The writes must be in the order in which the servers executed them.
func Derive(writes []*Write) (all []*Tenure) {
	slots := map[keys.Slot]*slot{}
	for _, w := range writes {
		if slots[w.Slot] == nil {
			slots[w.Slot] = &slot{}
		}
		if slots[w.Slot].apply(w); w.Tenure != nil && w.Tenure.Taken() == w {
			all = append(all, w.Tenure)
		}
	}
	for _, t := range all {
		if t.Ending == Standing && t.Life.To != keys.Forever {
			t.Ending, t.End = Expired, t.Life.To
		}
	}
	return all
}

// slot follows one key on one server.
type slot struct {
	life *Span // nil while the key does not exist
	open []*Tenure
	// latest is the tenure whose owner wrote last. Setting the TTL of data that another has written does not count.
	latest *Tenure
}

func (s *slot) apply(w *Write) {
	s.catchUp(w)
	if i := slices.IndexFunc(s.open, func(t *Tenure) bool { return t.isOwn(w) }); i >= 0 {
		w.Tenure = s.open[i]
	}
	// Those who have members in a collection share its TTL, and do not overwrite each other.
	shares := w.Added != nil || w.Tenure != nil && len(w.Tenure.members) > 0
	if t := s.latest; t != nil && t.Ending == Standing && !t.isOwn(w) && w.Machine != "" && (w.Gone || !shares) {
		t.Foreign = append(t.Foreign, w)
	}
	for _, t := range s.open {
		if how := t.endingBy(w, shares); how != Standing {
			t.Ending, t.End, t.EndedBy = how, w.Time, w
		}
	}
	s.open = slices.DeleteFunc(s.open, func(t *Tenure) bool { return t.Ending != Standing })
	if w.Gone {
		s.endLife(w.Time)
	} else {
		s.keep(w)
	}
}

// catchUp ends the tenures of a key that a write has not found any more.
func (s *slot) catchUp(w *Write) {
	expired := s.life != nil && s.life.To <= w.Time
	if !w.Created && !(expired && w.Gone) {
		return
	}
	how, end := Lost, w.Time
	if expired {
		how, end = Expired, s.life.To
	}
	for _, t := range s.open {
		t.Ending, t.End = how, end
	}
	s.endLife(end)
}

func (s *slot) endLife(at time.Duration) {
	if s.life != nil {
		s.life.To = at
	}
	*s = slot{}
}

// keep adds a write that leaves the key in place to its owner's tenure, or begins one.
func (s *slot) keep(w *Write) {
	if s.life == nil {
		s.life = &Span{From: w.Time}
	}
	s.life.To = w.Expiry()
	if w.Tenure == nil && w.Machine != "" && (w.Added != nil || w.Removed == nil) {
		w.Tenure = &Tenure{End: keys.Forever, Life: s.life}
		s.open = append(s.open, w.Tenure)
	}
	if t := w.Tenure; w.Keeps() {
		t.Writes, t.members = append(t.Writes, w), append(t.members, w.Added...)
		if !w.OnlyTTL || len(t.members) > 0 || s.latest == nil {
			s.latest = t
		}
	}
}

// endingBy removes the members that a write has removed, and says how it ends the tenure.
func (t *Tenure) endingBy(w *Write, shares bool) Ending {
	had, own := len(t.members), t.isOwn(w)
	t.members = slices.DeleteFunc(t.members, func(m string) bool { return slices.Contains(w.Removed, m) })
	switch removed := w.Gone || had > 0 && len(t.members) == 0 && (!own || w.Added == nil); {
	case removed && w.Lapses:
		return Expired
	case removed && own:
		return Released
	case removed && w.Machine == "":
		return Lost
	case removed:
		return Deleted
	case !own && !shares && !w.OnlyTTL && w.Removed == nil && w.Machine != "":
		return Replaced
	}
	return Standing
}
