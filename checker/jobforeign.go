package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
)

// judgeForeignWrites finds a call that has worked, and then deletes or renews the lock key of another machine. No fault
// excuses that: whoever may have lost the lock has to let the server check the owner.
func (tl *Timeline) judgeForeignWrites(_ Options, f *findings) Verdict {
	if !tl.recordedEffects() {
		return skipped("the history does not show what requests wrote")
	}
	judged := false
	for _, v := range tl.index.All() {
		if len(tl.earlyEnds) > 0 && v.Request.Time >= tl.earlyEnds[0].Time {
			break // a server may have lost a key, or kept a former one, without a request
		}
		if !afterWorkBegan(v) {
			continue
		}
		grant := tl.grantUnder(v)
		own := grant != nil && grant.Request.Node == v.Request.Node
		if judged = judged || !own || v.Gone; grant != nil && !own && (v.Gone || v.Leased) {
			tl.foreignWrite(v, grant, f)
		}
	}
	if !judged {
		return unknown("no call wrote to a key after its work had begun")
	}
	return holds("no call deleted or renewed the lock of another machine")
}

func afterWorkBegan(v *keys.Version) bool {
	return v.Call != nil && v.Call.Work != none && v.Call.Work < v.Position
}

// grantUnder finds the write by which a call had taken the lock that a version replaced; nil if that was nobody's.
func (tl *Timeline) grantUnder(write *keys.Version) (grant *keys.Version) {
	for v := write; !v.Created && v.Previous != nil && v.Request.Time < v.Previous.Expires; {
		if v = v.Previous; v.Request.Node != write.Previous.Request.Node {
			break
		} else if tl.isGrant(v) {
			grant = v
		}
	}
	return grant
}

// isGrant reports whether a call wrote the lock key on its way to the work. It has created a known lock key, or this
// is the only key that it gave a TTL of about one lease.
func (tl *Timeline) isGrant(write *keys.Version) bool {
	c, lease := write.Call, tl.Header.Lease
	if c == nil || c.Work < write.Position {
		return false
	} else if tl.index.LockKnown() && write.Created {
		return true
	}
	var leased []string
	for _, v := range tl.index.By(c.Node, c.Begin, c.Work) {
		if v.Leased && (v.Expires-v.Request.Time-lease).Abs() <= tolerance.TTL(lease) && !slices.Contains(leased, v.Key) {
			leased = append(leased, v.Key)
		}
	}
	return slices.Equal(leased, []string{write.Key})
}

func (tl *Timeline) foreignWrite(write, grant *keys.Version, f *findings) {
	own, theirs, at := tl.caller(write.Call), tl.caller(grant.Call), write.Request.Time
	v, did := Violation{Kind: KindForeignRenewal, Key: tl.Header.Lock, From: at, To: at}, "renewed"
	if write.Gone {
		v.Kind, did = KindForeignRelease, "deleted"
	}
	f.add(v, []int{grant.Position, write.Position}, []int{own, theirs}, "at %s %s %s %s, which was the lock of %s", at,
		tl.name(own), did, write.Key, tl.name(theirs))
}
