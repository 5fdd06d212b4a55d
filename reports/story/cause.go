package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// wording puts a clause into words. It uses the clause's fields, and infers nothing.
type wording struct {
	*dataLog
	cause.Clause
}

func (w wording) text() string {
	for _, sentence := range []func() string{
		w.ofSubject, w.ofData, w.ofLeftovers, w.ofCalls, w.ofRequests, w.ofRenewals, w.ofActivity, w.ofFlaws,
		w.ofOthers,
	} {
		if text := sentence(); text != "" {
			return text
		}
	}
	return string(w.Fact)
}

// say is fmt.Sprintf with words for requests, calls, keys and times.
func (w wording) say(format string, args ...any) string {
	words := slices.Clone(args)
	for i, arg := range args {
		switch arg := arg.(type) {
		case time.Duration:
			words[i] = quantity.Seconds(arg)
		case *ledger.Entry:
			if words[i] = "no client"; arg.IsRequest() {
				words[i] = w.sender(arg)
			}
		case *ledger.Version:
			if words[i] = w.place(arg.Slot); arg.Field != "" {
				words[i] = "the field " + w.value(arg.Field) + " of " + w.place(arg.Slot)
			}
		case *history.Event:
			words[i] = w.t.c.Name(arg.Process) + "'s " + w.t.method(w.Invocation(w.Op(arg)))
		}
	}
	return fmt.Sprintf(format, words...)
}

// call names the clause's call, with its line.
func (w wording) call() string {
	if site := Source(w.Clause.Source).String(); site != "" {
		return w.say("%s (%s)", w.Clause.Event, site)
	}
	return w.say("%s", w.Clause.Event)
}

// thread names the thread of the clause's event.
func (w wording) thread() string { return w.t.c.Name(w.Clause.Event.Process) }

// request names a request by its command, or an attempt to connect.
func (w wording) request(e *ledger.Entry) string {
	if e.IsFailedWrite() {
		return w.say("%s's attempt to send to %s at %s", e.Client, e.Server, e.Sent)
	} else if e.IsHandshake() {
		return w.say("%s's attempt to connect to %s at %s", e.Client, e.Server, e.Sent)
	}
	return w.t.voice.request(w, e)
}

func (w wording) lockRequest(e *ledger.Entry) string {
	command := e.Args[0]
	if len(w.Slots) == 0 || !w.OnZooKeeper() {
		command = strings.ToUpper(command)
	}
	if w.Spread() && !w.OnZooKeeper() {
		command += " to " + e.Server
	}
	return w.say("the %s that %s sent at %s", command, e, e.Sent)
}

// item is the clause's key or node, or its member.
func (w wording) item() string {
	if w.Member != "" {
		return w.say("%s in %s", w.value(w.Member), w.Value)
	}
	return w.say("%s", w.Value)
}

// elsewhere counts the further servers on which the same happened.
func (w wording) elsewhere() string {
	if w.Count == 0 {
		return ""
	}
	return " (and on " + quantity.Plural(w.Count, "other server") + ")"
}

func (w wording) ofData() string {
	e, v := w.Request, w.Value
	switch w.Fact {
	case cause.Wrote:
		return w.say("%s wrote %s at %s", e, e.Written(v.Key), e.Time)
	case cause.LastWrote:
		return w.say("%s wrote %s, which has no TTL, at %s, and no write followed before %s", e, v, e.Time, w.To)
	case cause.Deleted:
		return w.say("%s deleted %s at %s%s, which %s had written", e, w.item(), e.Time, w.elsewhere(), w.Other) +
			w.sentEarly()
	case cause.Changed:
		text := w.say("%s %s %s at %s, which %s had written", e, actionOf(v).past, v, e.Time, w.Other)
		if v.Shortens() {
			text += ", and moved its expiry earlier"
		}
		return text + w.sentEarly()
	case cause.TTLSet:
		if !e.IsRequest() {
			return w.say("%s had a TTL of %s from %s", v, v.Value.TTL, e.Time)
		}
		return w.say("%s gave %s a TTL of %s at %s", e, v, v.Value.TTL, e.Time)
	case cause.TTLKept:
		return w.say("%s returned success at %s without setting the TTL", w.call(), w.Clause.Event.Time)
	case cause.ExpiryAdvanced:
		if w.Member != "" {
			return w.say("%s lowered the value of %s at %s", e, w.item(), e.Time)
		}
		return w.say("%s moved the expiry of %s earlier at %s", e, v, e.Time)
	case cause.Expired:
		return w.say("%s expired at %s", v, e.Time) + w.elsewhere()
	case cause.Lapsed:
		return w.say("the lease that %s had stored ended at %s", w.Clause.Event.Node, w.To)
	case cause.OldTimestamp:
		return w.say("%s had stored its timestamp at %s, and had first sent it at %s", e, e.Time, w.Other.Sent)
	case cause.ExpiredAtOnce:
		return w.request(e) + " set an expiry that had already passed"
	case cause.SessionExpired:
		if v != nil {
			return w.say("%s was deleted when its session expired at %s", v, e.Time)
		}
		return w.say("the session of %s expired at %s", e.Client, e.Time)
	case cause.Vanished:
		return w.say("%s was gone by %s%s, although no client had deleted it", v, e.Time, w.elsewhere())
	case cause.NotReplicated:
		return w.say("%s had never had the holder's value when %s wrote the key there at %s", w.Other.Server, w.Other,
			w.Other.Time)
	case cause.Present:
		return w.say("%s, which %s had written, still existed at %s", w.item(), w.Other, w.To)
	case cause.Gone:
		if e.IsRequest() {
			return w.say("%s deleted %s at %s", e, v, e.Time)
		}
		return w.say("%s was gone at %s", v, e.Time)
	}
	return ""
}

// sentEarly says when a request was sent, if that was long before it was executed.
func (w wording) sentEarly() string {
	if e := w.Request; e.Time-e.Sent > onTime {
		return w.say("; the request was issued at %s", e.Sent)
	}
	return ""
}

func (w wording) ofLeftovers() string {
	e, v := w.Request, w.Value
	switch w.Fact {
	case cause.Stayed:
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
	case cause.Prolonged:
		if w.Count == 1 {
			return w.say("%s renewed it at %s", e, e.Time)
		}
		return w.say("it was renewed %d times %s, last by %s at %s", w.Count, quantity.Span(w.From, w.To), e, e.Time)
	case cause.NoTTL:
		if v.IsNode() {
			return "the node is persistent"
		}
		if w.Other != nil {
			return w.say("%s removed its TTL at %s", e, e.Time)
		}
		return "it had no TTL"
	case cause.AmongEphemeral:
		return "it is persistent, and other nodes are ephemeral"
	case cause.Reappeared:
		return w.say("%s had deleted it at %s, but %s had it from %s on", w.Other, w.Other.Time, v.Store, v.By.Time)
	case cause.Revived:
		return w.say("%s had deleted %s at %s, and the next write had the same value", w.Other, v, w.Other.Time)
	case cause.Unbalanced:
		return w.say("%s changed %s at %s, and by %s that thread's changes added up to %+d", e, v, e.Time, w.To, w.Count)
	case cause.CounterFell:
		if w.Other.Server != e.Server {
			return w.say("%s had counted to %d on %s, and %s found less in %s at %s", w.Other, w.Count, w.Other.Server, e, v,
				e.Time)
		}
		return w.say("%s had left %s at %d, and %s found less there at %s", w.Other, v, w.Count, e, e.Time)
	}
	return ""
}

func (w wording) ofCalls() string {
	e := w.Clause.Event
	switch w.Fact {
	case cause.Returned, cause.Faulted, cause.Preceded:
		return w.call() + " " + w.result(e)
	case cause.NotReturned:
		return w.say("%s, called at %s, had not returned by %s", w.call(), e.Time, w.To)
	case cause.FailedAgain:
		return w.say("%s failed too, the last at %s", quantity.Plural(w.Count, "later call"), e.Time)
	case cause.Acquired:
		return w.say("%s acquired at %s", w.call(), e.Time)
	case cause.Interrupted:
		return w.say("%s had acquired at %s", e, e.Time)
	case cause.Unnoticed:
		return w.say("%s returned success after that, at %s", w.call(), e.Time)
	case cause.WroteNothing:
		return w.say("%s returned success at %s, and had left no new data on the server", w.call(), e.Time)
	case cause.WroteToFew:
		return w.say("%s returned success at %s after writing to only %d of %d servers", w.call(), e.Time, w.Count,
			w.Log.Servers)
	case cause.Held:
		return w.say("%s still held the lock at %s", w.thread(), w.To)
	case cause.Deadline:
		if e.Assumed {
			return w.say("the lock states no deadline, so %s was assumed: set Until if it knows an earlier one", e.Deadline)
		}
		return w.say("%s's deadline was %s", w.thread(), e.Deadline)
	case cause.Waited:
		return w.say("%s had been called at %s", w.call(), w.From)
	case cause.WaitsAt:
		if e == nil {
			return w.say("a background goroutine of the lock was waiting at %s", Source(w.Clause.Source))
		}
		return w.say("%s was waiting at %s when the run ended", e, Source(w.Clause.Source))
	case cause.Crashed:
		return w.say("%s crashed at %s", w.thread(), e.Time)
	case cause.LossSignal:
		return w.say("%s got the signal at %s", w.thread(), e.Time)
	}
	return ""
}

// result says how a call ended.
func (w wording) result(e *history.Event) string {
	switch {
	case e.Type == history.OK && ledger.IsQuery(e):
		return w.say("returned %t at %s", e.Answer, e.Time)
	case e.Type == history.OK:
		return w.say("returned success at %s", e.Time)
	case e.Error != "":
		return w.say("returned the error %q at %s", clip(e.Error, 100), e.Time)
	case e.Type == history.Fail && ledger.Acquires(e): // it was refused, or its time ran out
		return w.say("returned without the lock at %s", e.Time)
	case e.Type == history.Fail:
		return w.say("was refused at %s", e.Time)
	}
	return w.say("failed at %s", e.Time)
}

func (w wording) ofRequests() string {
	e := w.Request
	switch w.Fact {
	case cause.Declined:
		if e.OnlyReads() && !slices.Contains(e.Items, w.Value.Value.Data) {
			return w.say("%s only read the key, and got the reply %s", w.request(e), w.value(e.Reply))
		}
		text := w.say("%s found the value %s", w.request(e), w.value(w.Value.Value.Data))
		if w.Member != "" {
			text += ", which does not match its argument " + w.value(w.Member)
		}
		return text + ", and left the key as it was"
	case cause.Replied, cause.Unsuccessful:
		return w.request(e) + " " + w.reply(e)
	case cause.Read, cause.LostRace:
		return w.say("before that, %s had got %s", w.request(e), w.value(e.Reply))
	case cause.Delayed:
		return w.say("%s was issued at %s, and its sender went on only at %s", e, e.Sent, w.To)
	case cause.Silent:
		if e == nil {
			return w.say("%s sent no request %s", w.Clause.Event, quantity.Span(w.From, w.To))
		}
		return w.say("%s sent no further request %s", e, quantity.Span(w.From, w.To))
	case cause.Listened:
		return w.say("%s was executed after that, at %s", w.request(e), e.Time)
	case cause.Notified:
		return w.say("the notification %s reached %s at %s", w.value(e.Reply), e.Client, e.Arrived)
	case cause.NotifiedEarly:
		return w.say("%s had published at %s, before the key was gone, and that reached %s at %s", w.Other, w.Other.Time,
			e.Client, e.Arrived)
	case cause.Watched:
		return w.request(e) + " asked for a watch, and no listing followed"
	case cause.WatchedLater:
		if w.Value.Created.By == w.Other {
			return w.say("%s asked for %s, its own node", e, w.Value)
		}
		return w.say("%s asked for %s, which was created after its own node", e, w.Value)
	case cause.Repeated:
		return w.say("%s sent %d requests %s", e, w.Count, quantity.Span(w.From, w.To))
	case cause.RetriedLate:
		return w.say("%s repeated a refused attempt after its call, and wrote %s at %s", e, w.Value, e.Time)
	case cause.Withdrew:
		return w.say("waiters removed their own write %d times, first %s at %s", w.Count, e, e.Time)
	case cause.Wanted:
		return w.say("%s had %s and asked for %s", e, w.Value, w.short(w.Member))
	}
	return ""
}

// reply says what a request had got by the clause's time, or by the end of the run if it was sent after that time.
func (w wording) reply(e *ledger.Entry) string {
	if e.Sent > w.To {
		w.To = max(w.t.c.Events[len(w.t.c.Events)-1].Time, e.Sent, e.Arrived, e.Reset)
	}
	switch {
	case e.Answered(w.To) && e.Error != "":
		return "got the error " + w.value(clip(e.Reply, 100))
	case e.Answered(w.To):
		return "got the reply " + w.value(e.Reply)
	case e.Failed(w.To):
		return w.say("ended in a connection error at %s", e.Reset)
	}
	return w.say("had got no reply by %s", w.To)
}

func (w wording) ofRenewals() string {
	e := w.Request
	switch w.Fact {
	case cause.NeverRenewed:
		return w.say("no client sent a renewal of %s in the whole run", w.short(w.Value.Key))
	case cause.NoRenewal:
		return w.say("no renewal followed until %s's hold ended at %s", w.thread(), w.To)
	case cause.NextRenewal:
		return "next came " + w.request(e)
	case cause.RenewalPeriod:
		return w.say("for comparison, the renewal at %s was sent %s after its key's TTL had been set", w.To, w.To-w.From)
	case cause.RenewerEnded:
		return w.say("no goroutine that %s had started was left at %s", w.Clause.Event, w.To)
	case cause.Ineffective:
		return w.say("%s got the reply %s, and left the expiry as it was", w.request(e), w.value(e.Reply))
	case cause.Missed:
		return w.say("%s found the key gone and got the reply %s at %s, but the hold went on until %s", e, w.value(e.Reply),
			e.Arrived, w.To)
	case cause.RenewedUnheld:
		return w.say("%s wrote to it at %s, when its client had no hold", e, e.Time)
	}
	return ""
}

func (w wording) ofOthers() string {
	e, event := w.Request, w.Clause.Event
	switch w.Fact {
	case cause.OtherKey:
		return w.say("%s wrote %s, and %s wrote %s", w.Other, w.short(w.Member), w.Request, w.Value)
	case cause.SameToken:
		return w.say("%s sent the token %s, as %s had", e, w.value(w.Member), w.Other)
	case cause.ReusedToken:
		return w.say("both requests carried the token %s, which %s had already sent at %s", w.value(w.Member), w.Other,
			w.Other.Sent)
	case cause.FenceApart:
		return w.say("%s got token %d at %s, and %s won the lock at %s", e, event.Token, e.Time, w.Other, w.Other.Time)
	case cause.FenceAbsent:
		return w.say("%s returned token %d, which was in none of its replies", w.call(), event.Token)
	case cause.Fault:
		who, what := w.t.faultWords(event)
		return w.say("fault at %s, %s: %s", event.Time, who, what)
	case cause.Preempted:
		return w.preempted()
	case cause.NeedsClock:
		who, what := w.t.faultWords(event)
		return w.say("this does not happen without the clock faults (at %s, %s: %s)", event.Time, who, what)
	}
	return ""
}
