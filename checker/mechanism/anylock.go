package mechanism

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// isOpaque reports whether nobody can read the lock's records.
func (l *lock) isOpaque() bool {
	return len(l.facts) == 0 && slices.ContainsFunc(l.requests, func(r *history.Event) bool { return r.Call != 0 })
}

// IsInferred reports whether the writes of a black box can show the pattern.
func (m Mechanism) IsInferred() bool {
	return m.Ref[0] == 'L' || slices.Contains([]string{"R1", "R3", "R9", "R10", "R12", "R14", "R19", "R35", "R37"}, m.Ref)
}

// inference is the codes of some bug patterns, the best first, and the versions that show them.
type inference struct {
	codes    []string
	versions []*ledger.Version
	blamed   *ledger.Entry
	events   []*history.Event
	about    string // replaces the pattern's own description
}

func infer(v *ledger.Version, codes ...string) inference {
	return inference{codes: codes, versions: []*ledger.Version{v}, blamed: v.By}
}

func (in inference) with(e *history.Event) inference {
	if e != nil {
		in.events = append(in.events, e)
	}
	return in
}

// inferred lists the bug patterns that the writes of a user-supplied mutex show, the best first.
func (l *lock) inferred(tl *timeline.Timeline, v checker.Violation) (found []*Finding) {
	if l.ledger == nil {
		l.ledger = ledger.Join(tl.History, tl.Calls(), v.Key, tl.IsMutex(), reconstruct(tl, v.Key))
	}
	var in inference
	switch {
	case v.Kind == findings.KindStuck:
		in = l.inferStuck(v)
	case tl.IsMutex():
		in = l.inferOverlap(v)
	}
	events, blamed := in.events, ""
	for _, x := range in.versions {
		for _, e := range []*ledger.Entry{x.By, x.Writer} {
			if event := l.ledger.Event(e.After + 1); event != nil && e.IsRequest() {
				events = append(events, event)
			}
		}
	}
	if e := in.blamed; e != nil && e.IsRequest() {
		blamed = fmt.Sprintf(": the %s of %s at %s", e.Args[0], tl.Name(e.Process), rounded(e.Time))
	}
	for _, code := range in.codes {
		m, _ := Named(code)
		found = append(found, finding(m, events, "%s%s", cmp.Or(in.about, m.About), blamed))
	}
	return found
}

func (l *lock) inferOverlap(v checker.Violation) inference {
	var grants []*ledger.Grant
	for _, process := range v.Processes {
		for _, c := range slices.Backward(l.claims) {
			if c.Process == process && c.Start <= v.From && l.ledger.Event(c.Acquire) != nil {
				grants = append(grants, l.ledger.Grant(l.ledger.Op(l.ledger.Event(c.Acquire)), c.Start, c.End, v.From))
				break
			}
		}
	}
	if e := l.ledger.LastEvent(v.From, func(e *history.Event) bool {
		return e.F == history.Extend && e.Type == history.OK && slices.Contains(v.Processes, e.Process)
	}); e != nil && e.Time == v.From {
		return inference{} // the overlap begins with an Extend, which no write explains
	}
	var in inference
	b := l.ledger.Breach(grants, v.From)
	switch {
	case b.How == ledger.Unwritten:
		in = inference{codes: []string{"L9"}}.with(l.ledger.Result(b.Rival.Op))
	case b.How == ledger.Revived:
		in = infer(b.Change, "L3")
	case b.How == ledger.Replaced:
		in = l.inferReplaced(b)
	case b.How == ledger.Removed && b.Change.By.IsRequest():
		in = l.inferDeleted(b)
	case b.How == ledger.Removed:
		in = l.inferLapsed(b, v.From)
	}
	for _, g := range grants {
		in.versions = append(in.versions, g.Writes...)
	}
	return in
}

func (l *lock) inferReplaced(b ledger.Breach) inference {
	v := b.Change
	switch role := l.ledger.RoleOf(v.By); {
	case l.sharesToken(b):
		return infer(v, "L6", "R10")
	case role == ledger.Renewal, role == ledger.Background:
		return infer(v, "L3")
	case role != ledger.Acquire || !v.By.Runs(v.Key, "GETSET"):
		return infer(v, "L6")
	case l.ledger.ClockFault(v.By.Time, v.By.Client, b.Own.By.Client) != nil:
		return infer(v, "L6") // the GETSET need not have been in a race: a wrong clock can make any key look expired
	case b.Rival != nil && len(b.Rival.Writes) > 0 && b.Rival.Writes[0].Writer == v.By:
		return infer(v, "L6") // this GETSET was the last write of an acquire that succeeded, so it need not have lost
	case b.Rival != nil && len(b.Rival.Writes) > 0 && b.Rival.Writes[0].Writer.Runs(v.Key, "GETSET"):
		return infer(v, "L6") // the rival has won by a later takeover, and not as the owner of what a loser left
	case b.Own.By.Runs(v.Key, "GETSET"):
		return infer(v, "R1", "L6")
	}
	return infer(v, "R3", "L6")
}

func (l *lock) inferDeleted(b ledger.Breach) inference {
	e := b.Change.By
	in := infer(b.Change, "L2")
	switch role, before := l.ledger.RoleOfRemoval(e, b.Holder), l.ledger.Before(e); {
	case role == ledger.InnerRelease && before != nil && ledger.Verb(before.Args) == ledger.Verb(e.Args):
		return infer(b.Change, "L4", "R9")
	case role == ledger.InnerRelease:
		return infer(b.Change, "L4")
	case e.Op == b.Rival.Op:
		in.codes[0] = "L6"
	case role == ledger.Release:
		in.codes[0] = "L1"
	case role == ledger.Renewal, role == ledger.Background && l.ledger.History.Header.Renews:
		in.codes[0] = "L3"
	}
	if l.sharesToken(b) {
		in.codes = append(in.codes, "R10")
	}
	return in
}

// sharesToken reports whether another client presented the holder's member. A string's token it may have read, and a
// history has no reads.
func (l *lock) sharesToken(b ledger.Breach) bool {
	e, old := b.Change.By, b.Change.Previous
	return old.Value.Collection && !l.ledger.From(e, b.Holder.Process) && l.ledger.From(old.Writer, b.Holder.Process) &&
		l.ledger.Presents(e, old) != ""
}

func (l *lock) inferLapsed(b ledger.Breach, at time.Duration) inference {
	end := b.Change
	set, failover := end.Previous.TTLSet, l.ledger.Failover(end.By.Time)
	switch expired := end.By.Kind == evidence.Expired; {
	case expired && set.Shortens() && !l.ledger.From(set.By, b.Holder.Process):
		return infer(set, "L3")
	case expired && l.ledger.ClockBehindExpiry(b.Holder, end, at) != nil:
		return infer(set, "L5", "R12")
	case expired:
		return infer(set, "L5").with(l.ledger.Result(b.Holder.Op))
	case failover != nil && failover.Time >= end.Previous.By.Time:
		return infer(end.Previous, "R14").with(failover)
	case failover != nil && goesOn(failover):
		return infer(end.Previous, "R35").with(failover)
	}
	return inference{} // a clock may have expired it as well
}

// inferStuck looks at the lock's key in the middle of a wait, if it stayed as it was for half of that.
func (l *lock) inferStuck(v checker.Violation) inference {
	middle := v.From + (v.To-v.From)/2
	lasts := func(from, until *ledger.Version) bool {
		to := v.To
		if until != nil {
			to = min(to, until.By.Time)
		}
		return 2*(to-max(from.By.Time, v.From)) >= v.To-v.From
	}
	var free *ledger.Version
	for _, s := range l.ledger.Slots {
		switch now := l.ledger.At(s, middle); {
		case now == nil, !l.ledger.IsLockKey(s.Key) && len(l.ledger.Slots) > 1:
		case now.Exists() && lasts(now.Created, now.End()) && (l.ledger.Mutex || now.Writer == now.Created.By):
			return l.inferLeftover(now, middle, v.To)
		case now.Exists() || !lasts(now, now.Next):
			return inference{}
		default:
			free = now
		}
	}
	if f := l.ledger.Failover(middle); f != nil {
		if _, kept, _ := readFailover(f); !kept {
			return inference{} // the promoted replica may have the key
		}
	}
	if free == nil || free.Previous == nil {
		return inference{}
	}
	return inference{codes: []string{"L8"}, versions: []*ledger.Version{free, free.Previous}}
}

func (l *lock) inferLeftover(v *ledger.Version, at, end time.Duration) inference {
	w := v.Writer
	if renewed := l.ledger.RenewedUnheld(v, end); renewed != nil {
		return inference{
			codes: []string{"L7"}, versions: []*ledger.Version{renewed, v}, blamed: renewed.By,
			about: "renewal keeps or recreates the key after its hold has ended",
		}
	}
	in := infer(w.Written(v.Key), "L7").with(l.ledger.Ending(w, at))
	switch in.versions = append(in.versions, v); {
	case v.Value.Deadline == 0 && v.By == w: // older histories have no arguments, so a later PEXPIRE may have set one
		in.about = "a key without a TTL outlives its owner"
	case v.TTLSet.By.AbsoluteExpiry() && l.ledger.ClockFault(at, v.Store, v.TTLSet.By.Client) != nil:
		in.codes = append(in.codes, "R37")
	case l.ledger.Failed(w.Op) && v.Overwrote() && v.Previous.Exists() && !ledger.SameClient(w, v.Previous.Writer):
		in.codes = append(in.codes, "R19")
	}
	return in
}
