package story

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// sentence is how a fact is reported.
type sentence struct {
	// weight puts the fact before others in a short cause, or behind them. Stayed comes first, since others refer to
	// its key as "it".
	weight int
	// repeats is the kind of step that says the same. Other facts relate events, or say what did not happen.
	repeats stepKind
	say     func(wording) string
	// ofWork replaces say for a job or a loop, whose user wrote no Lock and no Unlock.
	ofWork func(wording) string
}

type stepKind int

const (
	noStep    stepKind = iota
	entryStep          // of the fact's Request
	eventStep          // of the fact's Event
)

// sentences has every fact but cause.Aborted, about which the violation says all.
var sentences = map[cause.Fact]sentence{
	cause.Wrote: {repeats: entryStep, say: func(w wording) string {
		e := w.Request
		return w.say("%s wrote %s at %s", e, e.Written(w.Value.Key), e.Time)
	}},
	cause.LastWrote: {say: func(w wording) string {
		return w.say("%s wrote %s, which has no TTL, at %s, and no write followed before %s", w.Request, w.Value,
			w.Request.Time, w.To)
	}},
	cause.Deleted: {repeats: entryStep, say: func(w wording) string {
		return w.say("%s deleted %s at %s%s, which %s had written", w.Request, w.item(), w.Request.Time, w.elsewhere(),
			w.Other) + w.sentEarly()
	}},
	cause.Changed: {repeats: entryStep, say: func(w wording) string {
		v := w.Value
		text := w.say("%s %s %s at %s, which %s had written", w.Request, actionOf(v).past, v, w.Request.Time, w.Other)
		if v.Shortens() {
			text += ", and moved its expiry earlier"
		}
		return text + w.sentEarly()
	}},
	cause.TTLSet: {repeats: entryStep, say: func(w wording) string {
		e, v := w.Request, w.Value
		if !e.IsRequest() {
			return w.say("%s had a TTL of %s from %s", v, v.Value.TTL, e.Time)
		}
		return w.say("%s gave %s a TTL of %s at %s", e, v, v.Value.TTL, e.Time)
	}},
	cause.TTLKept: {say: func(w wording) string {
		return w.say("%s returned success at %s without setting the TTL", w.call(), w.Clause.Event.Time)
	}},
	cause.ExpiryAdvanced: {say: func(w wording) string {
		e := w.Request
		if w.Member != "" {
			return w.say("%s lowered the value of %s at %s", e, w.item(), e.Time)
		}
		return w.say("%s moved the expiry of %s earlier at %s", e, w.Value, e.Time)
	}},
	cause.Expired: {repeats: entryStep, say: func(w wording) string {
		return w.say("%s expired at %s", w.Value, w.Request.Time) + w.elsewhere()
	}},
	cause.Lapsed: {say: func(w wording) string {
		return w.say("the lease that %s had stored ended at %s", w.Clause.Event.Node, w.To)
	}},
	cause.OldTimestamp: {say: func(w wording) string {
		return w.say("%s had stored its timestamp at %s, and had first sent it at %s", w.Request, w.Request.Time,
			w.Other.Sent)
	}},
	cause.ExpiredAtOnce: {say: func(w wording) string {
		return w.request(w.Request) + " set an expiry that had already passed"
	}},
	cause.SessionExpired: {repeats: entryStep, say: func(w wording) string {
		e := w.Request
		if w.Value != nil {
			return w.say("%s was deleted when its session expired at %s", w.Value, e.Time)
		}
		return w.say("the session of %s expired at %s", e.Client, e.Time)
	}},
	cause.Vanished: {say: func(w wording) string {
		return w.say("%s was gone by %s%s, although no client had deleted it", w.Value, w.Request.Time, w.elsewhere())
	}},
	cause.NotReplicated: {say: func(w wording) string {
		return w.say("%s had never had the holder's value when %s wrote the key there at %s", w.Other.Server, w.Other,
			w.Other.Time)
	}},
	cause.Present: {say: func(w wording) string {
		return w.say("%s, which %s had written, still existed at %s", w.item(), w.Other, w.To)
	}},
	cause.Gone: {repeats: entryStep, say: func(w wording) string {
		e := w.Request
		if e.IsRequest() {
			return w.say("%s deleted %s at %s", e, w.Value, e.Time)
		}
		return w.say("%s was gone at %s", w.Value, e.Time)
	}},
	cause.Stayed: {weight: 2, say: func(w wording) string {
		e, v := w.Request, w.Value
		until := "the end of the run"
		if w.To != 0 {
			until = quantity.Seconds(w.To)
		}
		if !e.IsRequest() {
			return w.say("%s, which no client had written, stayed until %s", w.item(), until) + w.elsewhere()
		}
		original := w
		if original.Value = e.Written(v.Key); original.Value.Store != v.Store || w.Member != "" && !v.By.IsRequest() {
			return w.say("%s wrote %s at %s, and its copy on %s stayed until %s", e, original.item(), e.Time, v.Store, until)
		}
		return w.say("%s wrote %s at %s, and it stayed until %s", e, w.item(), e.Time, until) + w.elsewhere()
	}},
	cause.Prolonged: {say: func(w wording) string {
		e := w.Request
		if w.Count == 1 {
			return w.say("%s renewed it at %s", e, e.Time)
		}
		return w.say("it was renewed %d times %s, last by %s at %s", w.Count, quantity.Span(w.From, w.To), e, e.Time)
	}},
	cause.NoTTL: {say: func(w wording) string {
		if w.Value.IsNode() {
			return "the node is persistent"
		}
		if w.Other != nil {
			return w.say("%s removed its TTL at %s", w.Request, w.Request.Time)
		}
		return "it had no TTL"
	}},
	cause.AmongEphemeral: {say: func(wording) string {
		return "it is persistent, and other nodes are ephemeral"
	}},
	cause.Reappeared: {say: func(w wording) string {
		return w.say("%s had deleted it at %s, but %s had it from %s on", w.Other, w.Other.Time, w.Value.Store,
			w.Value.By.Time)
	}},
	cause.Revived: {say: func(w wording) string {
		return w.say("%s had deleted %s at %s, and the next write had the same value", w.Other, w.Value, w.Other.Time)
	}},
	cause.Unbalanced: {say: func(w wording) string {
		return w.say("%s changed %s at %s, and by %s that thread's changes added up to %+d", w.Request, w.Value,
			w.Request.Time, w.To, w.Count)
	}},
	cause.CounterFell: {say: func(w wording) string {
		e := w.Request
		if w.Other.Server != e.Server {
			return w.say("%s had counted to %d on %s, and %s found less in %s at %s", w.Other, w.Count, w.Other.Server, e,
				w.Value, e.Time)
		}
		return w.say("%s had left %s at %d, and %s found less there at %s", w.Other, w.Value, w.Count, e, e.Time)
	}},
	cause.Returned: {repeats: eventStep, say: wording.returned},
	cause.Faulted:  {repeats: eventStep, say: wording.returned},
	cause.Preceded: {repeats: eventStep, say: wording.returned},
	cause.NotReturned: {say: func(w wording) string {
		return w.say("%s, called at %s, had not returned by %s", w.call(), w.Clause.Event.Time, w.To)
	}, ofWork: func(w wording) string {
		return w.say("the call that %s began at %s had not returned by %s", w.thread(),
			w.t.c.Events[w.Clause.Event.CallID-1].Time, w.To)
	}},
	cause.FailedAgain: {say: func(w wording) string {
		return w.say("%s failed too, the last at %s", quantity.Plural(w.Count, "later call"), w.Clause.Event.Time)
	}},
	cause.Acquired: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s acquired at %s", w.call(), w.Clause.Event.Time)
	}, ofWork: wording.beganWork},
	cause.Interrupted: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s had acquired at %s", w.Clause.Event, w.Clause.Event.Time)
	}},
	cause.Unnoticed: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s returned success after that, at %s", w.call(), w.Clause.Event.Time)
	}},
	cause.WroteNothing: {say: func(w wording) string {
		return w.say("%s returned success at %s, and had left no new data on the server", w.call(), w.Clause.Event.Time)
	}},
	cause.WroteToFew: {say: func(w wording) string {
		return w.say("%s returned success at %s after writing to only %d of %d servers", w.call(), w.Clause.Event.Time,
			w.Count, w.Log.Servers)
	}, ofWork: func(w wording) string {
		return w.say("%s began the work at %s with the lock on only %d of %d servers%s", w.thread(), w.Clause.Event.Time,
			w.Count, w.Log.Servers, w.at())
	}},
	cause.Held: {weight: 1, say: func(w wording) string {
		return w.say("%s still held the lock at %s", w.thread(), w.To)
	}, ofWork: wording.stillAtWork},
	cause.Deadline: {say: func(w wording) string {
		e := w.Clause.Event
		if e.Assumed {
			return w.say("the lock states no deadline, so %s was assumed; its test can report an earlier one", e.Deadline)
		}
		return w.say("%s's deadline was %s", w.thread(), e.Deadline)
	}},
	cause.Waited: {say: func(w wording) string {
		return w.say("%s had been called at %s", w.call(), w.From)
	}},
	cause.WaitsAt: {weight: -1, say: func(w wording) string {
		if w.Clause.Event == nil {
			return w.waitsInBackground()
		}
		return w.say("%s was waiting at %s when the run ended", w.Clause.Event, Source(w.Clause.Source))
	}, ofWork: func(w wording) string {
		if w.Clause.Event == nil {
			return w.waitsInBackground()
		}
		return w.say("%s was waiting at %s when the run ended", w.thread(), Source(w.Clause.Source))
	}},
	cause.Crashed: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s crashed at %s", w.thread(), w.Clause.Event.Time)
	}},
	cause.LossSignal: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s got the signal at %s", w.thread(), w.Clause.Event.Time)
	}},
	cause.Declined: {weight: 1, say: func(w wording) string {
		e := w.Request
		if e.OnlyReads() && !slices.Contains(e.Items, w.Value.Value.Data) {
			return w.say("%s only read the key, and got the reply %s", w.request(e), w.value(e.Reply))
		}
		text := w.say("%s found the value %s", w.request(e), w.value(w.Value.Value.Data))
		if w.Member != "" {
			text += ", which does not match its argument " + w.value(w.Member)
		}
		return text + ", and left the key as it was"
	}},
	cause.Replied:      {repeats: entryStep, say: wording.replied},
	cause.Unsuccessful: {repeats: entryStep, say: wording.replied},
	cause.Read:         {repeats: entryStep, say: wording.readBefore},
	cause.LostRace:     {repeats: entryStep, say: wording.readBefore},
	cause.Delayed: {say: func(w wording) string {
		return w.say("%s was issued at %s, and its sender went on only at %s", w.Request, w.Request.Sent, w.To)
	}},
	cause.Silent: {weight: 1, say: func(w wording) string {
		if w.Request == nil {
			return w.say("%s sent no request %s", w.Clause.Event, quantity.Span(w.From, w.To))
		}
		return w.say("%s sent no further request %s", w.Request, quantity.Span(w.From, w.To))
	}},
	cause.Listened: {repeats: entryStep, say: func(w wording) string {
		return w.say("%s was executed after that, at %s", w.request(w.Request), w.Request.Time)
	}},
	cause.Notified: {repeats: entryStep, say: func(w wording) string {
		e := w.Request
		return w.say("the notification %s reached %s at %s", w.value(e.Reply), e.Client, e.Arrived)
	}},
	cause.NotifiedEarly: {say: func(w wording) string {
		return w.say("%s had published at %s, before the key was gone, and that reached %s at %s", w.Other, w.Other.Time,
			w.Request.Client, w.Request.Arrived)
	}},
	cause.Watched: {say: func(w wording) string {
		return w.request(w.Request) + " asked for a watch, and no listing followed"
	}},
	cause.WatchedLater: {say: func(w wording) string {
		if w.Value.Created.By == w.Other {
			return w.say("%s asked for %s, its own node", w.Request, w.Value)
		}
		return w.say("%s asked for %s, which was created after its own node", w.Request, w.Value)
	}},
	cause.Repeated: {say: func(w wording) string {
		return w.say("%s sent %d requests %s", w.Request, w.Count, quantity.Span(w.From, w.To))
	}, ofWork: func(w wording) string {
		return w.say("%s sent %d requests %s", w.Request.Client, w.Count, quantity.Span(w.From, w.To))
	}},
	cause.RetriedLate: {say: func(w wording) string {
		return w.say("%s repeated a refused attempt after its call, and wrote %s at %s", w.Request, w.Value, w.Request.Time)
	}},
	cause.Withdrew: {say: func(w wording) string {
		return w.say("waiters removed their own write %d times, first %s at %s", w.Count, w.Request, w.Request.Time)
	}},
	cause.Wanted: {say: func(w wording) string {
		return w.say("%s had %s and asked for %s", w.Request, w.Value, w.short(w.Member))
	}},
	cause.NeverRenewed: {say: func(w wording) string {
		return w.say("no client sent a renewal of %s in the whole run", w.short(w.Value.Key))
	}},
	cause.NoRenewal: {weight: 1, say: func(w wording) string {
		return w.say("no renewal followed until %s's hold ended at %s", w.thread(), w.To)
	}},
	cause.NextRenewal: {repeats: entryStep, say: func(w wording) string {
		return "next came " + w.request(w.Request)
	}},
	cause.RenewalPeriod: {weight: -1, say: func(w wording) string {
		return w.say("for comparison, the renewal at %s was sent %s after its key's TTL had been set", w.To, w.To-w.From)
	}},
	cause.RenewerEnded: {say: func(w wording) string {
		return w.say("no goroutine that %s had started was left at %s", w.Clause.Event, w.To)
	}},
	cause.Ineffective: {say: func(w wording) string {
		return w.say("%s got the reply %s, and left the expiry as it was", w.request(w.Request), w.value(w.Request.Reply))
	}},
	cause.Missed: {say: func(w wording) string {
		e := w.Request
		return w.say("%s found the key gone and got the reply %s at %s, but the hold went on until %s", e,
			w.value(e.Reply), e.Arrived, w.To)
	}},
	cause.RenewedUnheld: {say: func(w wording) string {
		return w.say("%s wrote to it at %s, when its client had no hold", w.Request, w.Request.Time)
	}},
	cause.BesideRelease: {say: func(w wording) string {
		return w.say("a background request that %s sent at %s was under way when it released", w.Request.Client,
			w.Request.Sent)
	}},
	cause.SentAfterEnd: {weight: 1, say: func(w wording) string {
		return w.say("a call of %s returned at %s, and by %s that machine had sent %s for %s in the background",
			w.Request.Client, w.Clause.Event.Time, w.Request.Sent, quantity.Plural(w.Count, "more request"), w.Value)
	}},
	cause.OtherKey: {say: func(w wording) string {
		return w.say("%s wrote %s, and %s wrote %s", w.Other, w.short(w.Member), w.Request, w.Value)
	}},
	cause.SameToken: {say: func(w wording) string {
		return w.say("%s sent the token %s, as %s had", w.Request, w.value(w.Member), w.Other)
	}},
	cause.ReusedToken: {say: func(w wording) string {
		return w.say("both requests carried the token %s, which %s had already sent at %s", w.value(w.Member), w.Other,
			w.Other.Sent)
	}},
	cause.FenceApart: {say: func(w wording) string {
		return w.say("%s got token %d at %s, and %s won the lock at %s", w.Request, w.Clause.Event.Token, w.Request.Time,
			w.Other, w.Other.Time)
	}},
	cause.FenceAbsent: {say: func(w wording) string {
		return w.say("%s returned token %d, which was in none of its replies", w.call(), w.Clause.Event.Token)
	}},
	cause.Fault: {weight: -1, repeats: eventStep, say: func(w wording) string {
		who, what := w.t.faultWords(w.Clause.Event)
		return w.say("fault at %s, %s: %s", w.Clause.Event.Time, who, what)
	}},
	cause.Preempted: {weight: 1, say: func(w wording) string {
		return w.preempted()
	}},
	cause.NeedsClock: {weight: 1, say: func(w wording) string {
		who, what := w.t.faultWords(w.Clause.Event)
		return w.say("this does not happen without the clock faults (at %s, %s: %s)", w.Clause.Event.Time, who, what)
	}},
	cause.RefusedByOwnKey: {weight: 1, say: func(w wording) string {
		return w.say("%s had created %s at %s, and the same request got %s at %s", w.Other, w.Value, w.Other.Time,
			w.value(w.Request.Reply), w.Request.Time)
	}},
	cause.WentOn: {weight: 1, say: func(w wording) string {
		return w.say("%s began the work only after the run, by %s", w.thread(), w.To)
	}},
	cause.Hung: {say: func(w wording) string {
		if w.Request.IsHandshake() {
			return w.say("%s still had a connection open at %s whose handshake was unanswered", w.Member, w.To)
		}
		return w.say("the connection of %s was still open at %s", w.request(w.Request), w.To)
	}},
	cause.Disconnected: {say: func(w wording) string {
		text := w.say("%s lost a connection at %s, and none had worked again by %s", w.Member, w.From, w.To)
		if w.Request != nil {
			text += w.say(" (it last tried to connect at %s)", w.Request.Sent)
		}
		return text
	}},
	cause.NoSession: {say: func(w wording) string {
		return w.say("the session of %s expired at %s, and it had made no new one by %s", w.Member, w.From, w.To)
	}},
	cause.AskedAgain: {say: func(w wording) string {
		return w.say("the acquire did not succeed with that, and read %s again at %s", w.Value, w.Request.Time)
	}},
	cause.OldToken: {say: func(w wording) string {
		return w.say("%s still sent the token with which %s had written %s", w.Request, w.Value.By, w.Value)
	}},
	cause.WroteInVain: {say: func(w wording) string {
		return w.say("%s kept writing to a broken connection, last at %s", w.Member, w.To)
	}},
	cause.Starved: {weight: 1, say: func(w wording) string {
		return w.say("no task of %s could run at %s, since its event loop had been blocked from %s on", w.Member, w.To,
			w.From) + site(Source(w.Clause.Source))
	}},
	cause.Refreshed: {say: func(w wording) string {
		return w.say("%s did not get the lock at %s, and gave %s a new TTL of %s", w.Request, w.Request.Time, w.Value,
			w.Value.Value.TTL)
	}, ofWork: wording.renewed},
	cause.BesideOwnThread: {say: func(w wording) string {
		return w.say("another thread of %s had held the lock since %s", w.Clause.Event.Node, w.From)
	}},
	cause.Reentered: {say: func(w wording) string {
		return w.say("%s re-acquired at %s, and wrote nothing", w.Clause.Event, w.Clause.Event.Time)
	}},
	cause.EarlierSession: {say: func(w wording) string {
		return w.say("%s acquired in a new session at %s, but its node %s belonged to an earlier session, which expired "+
			"at %s", w.Clause.Event, w.Clause.Event.Time, w.short(w.Member), w.Request.Time)
	}},
	cause.Cancelled: {say: func(w wording) string {
		return w.say("%s had been cancelled at %s", w.Clause.Event, w.From)
	}},
	cause.TimeUp: {say: func(w wording) string {
		return w.say("%s had been called at %s with a timeout of %s", w.Clause.Event, w.From,
			quantity.Length(w.Invocation(w.Op(w.Clause.Event)).Wait))
	}},
	cause.Overdue: {weight: 1, say: func(w wording) string {
		activity := "held the lock"
		if w.Log.Function != "" {
			activity = "worked"
		}
		return w.say("%s %s until %s, more than a lease after the grant or renewal on which it began, at %s", w.thread(),
			activity, w.To, w.From)
	}},
	cause.HeldUp: {weight: 1, say: func(w wording) string {
		return w.say("%s held up the work until %s", w.request(w.Request), w.To)
	}},
	cause.ContextEnded: {weight: 2, say: func(w wording) string {
		event := w.Clause.Event
		return w.say("the context of %s %s as that returned at %s; with live contexts the run passes", event,
			contextEnds[event.ContextEnd], event.Time)
	}},
	cause.NoDeadline: {say: func(w wording) string {
		return w.say("%s had stated no deadline", w.Clause.Event)
	}},
	cause.Token: {repeats: eventStep, say: func(w wording) string {
		event := w.Clause.Event
		if event.Token == 0 {
			return w.say("%s returned no token at %s", event, event.Time)
		}
		return w.say("%s returned the token %d at %s", event, event.Token, event.Time)
	}},
	cause.LeaseRan: {weight: -1, say: func(w wording) string {
		return w.say("the lease that was stored at %s had begun at %s, and was gone at %s", w.Request.Time, w.From, w.To)
	}},
	cause.ClockRanAhead: {say: func(w wording) string {
		return w.say("on the server's clock, a whole lease had passed by %s", w.To)
	}},
	cause.StillListed: {say: func(w wording) string {
		return w.say("%s still showed %s at %s, which had been deleted at %s", w.Request.Server, w.Value, w.Request.Time,
			w.Value.By.Time)
	}},
	cause.ConnectionEnded: {say: func(w wording) string {
		return w.say("the connection of %s ended at %s", w.Member, w.From)
	}},
	cause.SameConnection: {say: func(w wording) string {
		text := w.say("%s used the connection of %s, whose call had failed", w.request(w.Request), w.request(w.Other))
		if w.Other.Arrived != 0 {
			text += w.say(" and whose reply arrived at %s", w.Other.Arrived)
		}
		return text
	}},
	cause.DataLost: {say: func(w wording) string {
		return w.say("at %s a server restarted with older data or none, or a replica was promoted", w.From)
	}},
	cause.Unserved: {say: func(w wording) string {
		return w.say("no request of %s was executed from then until %s", w.Member, w.To)
	}},
	cause.Outdated: {say: func(w wording) string {
		return w.say("%s last read %s at %s, and %s wrote it at %s", w.Request, w.Value, w.Request.Time, w.Other,
			w.Other.Time)
	}},
	cause.Worked: {repeats: eventStep, say: wording.beganWork},
	cause.Unlocked: {say: func(w wording) string {
		if w.Member != "" {
			return w.say("%s began the work at %s%s without the lock %s", w.thread(), w.Clause.Event.Time, w.at(),
				w.short(w.Member))
		}
		return w.say("%s began the work at %s%s without the lock", w.thread(), w.Clause.Event.Time, w.at())
	}},
	cause.Working: {say: wording.stillAtWork},
	cause.WorkEnded: {repeats: eventStep, say: func(w wording) string {
		e := w.Clause.Event
		if e.Command == history.WorkFailed {
			return w.say("%s's work failed at %s", w.thread(), e.Time)
		}
		return w.say("%s's work was cancelled at %s", w.thread(), e.Time)
	}},
	cause.CallEnded:  {repeats: eventStep, say: wording.callEnded},
	cause.Skipped:    {say: wording.callEnded},
	cause.SkippedDue: {say: wording.callEnded},
	cause.Marked: {say: func(wording) string {
		return "the work of that call had ended by then"
	}},
	cause.LetGo: {repeats: entryStep, say: func(w wording) string {
		return w.say("%s deleted its own %s at %s", w.Request, w.Value, w.Request.Time)
	}},
	cause.SentNothing: {say: func(w wording) string {
		if w.From == w.To {
			return w.say("no request had left %s since the call", w.thread())
		}
		return w.say("%s sent no request after %s and before %s", w.thread(), w.From, w.To)
	}},
	cause.OnlyRead: {say: func(w wording) string {
		return w.say("%s only read%s after %s and before %s", w.thread(), w.at(), w.From, w.To)
	}},
	cause.LeftAlone: {say: func(w wording) string {
		return w.say("%s sent no further request for %s before %s", w.thread(), w.Value, w.To)
	}},
	cause.Renewed:  {repeats: entryStep, say: wording.renewed},
	cause.DidDuty:  {repeats: eventStep, say: wording.didDuty},
	cause.LateDuty: {repeats: eventStep, say: wording.didDuty},
	cause.NotOwner: {say: func(w wording) string {
		return w.say("%s did the duty at %s%s, when the server had %s from %s", w.thread(), w.Clause.Event.Time, w.at(),
			w.Value, w.Other)
	}},
	cause.Stopped: {repeats: eventStep, say: func(w wording) string {
		return w.say("%s was told to stop at %s", w.thread(), w.Clause.Event.Time)
	}},
	cause.SharedLock: {say: func(w wording) string {
		if w.To != 0 {
			return w.say("%s began the work at %s%s; at %s the server had %s from %s", w.thread(), w.Clause.Event.Time,
				w.at(), w.To, w.Value, w.Other)
		}
		return w.say("%s began the work at %s%s, when the server had %s from %s", w.thread(), w.Clause.Event.Time, w.at(),
			w.Value, w.Other)
	}},
	cause.DataRead:  {say: wording.accessed},
	cause.DataWrite: {say: wording.accessed},
	cause.Broken: {repeats: eventStep, say: func(w wording) string {
		return "the invariant" + w.at() + " then failed"
	}},
}

func (w wording) returned() string {
	return w.call() + " " + w.result(w.Clause.Event)
}

func (w wording) replied() string {
	return w.request(w.Request) + " " + w.reply(w.Request)
}

func (w wording) readBefore() string {
	return w.say("before that, %s had got %s", w.request(w.Request), w.value(w.Request.Reply))
}

func (w wording) beganWork() string {
	return w.say("%s began the work at %s", w.thread(), w.Clause.Event.Time) +
		site(sourceOf(w.Log.Entered[w.Clause.Event.Index]))
}

func (w wording) stillAtWork() string {
	return w.say("%s was still working at %s", w.thread(), w.To) + site(sourceOf(w.Log.Entered[w.Clause.Event.Index]))
}

func (w wording) callEnded() string {
	e := w.Clause.Event
	text := w.say("%s's %s returned at %s", w.thread(), w.t.voice.Name, e.Time)
	if w.Fact != cause.CallEnded {
		text += " without having worked"
	}
	if e.Error != "" {
		text += fmt.Sprintf(", with the error %q", clip(e.Error, 100))
	}
	return text
}

func (w wording) renewed() string {
	return w.say("%s renewed %s for %s at %s", w.Request, w.Value, w.Value.Value.TTL, w.Request.Time)
}

func (w wording) didDuty() string {
	return w.say("%s did the duty at %s%s", w.thread(), w.Clause.Event.Time, w.at())
}

func (w wording) accessed() string {
	did := map[cause.Fact]string{cause.DataRead: "read", cause.DataWrite: "wrote"}[w.Fact]
	if w.Request != nil {
		return w.say("%s %s %s at %s", w.Request, did, w.short(w.Member), w.To) + guardWords[w.Count]
	}
	if w.Clause.Event.Wait > 0 {
		did += " an earlier value of"
	}
	return w.say("%s %s %s at %s%s", w.thread(), did, w.short(w.Member), w.To, w.at()) + guardWords[w.Count]
}

func (w wording) waitsInBackground() string {
	return w.say("a background goroutine of the lock was waiting at %s", Source(w.Clause.Source))
}
