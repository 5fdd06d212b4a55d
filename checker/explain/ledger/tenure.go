package ledger

import (
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// tenures is the ownership of the versions. Unlike a history, the evidence has every expiry and each request's thread.
type tenures struct {
	versions []*Version // by the Position of their writes
	writes   map[*Version]*ownership.Write
}

func (l *Ledger) deriveTenures() *tenures {
	t := &tenures{writes: map[*Version]*ownership.Write{}}
	var all []*ownership.Write
	for _, e := range l.Entries {
		for _, v := range e.Versions {
			w := l.writeOf(v)
			w.Position = len(all)
			all, t.versions, t.writes[v] = append(all, w), append(t.versions, v), w
		}
	}
	ownership.Derive(all)
	return t
}

func (l *Ledger) writeOf(v *Version) *ownership.Write {
	w := &ownership.Write{
		Slot: keys.Slot{Server: v.Store, Key: v.Key}, Time: v.By.Time, Gone: !v.Exists(),
		Lapses: v.By.Kind == evidence.Expired, OnlyTTL: v.Writer != v.By,
		Added: v.membersBeyond(v.Previous), Removed: v.Previous.membersBeyond(v),
	}
	by := v.By
	if by.Kind == evidence.Restored { // a replica's copy belongs to the writer of the original
		by = v.Writer
	}
	if by.IsRequest() {
		w.Machine, w.Thread, w.Sent = by.Client, by.Process+1, by.Sent
	}
	if by.Op != None {
		w.Call = l.Index.CallOf(l.Invocation(by.Op))
		w.AfterWork = w.Call != nil && l.History.Header.Job != nil && l.Invocation(by.Op).F == history.Release
	}
	return w
}

// membersBeyond lists the members that another version lacks. Either can be nil.
func (v *Version) membersBeyond(other *Version) (names []string) {
	for _, m := range v.Members() {
		if !other.Has(m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Keeps reports whether the writer of a version has the key afterwards.
func (l *Ledger) Keeps(v *Version) bool { return l.tenures().writes[v].Keeps() }

// Loss is the version by which the writer of another ceased to have the key, and how. It is nil if it never did.
func (l *Ledger) Loss(v *Version) (*Version, ownership.Ending) {
	all := l.tenures()
	if w := all.writes[v]; w != nil && w.Tenure != nil && w.Tenure.EndedBy != nil {
		return all.versions[w.Tenure.EndedBy.Position], w.Tenure.Ending
	}
	return nil, ownership.Standing
}

// Continues reports whether the writer of a version had the key already, and has not taken it over by this write.
func (l *Ledger) Continues(v *Version) bool {
	w := l.tenures().writes[v]
	return w != nil && w.Tenure != nil && w.Tenure.Taken() != w
}
