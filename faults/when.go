package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// When says when a fault strikes: at the first of its triggers that occurs. It is never empty in a valid fault.
type When []Trigger

// Trigger is one moment of a run, given by simulated time or by what it means.
type Trigger struct {
	Moment Moment
	// At is, for AtTime, simulated time since the start of the run; for AtDeadline, how long after the deadline, negative
	// for before it.
	At time.Duration

	Node NodeRef // the client whose requests, leases or sections are counted; empty for AtTime
	// Command is the server command that is waited for, in upper case, or AnyCommand. Compare without regard to case.
	Command string
	// Call is, instead of a Command, what the request is for that is waited for. Request is its place among the requests
	// of that call, from 1, or Winning.
	Call    Call
	Request int64
	// Previous is, for BetweenRequests, the command that this client sent last to the same server, or AnyCommand.
	Previous string
	// Nth counts the requests, leases or sections that fit, from 1; it is 0 for AtTime. So with a Call it counts the
	// calls that have such a Request.
	Nth int64
}

// Moment says what a Trigger waits for.
type Moment int

// The moments that a Trigger can name.
const (
	// AtTime is an instant of simulated time. At an instant, a fault that picks one message takes the first request that
	// the client sends over the link from then on, or the reply to it.
	AtTime Moment = iota
	// BeforeRequest is when the n-th such request leaves the client: the fault strikes first.
	BeforeRequest
	// AfterExecution is when the server has executed the n-th such request and the reply has not left it.
	AfterExecution
	// BetweenRequests is when the client sends Command while the last thing that it sent to the same server was
	// Previous; the n-th such pair is meant. The fault strikes before Command leaves.
	BetweenRequests
	// AtDeadline is when the n-th lease of the client comes to its end, or so long before or after. A lease that is given
	// up or moved before that moment does not count.
	AtDeadline
	// InSection is when the client works under the lock for the n-th time with nothing on its way to a server.
	InSection
	// InStall is when a Stall puts a thread of the client to sleep for the n-th time.
	InStall
)

// IsInstant says that the moment is an instant of its own, not one in the life of a request.
func (m Moment) IsInstant() bool { return m == AtTime || m == AtDeadline || m.state() != "" }

// state is the word after "in" for the moments that have one.
func (m Moment) state() string {
	return either(m == InSection, "section", either(m == InStall, "stall", ""))
}

// AnyCommand stands for every command.
const AnyCommand = "*"

// String writes the trigger, such as "at 2s" or "on c1 between GET and GETSET #2".
func (t Trigger) String() string { return triggerText(t, t, "") }

// triggerText writes a trigger whose numbers reach from those of low to those of high. The machine that the fault
// strikes need not be named again.
func triggerText(low, high Trigger, struck NodeRef) string {
	if low.Moment.state() != "" || low.Call != 0 {
		return callText(low, high, struck)
	}
	if low.Moment == AtTime {
		if low.At == 0 && high.At == 0 {
			return "at start"
		}
		return "at " + instant.text(int64(low.At), int64(high.At))
	}
	var text string
	switch low.Moment {
	case BeforeRequest:
		text = fmt.Sprintf("on %s before %s", low.Node, low.Command)
	case AfterExecution:
		text = fmt.Sprintf("on %s after %s", low.Node, low.Command)
	case BetweenRequests:
		text = fmt.Sprintf("on %s between %s and %s", low.Node, low.Previous, low.Command)
	case AtDeadline:
		text = fmt.Sprintf("at deadline of %s", low.Node)
		if low.At != 0 || high.At != 0 {
			text += " " + shift.text(int64(low.At), int64(high.At))
		}
	default:
		return fmt.Sprintf("Moment(%d)", int(low.Moment))
	}
	return text + nthText(low, high)
}

// nthText writes the number of a trigger, with the space before it. The first goes without.
func nthText(low, high Trigger) string {
	if low.Nth == 1 && high.Nth == 1 {
		return ""
	}
	return " " + ordinal.text(low.Nth, high.Nth)
}

// maxAlternatives bounds how many triggers one fault may have.
const maxAlternatives = 8

// when reads the alternatives.
func (p *parser) when(f *Fault) {
	for more := true; more; _, more = p.accept("or") {
		start := p.token()
		if len(f.When) == maxAlternatives {
			p.fail(start, fmt.Sprintf("more than %d alternatives", maxAlternatives))
		}
		t := p.trigger(f.struck())
		p.addressable(start, *f, t)
		f.When = append(f.When, t)
	}
}

// trigger reads one moment.
func (p *parser) trigger(struck NodeRef) Trigger {
	preposition, ok := p.accept("at", "on", "before", "after", "in")
	switch {
	case !ok:
		p.reject("")
	case preposition == "on":
		return p.requestTrigger()
	case preposition != "at":
		return p.callTrigger(preposition, struck)
	}
	if _, ok := p.accept("start"); ok {
		return Trigger{}
	}
	if _, ok := p.accept("deadline"); ok {
		return p.deadlineTrigger()
	}
	return Trigger{At: time.Duration(p.number(instant))}
}

// deadlineUsage shows how a trigger by the end of a lease is written.
const deadlineUsage = "at deadline of NODE [+-DURATION] [#N]"

// deadlineTrigger reads what follows "at deadline".
func (p *parser) deadlineTrigger() Trigger {
	p.usage = deadlineUsage
	p.want("of")
	start := p.token()
	t := Trigger{Moment: AtDeadline, Node: p.node()}
	if t.Node.IsRole() && t.Node != Holder {
		p.fail(start, fmt.Sprintf("%s has no lease: name a machine or %s", t.Node, Holder))
	}
	if text := p.token().text; strings.HasPrefix(text, "+") || strings.HasPrefix(text, "-") {
		t.At = time.Duration(p.number(shift))
	} else {
		p.note("+1ms")
	}
	t.Nth = p.nth()
	return t
}

// nth reads a number such as "#2", which may be left out.
func (p *parser) nth() int64 {
	if strings.HasPrefix(p.token().text, "#") {
		return p.number(ordinal)
	}
	p.note("#2")
	return 1
}

// requestUsage shows how a trigger by meaning is written.
const requestUsage = "on NODE before|after COMMAND [#N], or on NODE between COMMAND and COMMAND [#N]"

// requestTrigger reads what follows "on".
func (p *parser) requestTrigger() Trigger {
	p.usage = requestUsage
	t := Trigger{Node: p.node()}
	moment, ok := p.accept("before", "after", "between")
	switch {
	case !ok:
		p.reject("")
	case moment == "before":
		t.Moment = BeforeRequest
	case moment == "after":
		t.Moment = AfterExecution
	default:
		t.Moment = BetweenRequests
		t.Previous = p.command()
		p.want("and")
	}
	t.Command = p.command()
	t.Nth = p.nth()
	return t
}

// addressable refuses a trigger that cannot name the message that the fault picks.
//
// Such a fault strikes the message that its trigger is about. So the trigger has to count the requests of the
// link's client, and a request cannot be struck any more once the server has executed it.
func (p *parser) addressable(start token, f Fault, t Trigger) {
	if t.Moment.IsInstant() || !f.Kind.StrikesRequest() && !f.Kind.StrikesReply() {
		return
	}
	message := ""
	switch {
	case t.Node != f.Link.From:
		who := "on %s ..."
		if t.Call != 0 {
			who = "... of %s"
		}
		message = fmt.Sprintf("this names a message of %s, but the fault applies to one of %s: write %q",
			t.Node, f.Link, fmt.Sprintf(who, f.Link.From))
	case t.Moment == AfterExecution && f.Kind.StrikesRequest():
		message = "\"after\" is too late for the request, it was executed by then: " +
			"write \"before\", or name the reply"
	default:
		return
	}
	p.usage = "" // how it is written is not what is wrong
	p.fail(start, message)
}

// Call is what a client sends a request for. It names a request of any lock, whatever commands that lock uses.
type Call int

// The calls that a request can belong to. While a client is in a call, the call's requests are numbered from 1. Each
// request of a background renewal or a clean-up is a call of its own.
const (
	Acquire Call = iota + 1
	Release
	Renewal // extends a hold
	CleanUp // removes what an acquire left behind that failed or was cancelled
	Write   // goes to the protected resource

	Reentry      // an Acquire by the holder
	InnerRelease // a Release after which the lock is still held
	OuterRelease // the last Release of a hold

	Query // asks whether the lock is held
)

var callNames = []string{
	"acquire", "release", "renewal", "clean-up", "write", "re-entry", "inner-release", "outer-release", "query",
}

// Covers reports whether a trigger for c counts a request of the given call.
func (c Call) Covers(call Call) bool {
	return c == call || c == Acquire && call == Reentry || c == Release && (call == InnerRelease || call == OuterRelease)
}

// String returns the call as it is written in a fault.
func (c Call) String() string {
	if c < Acquire || c > Query {
		return fmt.Sprintf("Call(%d)", int(c))
	}
	return callNames[c-Acquire]
}

// Winning is the Trigger.Request that won the lock. Which one that is shows only afterwards, so it has to be replaced
// by its number before a run. An injector never meets it.
const Winning = -1

// Winning reports whether any fault of the plan waits for a winning request.
func (p Plan) Winning() bool { return p.any(func(t Trigger) bool { return t.Request == Winning }) }

// any reports whether some fault of the plan has such a trigger.
func (p Plan) any(such func(Trigger) bool) bool {
	return slices.ContainsFunc(p, func(f Fault) bool { return slices.ContainsFunc(f.When, such) })
}

// requestForm finds the form of a fault that strikes one request of a call, or the reply to it.
func (f Fault) requestForm() (found form, ok bool) {
	if len(f.When) == 1 && f.When[0].Moment == BeforeRequest && (f.When[0].Call != 0 || f.Link.To == "") {
		for _, form := range requestForms {
			if form.kind == f.Kind {
				return form, true
			}
		}
	}
	return found, false
}

// forms returns the forms that the line can have. Those that strike a message by what it is for are told from the
// others by the words behind the first.
func (p *parser) forms() []form {
	var words [3]string
	n := 0
	for i := p.next; i < len(p.tokens) && n < len(words); i++ {
		if text := strings.ToLower(p.tokens[i].text); text != article {
			words[n] = text
			n++
		}
	}
	reply := words[1] == "reply" && words[2] == "to"
	byCall := words[1] == "winning" || words[1] == "request" && strings.HasPrefix(words[2], "#") ||
		words[1] == byCommand || slices.Contains(callNames, words[1])
	for i, f := range requestForms {
		if f.clauses[0].word == words[0] && (reply || byCall) && f.kind.StrikesReply() == reply {
			return requestForms[i : i+1]
		}
	}
	return forms
}

// picked is the message that a fault strikes, by what it is for, whose it is and where it goes.
var picked = clause{
	syntax: "REQUEST [to SERVER]",
	read: func(p *parser, f *Fault) {
		t := p.request()
		p.want("of")
		t.Node = p.node()
		f.When, f.Link.From = When{t}, t.Node
		if _, ok := p.accept("to"); !ok {
			return
		}
		start := p.token()
		if f.Link.To = p.node(); f.Link.To == f.Link.From {
			p.fail(start, fmt.Sprintf("%s sends no request to itself: name a server", f.Link.To))
		}
	},
	write: func(w *writer, t Template) {
		w.add(requestText(t.low.When[0], t.high.When[0]), "of", string(t.low.Link.From))
		if t.low.Link.To != "" {
			w.add("to", string(t.low.Link.To))
		}
	},
}

// byCommand begins a REQUEST that is counted by its command, as one without a role must be.
const byCommand = "command"

// request reads a REQUEST up to its call and the number of that, as the trigger that waits for it.
func (p *parser) request() Trigger {
	start := p.token()
	p.article()
	if strings.EqualFold(p.token().text, byCommand) {
		p.advance()
		return Trigger{Moment: BeforeRequest, Command: p.command(), Nth: p.nth()}
	}
	t := Trigger{Moment: BeforeRequest, Request: 1}
	place, named := p.accept("winning", "request")
	switch {
	case place == "winning":
		t.Request = Winning
		p.want("request")
	case named:
		t.Request = p.number(ordinal)
	}
	if named {
		p.want("of")
		p.article()
	}
	name, ok := p.accept(callNames...)
	if !ok {
		p.reject("")
	}
	t.Call = Call(slices.Index(callNames, name)) + Acquire
	switch {
	case place == "winning" && t.Call != Acquire:
		p.fail(start, "only an acquire has a winning request")
	case named && t.Call == CleanUp:
		p.fail(start, fmt.Sprintf("each request of a %s counts by itself: write \"%[1]s #2\"", name))
	}
	t.Nth = p.nth()
	return t
}

// requestText writes a REQUEST as parser.request reads it.
func requestText(low, high Trigger) string {
	text := low.Call.String()
	switch {
	case low.Call == 0:
		text = byCommand + " " + low.Command
	case low.Request == Winning:
		text = "winning request of " + text
	case low.Request != 1 || high.Request != 1:
		text = "request " + ordinal.text(low.Request, high.Request) + " of " + text
	}
	return text + nthText(low, high)
}

// article is accepted where it reads well, and never written.
const article = "the"

// article moves past an article.
func (p *parser) article() {
	if strings.EqualFold(p.token().text, article) {
		p.advance()
	}
}

// callUsage shows how a trigger by what a client does is written.
const callUsage = "before|after [winning request of|request #N of] CALL [#K] [of NODE], or in its section [#K]"

// callTrigger reads what follows "before", "after" or "in". Where nobody is named, the machine means itself that the
// fault strikes.
func (p *parser) callTrigger(preposition string, struck NodeRef) (t Trigger) {
	p.usage = callUsage
	if preposition == "in" {
		t = p.section()
	} else {
		t = p.request()
	}
	if preposition == "after" {
		t.Moment = AfterExecution
	}
	if _, ok := p.accept("of"); ok {
		t.Node = p.node()
	} else if t.Node = struck; struck == "" {
		p.reject("") // a link has two ends
	}
	return t
}

// section reads what follows "in".
func (p *parser) section() Trigger {
	p.article()
	_, _ = p.accept("its")
	if _, stalled := p.accept("stall"); stalled {
		return Trigger{Moment: InStall, Nth: p.nth()}
	}
	p.want("section")
	return Trigger{Moment: InSection, Nth: p.nth()}
}

// callText writes a trigger as callTrigger reads it.
func callText(low, high Trigger, struck NodeRef) string {
	text, who := "", ""
	if low.Node != struck {
		who = " of " + string(low.Node)
	}
	switch {
	case low.Moment.state() != "" && who == "":
		return "in its " + low.Moment.state() + nthText(low, high)
	case low.Moment.state() != "":
		text = "in " + low.Moment.state() + nthText(low, high)
	case low.Moment == AfterExecution:
		text = "after " + requestText(low, high)
	default:
		text = "before " + requestText(low, high)
	}
	return text + who
}
