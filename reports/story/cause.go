package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// wording puts a clause into words. It uses the clause's fields, and infers nothing.
type wording struct {
	*dataLog
	cause.Clause
}

func (w wording) text() string {
	s := sentences[w.Fact]
	if s.ofWork != nil && w.t.voice.Subject != subject.Lock {
		return s.ofWork(w)
	}
	return s.say(w)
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

// at is the clause's line in parentheses, if that is known.
func (w wording) at() string { return site(Source(w.Clause.Source)) }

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

// sentEarly says when a request was sent, if that was long before it was executed.
func (w wording) sentEarly() string {
	if e := w.Request; e.Time-e.Sent > onTime {
		return w.say("; the request was issued at %s", e.Sent)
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
