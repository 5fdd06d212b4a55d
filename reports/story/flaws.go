package story

import (
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// ofFlaws words the facts that tell the flaws of one name apart.
func (w wording) ofFlaws() string {
	e, event := w.Request, w.Clause.Event
	switch w.Fact {
	case cause.BesideOwnThread:
		return w.say("another thread of %s had held the lock since %s", event.Node, w.From)
	case cause.Reentered:
		return w.say("%s re-acquired at %s, and wrote nothing", event, event.Time)
	case cause.EarlierSession:
		return w.say("%s acquired in a new session at %s, but its node %s belonged to an earlier session, which expired "+
			"at %s", event, event.Time, w.short(w.Member), e.Time)
	case cause.Cancelled:
		return w.say("%s had been cancelled at %s", event, w.From)
	case cause.TimeUp:
		return w.say("%s had been called at %s with a timeout of %s", event, w.From,
			quantity.Length(w.Invocation(w.Op(event)).Wait))
	case cause.Overdue:
		activity := "held the lock"
		if w.Log.Function != "" {
			activity = "worked"
		}
		return w.say("%s %s until %s, more than a lease after the grant or renewal on which it began, at %s",
			w.thread(), activity, w.To, w.From)
	case cause.HeldUp:
		return w.say("%s held up the work until %s", w.request(e), w.To)
	case cause.ContextEnded:
		return w.say("the context of %s %s as that returned at %s; with live contexts the run passes", event,
			contextEnds[event.ContextEnd], event.Time)
	case cause.NoDeadline:
		return w.say("%s had stated no deadline", event)
	case cause.Token:
		if event.Token == 0 {
			return w.say("%s returned no token at %s", event, event.Time)
		}
		return w.say("%s returned the token %d at %s", event, event.Token, event.Time)
	case cause.LeaseRan:
		return w.say("the lease that was stored at %s had begun at %s, and was gone at %s", e.Time, w.From, w.To)
	case cause.ClockRanAhead:
		return w.say("on the server's clock, a whole lease had passed by %s", w.To)
	case cause.StillListed:
		return w.say("%s still showed %s at %s, which had been deleted at %s", e.Server, w.Value, e.Time, w.Value.By.Time)
	case cause.ConnectionEnded:
		return w.say("the connection of %s ended at %s", w.Member, w.From)
	case cause.SameConnection:
		text := w.say("%s used the connection of %s, whose call had failed", w.request(e), w.request(w.Other))
		if w.Other.Arrived != 0 {
			text += w.say(" and whose reply arrived at %s", w.Other.Arrived)
		}
		return text
	case cause.DataLost:
		return w.say("at %s a server restarted with older data or none, or a replica was promoted", w.From)
	case cause.Unserved:
		return w.say("no request of %s was executed from then until %s", w.Member, w.To)
	}
	return ""
}
