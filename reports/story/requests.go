package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// requestSteps are the steps that come from the evidence.
func (t *teller) requestSteps() (steps []ranked) {
	d := t.data
	if d == nil {
		return nil
	}
	var entries []*entry
	for _, e := range d.entries {
		if e.Time > t.until() && e.isRequest() && e.Sent+onTime < t.until() {
			e = e.inFlight()
		}
		if e.Time < 0 || e.Time > t.until() || d.isNoise(e) {
			continue
		}
		s := ranked{
			Step:  Step{Time: e.Time, Who: d.who(e), Machine: cmp.Or(e.Client, e.Server), Server: e.Server},
			order: 2 * int(e.After), rank: telling,
		}
		s.turning = slices.ContainsFunc(e.versions, func(v *version) bool { return v.exists() != v.previous.exists() })
		if e.isRequest() {
			d.requestStep(e, &s)
		} else {
			d.serverStep(e, &s)
		}
		if len(d.used) > 1 && (e.isRequest() || e.Client == "") {
			s.votes = []vote{{e.Server, s.Reply}}
		}
		d.rank(e, &s)
		steps, entries = append(steps, s), append(entries, e)
	}
	d.keepDecidingReads(entries, steps)
	return steps
}

// inFlight is a request as it stood before it was executed.
func (e *entry) inFlight() *entry {
	sent := *e
	sent.versions, sent.Entry = nil, &evidence.Entry{
		Command: evidence.Command{Args: e.Args, Reply: "no reply yet"}, Kind: evidence.Unanswered, Server: e.Server,
		Client: e.Client, Call: e.Call, Sent: e.Sent, Time: e.Sent, SentAfter: e.SentAfter, After: e.SentAfter,
		Stack: e.Stack, Caller: e.Caller, Direct: e.Direct,
	}
	return &sent
}

// isNoise reports whether an entry is routine: an idle replica's work, a directory, or a script that is not cached yet
// and is sent in full next.
func (d *dataLog) isNoise(e *entry) bool {
	switch {
	case e.decisive:
		return false
	case strings.HasPrefix(e.Reply, "NOSCRIPT"):
		return e.Time-e.Sent <= onTime && d.resent(e)
	case e.Kind == evidence.Executed:
		return len(e.Args) > 1 && strings.HasPrefix(e.Args[0], "create") && d.directories[e.Args[1]]
	}
	return len(e.Changes) > 0 && (!d.inUse(e.Changes[0].Store, e.Time) || d.demoted(e.Changes[0].Store, e.Time))
}

func (d *dataLog) resent(e *entry) bool {
	for _, next := range d.entries[e.number+1:] {
		if next.Time-e.Time > onTime {
			break
		}
		if next.isRequest() && next.Call == e.Call && next.Server == e.Server && len(next.Args) > 1 &&
			strings.EqualFold(next.Args[0], "EVAL") && digest(next.Args) == digest(e.Args) {
			return true
		}
	}
	return false
}

func (d *dataLog) rank(e *entry, s *ranked) {
	t := d.t
	involved := e.Client == "" || slices.ContainsFunc(t.c.Nodes[e.Client], t.involves)
	switch {
	case e.decisive:
		s.rank = vital
	case e.Time < t.since:
		s.rank = aside
	case s.rank == important:
	case !involved, e.call != none && t.beside(t.calls[e.call].begin):
		if s.rank = aside; s.turning {
			s.rank = rounding
		}
	}
	for _, i := range d.events(e) {
		event := &t.c.Events[i]
		if event.Command == history.CommandExpire && e.Kind != evidence.Expired || event.Time != e.Time {
			continue
		}
		if s.Event = cmp.Or(s.Event, event.Index); slices.Contains(t.named, i) {
			s.Event, s.rank = event.Index, vital
		}
		if chronicle.IsFact(event) {
			s.Clock = t.c.Clocks.LeaseReading(cmp.Or(event.Record, event.Previous), event.Time)
		}
	}
}

// events are the positions of what an entry added to the history.
func (d *dataLog) events(e *entry) (positions []int) {
	for index := e.After + 1; index <= e.Through; index++ {
		if i, known := d.t.c.Position(index); known {
			positions = append(positions, i)
		}
	}
	return positions
}

func (d *dataLog) requestStep(e *entry, s *ranked) {
	s.Command, s.Reply, s.Sent, s.label = d.command(e.Args), d.value(e.Reply), e.Sent, d.method(e)
	s.stack, s.caller = d.stack(e.Stack), e.Caller
	s.Source, s.shape = sourceOf(s.stack), fmt.Sprint(e.Stack, verb(e.Args))
	if s.label != "" && s.label != background {
		s.role, s.call = request, e.call
	}
	var nested []string
	for _, c := range e.Nested {
		nested, s.shape = append(nested, d.command(c.Args)+" -> "+d.value(c.Reply)), s.shape+c.Args[0]
	}
	s.Detail = strings.Join(atMost(nested, 16), "; ")
	if e.Kind == evidence.Unanswered {
		s.Reply, s.rank = cmp.Or(e.Reply, "no reply"), important
	} else if e.Time-e.Sent > onTime {
		s.notes = append(s.notes, "issued at "+quantity.Seconds(e.Sent))
	}
	for _, v := range e.versions {
		if note := d.interference(v); note != "" && !slices.Contains(s.notes, note) {
			s.notes, s.rank = append(s.notes, note), important
		}
	}
}

// interference says what a request did to data that another client, or a later call, had written.
func (d *dataLog) interference(v *version) string {
	if !v.previous.exists() || !v.previous.writer.isRequest() {
		return ""
	}
	e, old := v.by, v.previous
	whose := d.who(old.writer) + "'s "
	if sameClient(e, old.writer) {
		if e.call == none || old.writer.Call <= e.Call || v.exists() {
			return ""
		}
		whose = "a later call's "
	}
	_, decoded := d.Records[old.value.Data]
	for _, i := range d.events(e) {
		if r := d.t.c.Events[i].Previous; r.Judged() && (decoded || r.Judge != "") {
			whose += d.t.freshnessAt(i) + " "
			break
		}
	}
	switch action := v.action(); {
	case !d.exclusive: // holders may share a key
	case v.store == "":
		return action.present + " " + whose + "node"
	case v.key == d.t.c.Key, old.value.Deadline != 0 && len(e.versions) == 1 && action != modifies:
		return action.present + " " + whose + "key"
	}
	return "" // queues and counters belong to nobody
}

// action is what a request did to a slot that existed.
type action struct{ present, past string }

var (
	deletes    = action{"deletes", "deleted"}
	retimes    = action{"sets the TTL of", "set the TTL of"}
	overwrites = action{"overwrites", "overwrote"}
	modifies   = action{"modifies", "modified"}
)

func (v *version) action() action {
	switch {
	case !v.exists():
		return deletes
	case v.writer != v.by:
		return retimes
	case slices.ContainsFunc(v.by.commands(), func(c evidence.Command) bool {
		return slices.Contains([]string{"SET", "GETSET", "SETEX", "PSETEX", "SETDATA"}, verb(c.Args)) &&
			slices.Contains(c.Args, v.key)
	}):
		return overwrites
	}
	return modifies
}

func (d *dataLog) serverStep(e *entry, s *ranked) {
	var changes []string
	for _, v := range e.versions {
		switch key := d.short(v.key); {
		case v.exists() && v.store == "":
			changes = append(changes, key+" exists now")
		case v.exists():
			changes = append(changes, key+" is now "+d.value(v.value.Data))
		case e.Kind == evidence.Expired && v.store != "":
			changes = append(changes, key+" expires")
		default:
			changes = append(changes, key+" is gone")
		}
	}
	s.Text = strings.Join(atMost(changes, 4), ", ")
	switch {
	case e.Kind == evidence.Pushed:
		s.Text = "sends " + e.Client + " the notification " + d.value(e.Reply)
	case e.Kind == evidence.Expired && (e.Client != "" || s.Text == ""):
		s.Text = strings.TrimSuffix("the session of "+cmp.Or(e.Client, "a client")+" expires: "+s.Text, ": ")
	}
	s.Who, s.Machine = e.Server, e.Server
}

// blockedSteps show where the calls are that never returned.
func (t *teller) blockedSteps() (steps []ranked) {
	end := slices.IndexFunc(t.c.Events, func(e history.Event) bool { return e.F == history.WorkloadEnd })
	if !t.waiting || end == none {
		return nil
	}
	for _, c := range t.calls {
		e := &t.c.Events[c.begin]
		if c.end != none || e.Key != t.c.Key || !slices.Contains(t.violation.Processes, e.Process) || t.crashed(e.Process) {
			continue
		}
		s := derived(t.c.Events[end].Time, t.c.Name(e.Process), "is still in "+t.method(e)+" when the run ends",
			telling)
		if s.order, s.Machine = orderOf(end), e.Node; t.data != nil {
			s.stack = t.data.stack(t.data.Blocked[e.Index])
			s.Source = sourceOf(s.stack)
		}
		steps = append(steps, s)
	}
	return steps
}

func (t *teller) crashed(process int) bool {
	return slices.ContainsFunc(t.c.Events, func(e history.Event) bool {
		return e.Process == process && e.F == history.Crash && e.Time <= t.until()
	})
}
