package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/cause"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// wording puts a cause into words. It states what the run has recorded, and infers nothing.
type wording struct {
	*dataLog

	c cause.Cause
}

// word is the defect of a cause, and then what shows it; "" if there is no cause, or the headline says it all.
func (d *dataLog) word(c cause.Cause) string {
	if c.Kind == nil || cause.Abort(d.t.c.Timeline) != nil {
		return ""
	}
	w := wording{d, c}
	facts := map[string]func() string{
		"deleted": w.changed, "overwritten": w.changed, "identity": w.identity, "expired": w.expired,
		"unrenewed": w.unrenewed, "lost": w.lost, "unchecked": w.unchecked, "leaked": w.leaked, "asleep": w.asleep,
		"retrying": w.retrying, "deadlock": w.deadlock, "handle": w.handle, "needless": w.needless, "counted": w.counted,
		"answered": w.call,
	}[c.Kind.Family()]()
	return c.Kind.About + ": " + facts
}

// say is fmt.Sprintf with words for requests, calls, keys and times.
func (w wording) say(format string, args ...any) string {
	words := slices.Clone(args)
	for i, arg := range args {
		switch arg := arg.(type) {
		case time.Duration:
			words[i] = quantity.Seconds(arg)
		case *cause.Entry:
			words[i] = w.sender(arg)
		case *cause.Version:
			words[i] = w.place(arg.Slot)
		case *history.Event:
			words[i] = w.t.c.Name(arg.Process) + "'s " + w.t.method(w.Invocation(w.Op(arg)))
		}
	}
	return fmt.Sprintf(format, words...)
}

func (w wording) holder() string { return w.t.c.Names(w.c.Holders) }

// others counts the further servers on which the same happened.
func (w wording) others(what string) string {
	if w.c.Count == 0 {
		return ""
	}
	return "; " + what + " on " + quantity.Plural(w.c.Count, "other server")
}

// fault words the fault of the cause, if it has one.
func (w wording) fault() string {
	if w.c.Fault == nil {
		return ""
	}
	who, what := chronicle.FaultWords(w.c.Fault)
	return w.say(" (fault at %s, %s: %s)", w.c.Fault.Time, who, what)
}

// returned says how a call ended.
func (w wording) returned(e *history.Event) string {
	switch {
	case e.Type == history.OK && isQuery(e):
		return w.say("%s returned %t at %s", e, e.Answer, e.Time)
	case e.Type == history.OK:
		return w.say("%s returned success at %s", e, e.Time)
	case e.Error != "":
		return w.say("%s returned the error %q at %s", e, clip(e.Error, 100), e.Time)
	case e.Type == history.Fail && chronicle.Acquires(e): // it was refused, or its time ran out
		return w.say("%s returned without the lock at %s", e, e.Time)
	case e.Type == history.Fail:
		return w.say("%s was refused at %s", e, e.Time)
	}
	return w.say("%s failed at %s", e, e.Time)
}

// call is returned for the call of the cause, with its line.
func (w wording) call() string {
	text := w.returned(w.c.Call)
	if site := Source(w.c.Source).String(); site != "" {
		name := w.say("%s", w.c.Call)
		text = name + " (" + site + ")" + strings.TrimPrefix(text, name)
	}
	if !w.sentDuring(w.Op(w.c.Call)) {
		text += " without sending a request"
	}
	return text
}

// changed words a request that deleted or changed another hold's data.
func (w wording) changed() string {
	c, end := w.c, w.c.End
	if !end.By.IsRequest() { // it changed the TTL
		return w.lapsed()
	}
	text := w.say("%s %s %s at %s, which %s had written", end.By, actionOf(end).past, end, end.By.Time,
		end.Previous.Writer)
	switch {
	case c.Member != "":
		text = w.say("%s removed %s from %s at %s, which %s had added", end.By, w.value(c.Member), end, end.By.Time,
			c.Value.By)
	case c.Other != nil && c.Other != end.By:
		text += w.say("; the same call had changed it at %s", c.Other.Time)
	}
	if end.By.Time-end.By.Sent > onTime {
		text += w.say("; the request was issued at %s", end.By.Sent)
	}
	return text + w.others("the key was also gone")
}

func (w wording) identity() string {
	c := w.c
	switch {
	case c.End != nil:
		return w.changed() + "; both requests carried the same token"
	case c.Member != "":
		return w.say("%s added no member to %s: it wrote %s, as %s had", c.Request, c.Value, w.value(c.Member), c.Value.By)
	}
	return w.say("%s succeeded with the token that %s had written to %s", c.Request, c.Value.Writer, c.Value)
}

func (w wording) expired() string {
	c := w.c
	switch {
	case c.Kind == cause.CutShort:
		return w.say("%s moved the expiry in %s earlier at %s", c.Request, c.Value, c.Request.Time)
	case c.End == nil && c.Kind != cause.NotRefreshed:
		return w.say("%s set an expiry at %s that left no key on the server", c.Request, c.Request.Time) + w.fault()
	case c.End == nil:
		return w.call() + ", and had not set the key's TTL"
	case c.End.By.IsRequest():
		return w.changed() + w.fault()
	case c.Kind == cause.SessionEnded:
		return w.say("%s was deleted when its session expired at %s, but %s still held the lock at %s", c.End,
			c.End.By.Time, w.holder(), w.t.violation.From)
	}
	text := w.lapsed()
	switch c.Kind {
	case cause.NotRefreshed:
		text += "; " + w.call() + " and left the TTL as it was"
	case cause.LateStart:
		text += w.say("; that request was issued at %s", c.Request.Sent)
		if c.Request.Arrived != 0 {
			text += w.say(", and its reply arrived at %s", c.Request.Arrived)
		}
	}
	if c.Call != nil && c.Call.Assumed || c.Kind == cause.ShortTTL && w.assumed() {
		text += "; the lock states no deadline, so one was assumed: set Until if it knows an earlier one"
	}
	return text + w.fault() + w.others("the key was also gone")
}

// assumed reports whether picklock derived the deadlines of the run.
func (w wording) assumed() bool {
	for i := range w.t.c.Events {
		if e := &w.t.c.Events[i]; e.Assumed {
			return true
		}
	}
	return false
}

// lapsed says who last set the TTL of a key, and that it then ran out.
func (w wording) lapsed() string {
	c := w.c
	text := w.say("%s had a TTL of %s from %s", c.Value, c.Value.Value.TTL, c.Value.By.Time)
	if c.Value.By.IsRequest() {
		text = w.say("%s gave %s a TTL of %s at %s", c.Value.By, c.Value, c.Value.Value.TTL, c.Value.By.Time)
	}
	switch {
	case c.End == nil:
		return text
	case c.End.By.Kind != evidence.Expired:
		return text + w.say("; it was gone by %s", c.End.By.Time)
	}
	return text + w.say("; it expired at %s, but %s still held the lock at %s", c.End.By.Time, w.holder(),
		cause.StateTime(w.t.violation))
}

func (w wording) unrenewed() string {
	c, text := w.c, w.lapsed()
	e := c.Request
	switch {
	case c.Kind == cause.NeverRenewed:
		return text + "; no renewal was sent in the whole run"
	case c.Kind == cause.Refused:
		return text + w.say("; %s got the reply %s at %s, and the hold went on", e, w.value(e.Reply), e.Arrived)
	case c.Kind == cause.NoEffect:
		return text + w.say("; %s got the reply %s at %s, and had changed nothing", e, w.value(e.Reply), e.Arrived)
	case e == nil:
		text += "; no later renewal reached the network"
	case e.Arrived != 0 && e.Arrived <= c.To:
		text += w.say("; its last renewal, %s at %s, got the reply %s", e, e.Sent, w.value(e.Reply))
	default:
		text += w.say("; its last renewal, %s at %s, had got no reply", e, e.Sent)
	}
	if c.Kind == cause.GaveUp && e != nil {
		text += ", and none was sent afterwards"
	}
	if c.Fault != nil && c.Kind != cause.TooLate {
		text += w.fault()
	}
	return text
}

func (w wording) lost() string {
	c := w.c
	if c.End == nil {
		return w.say("%s wrote %s, but %s did not have the key when %s wrote it there", c.Value.By, c.Value,
			c.Other.Server, w.who(c.Other))
	}
	return w.say("%s was gone by %s although no client had deleted it, but %s still held the lock at %s", c.End,
		c.End.By.Time, w.holder(), w.t.violation.From) + w.others("the key was also gone")
}

func (w wording) unchecked() string {
	switch c := w.c; c.Kind {
	case cause.NoWrite:
		return w.call() + ", and had left no new data on the server"
	case cause.Minority:
		return w.say("%s returned success after writing to only %d of %d servers (%s)", c.Request, len(c.Servers),
			w.Log.Servers, quantity.List(c.Servers))
	case cause.OverLimit:
		return w.say("%s returned success while the server still had what %s had written", c.Request, w.holder())
	case cause.OwnNode:
		return w.say("%s was gone at %s, before %s returned success", c.End, c.End.By.Time, c.Request)
	case cause.Extended:
		return w.call()
	}
	return w.say("%s returned success while %s's older node %s still existed", w.c.Request, w.holder(), w.c.Value)
}

func (w wording) leaked() string {
	c, v := w.c, w.c.Value
	if c.Kind == cause.Permit && c.Member == "" {
		return w.say("%s changed %s by %d at %s; that hold or attempt was over by %s, and the change had not been undone",
			c.Request, v, c.Count, v.By.Time, cause.StateTime(w.t.violation))
	}
	until := "until the end of the run"
	if c.End != nil {
		until = "until " + quantity.Seconds(c.End.By.Time)
	}
	text, writer := w.say("%s (%s) stayed %s", v, lifetime(v, cause.StateTime(w.t.violation)), until), v.Writer
	if c.Member != "" {
		text = w.say("%s stayed in %s %s", w.value(c.Member), v, until)
	}
	if c.Other != nil {
		writer = c.Other
	}
	if !writer.IsRequest() {
		return text + "; no client had written it"
	}
	text += w.say("; %s wrote it at %s", writer, writer.Time)
	switch {
	case c.Kind == cause.StillRenewed && c.Request != writer:
		text += w.say("; %s renewed it at %s, when its client had no hold", c.Request, c.Request.Time)
	case c.Kind == cause.StillRenewed:
		text += ", when its client had no hold"
	case c.Kind == cause.LostReply:
		text += ", and did not get the reply in time"
	}
	switch e := c.Call; {
	case e == nil:
	case e.F == history.Crash:
		text += w.say("; %s crashed at %s", w.t.c.Name(e.Process), e.Time)
	case c.Kind == cause.LeftByRelease, c.Kind == cause.FailedRelease:
		text += "; " + w.call()
	default:
		text += "; " + w.returned(e)
	}
	return text + w.fault() + w.others("the key also stayed")
}

func (w wording) asleep() string {
	c, silence := w.c, quantity.Span(w.c.From, w.c.To)
	switch {
	case c.Request == nil && c.Kind == cause.NoReply:
		return w.say("%s got no reply while it connected at %s, and sent no request until %s", c.Call, c.From, c.To)
	case c.Request == nil:
		return w.say("%s sent no request %s", c.Call, silence)
	case c.Kind == cause.NoReply && c.From == c.Request.Sent:
		return w.say("%s got no reply to its request, and sent no other %s", c.Request, silence)
	case c.Kind == cause.NoReply:
		return w.say("%s got no reply while it reconnected at %s, and sent no request until %s", c.Request, c.From, c.To)
	case c.Kind == cause.WrongNode:
		return w.say("%s had %s and asked for %s, and then sent no request %s", c.Request, c.Value, c.End, silence)
	case c.Kind == cause.NoSession:
		return w.say("the session of %s expired at %s, but %s sent no further request %s", c.Other.Client, c.Other.Time,
			c.Request, silence)
	}
	text := w.say("%s was gone at %s", c.End, c.End.By.Time)
	switch c.Kind {
	case cause.Notified:
		text += w.say(" and a notification arrived at %s", c.Other.Arrived)
	case cause.MissedRelease:
		text += w.say(", before the %s at %s", c.Request.Args[0], c.Request.Time)
	}
	return text + w.say(", but %s sent no further request %s", c.Request, silence)
}

func (w wording) retrying() string {
	c := w.c
	if c.Kind == cause.Endless {
		return w.say("%s sent %d requests %s; the last got the reply %s", c.Request, c.Count, quantity.Span(c.From, c.To),
			w.value(c.Request.Reply))
	}
	if c.Kind == cause.Livelock {
		return w.say("waiters removed their own write %d times, first %s at %s", c.Count, c.Request, c.Request.Time)
	}
	return w.say("%s was gone at %s; %s sent a request at %s and did not acquire the lock", c.End, c.End.By.Time,
		c.Request, c.Request.Sent)
}

func (w wording) deadlock() string {
	return w.say("%s had %s and waited for %s, while %s had %[3]s and waited for %[2]s", w.c.Request, w.c.Value, w.c.End,
		w.c.Other)
}

func (w wording) handle() string {
	text := w.call()
	if len(w.c.Shown) > 0 {
		text = w.say("its key or session had expired at %s; ", w.c.Shown[0].Time) + text
	}
	if text += "; " + quantity.Plural(w.c.Count, "later call") + " failed too"; w.c.Other == nil {
		text += ", the last without sending a request"
	}
	return text
}

func (w wording) needless() string {
	if e := w.c.Call; e.F == history.Lost {
		return w.say("%s got the signal at %s, before any fault", w.t.c.Name(e.Process), e.Time)
	} else if e.Type == history.OK && chronicle.Acquires(e) {
		return w.call() + w.say(", and had waited since %s", w.Invocation(w.Op(e)).Time)
	}
	return w.call()
}

func (w wording) counted() string {
	switch c := w.c; c.Kind {
	case cause.TokenApart:
		return w.say("%s got token %d at %s, and %s won the lock at %s", c.Request, c.Call.Token, c.Request.Time, c.Other,
			c.Other.Time)
	case cause.CounterLost:
		return w.say("%s was %s at %s, and %s set it to %s at %s", c.Value, w.value(c.Value.Value.Data), c.Value.By.Time,
			c.Request, w.value(c.End.Value.Data), c.End.By.Time)
	}
	return w.call() + w.say(" with token %d, which was in none of its replies", w.c.Call.Token)
}
