package cause

import (
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// expiry is when a value ends, by its TTL or by the score of a member; 0 if it says neither.
func (v *Version) expiry(member string) float64 {
	for item := range strings.FieldsSeq(strings.Trim(v.Value.Data, "{}")) {
		if score, is := strings.CutPrefix(item, member+"="); is && member != "" && timestamp.MatchString(score) {
			at, _ := strconv.ParseFloat(score, 64)
			return at
		}
	}
	return float64(v.Value.Deadline)
}

// cutShort finds a re-entry with a lease of its own that moved the end of its hold earlier.
func (a *analysis) cutShort(grants []*grant) Cause {
	for _, g := range grants {
		for _, w := range g.writes {
			for v, member := w.Next, w.newMember(); v.Exists() && v.By.Time <= a.at; v = v.Next {
				if e := v.By; e.Process == g.process && a.role(e) == Reentry && a.Invocation(e.Op).Lease > 0 &&
					v.expiry(member) < v.Previous.expiry(member) {
					c := a.blame(CutShort, e)
					c.Value = v
					return c
				}
			}
		}
	}
	return Cause{}
}

// refusedFor explains a refusal by the data that its request saw: what a hold or a failed acquire had left there.
func (a *analysis) refusedFor() Cause {
	refusal := a.named(func(e *history.Event) bool { return acquires(e) && e.Type == history.Fail })
	if refusal == nil {
		return Cause{}
	}
	requests := a.requests(a.Op(refusal))
	for _, v := range a.State(a.at) {
		writer, member := v.Writer, v.newMember()
		if !writer.IsRequest() || writer.Op == none || !acquires(a.Invocation(writer.Op)) || a.inUse(writer) ||
			!slices.ContainsFunc(requests, func(e *Entry) bool { return e.Number > writer.Number && e.Mentions(v.Key) }) {
			continue
		}
		if c := a.fate(v, writer); c.Kind != nil {
			c.Member = member
			return c
		} else if a.Invocation(writer.Op).Lease > 0 {
			return a.blameCall(LeaseIgnored, writer.Op)
		}
	}
	return Cause{}
}
