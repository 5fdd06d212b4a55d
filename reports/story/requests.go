package story

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// requestSteps are the steps that come from the evidence.
func (t *teller) requestSteps() (steps []ranked) {
	d := t.data
	if d == nil {
		return nil
	}
	var entries []*ledger.Entry
	data := newFinder(d)
	for _, e := range d.Entries {
		found := data.next(e)
		if e.Time > t.until() && e.IsRequest() {
			e, found = t.inFlight(e), nil
		}
		if e.Time < 0 || e.Time > t.until() || d.isNoise(e) {
			continue
		}
		s := ranked{
			Step:  Step{Time: e.Time, Who: d.who(e), Machine: cmp.Or(e.Client, e.Server), Server: e.Server},
			order: 2 * int(e.After), rank: telling, entries: []*ledger.Entry{e}, found: found,
		}
		s.turning = slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool { return v.Exists() != v.Previous.Exists() })
		if e.IsRequest() {
			d.requestStep(e, &s)
		} else {
			d.serverStep(e, &s)
		}
		if d.Spread() && (e.IsRequest() || e.Client == "") {
			s.votes = []vote{{e.Server, s.Reply}}
		}
		d.rank(e, &s)
		steps, entries = append(steps, s), append(entries, e)
	}
	d.keepDecidingReads(entries, steps)
	return steps
}

// inFlight is a request that was executed after the last step, as it stood then. One that was merely on its way stays
// as it is.
func (t *teller) inFlight(e *ledger.Entry) *ledger.Entry {
	sent := evidence.Entry{
		Command: evidence.Command{Args: e.Args, Reply: "no reply yet"}, Kind: evidence.Unanswered, Server: e.Server,
		Client: e.Client, Call: e.Call, Sent: e.Sent, Time: e.Sent, SentAfter: e.SentAfter, After: e.SentAfter,
		Stack: e.Stack, Caller: e.Caller, Direct: e.Direct, Faults: e.Faults,
	}
	switch {
	case e.Blocked != 0 && e.Blocked <= t.until():
		before := sort.Search(len(t.c.Events), func(i int) bool { return t.c.Events[i].Time > e.Blocked })
		sent.Blocked, sent.Time, sent.After = e.Blocked, e.Blocked, int64(before)
	case e.Sent+onTime >= t.until():
		return e
	}
	then := *e
	then.Versions, then.Entry = nil, &sent
	return &then
}

// isNoise reports whether an entry is routine: an idle replica's work, a directory, or a script that is not cached yet
// and is sent in full next.
func (d *dataLog) isNoise(e *ledger.Entry) bool {
	switch {
	case d.decisive[e.Number], e.IsRequest() && len(e.Faults) > 0:
		return false
	case e.Error == "NOSCRIPT":
		return e.Time-e.Sent <= onTime && d.resent(e)
	case e.Kind == evidence.Executed && ledger.Verb(e.Args) == "INFO": // a client's ready check
		return true
	case e.Kind == evidence.Executed:
		return len(e.Args) > 1 && strings.HasPrefix(e.Args[0], "create") && d.Directories[e.Args[1]]
	}
	return len(e.Changes) > 0 && (!d.InUse(e.Changes[0].Store, e.Time) || d.Demoted(e.Changes[0].Store, e.Time))
}

func (d *dataLog) resent(e *ledger.Entry) bool {
	for _, next := range d.Entries[e.Number+1:] {
		if next.Time-e.Time > onTime {
			break
		}
		if next.IsRequest() && next.Call == e.Call && next.Server == e.Server && len(next.Args) > 1 &&
			strings.EqualFold(next.Args[0], "EVAL") && ledger.Digest(next.Args) == ledger.Digest(e.Args) {
			return true
		}
	}
	return false
}

func (d *dataLog) rank(e *ledger.Entry, s *ranked) {
	t := d.t
	involved := e.Client == "" || slices.ContainsFunc(t.c.Nodes[e.Client], t.involves)
	switch {
	case d.decisive[e.Number]:
		s.rank, s.essential = vital, true
	case e.Time < t.since:
		s.rank = aside
	case s.rank == important:
	case !involved, e.Op != none && t.beside(t.calls[e.Op].begin):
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
func (d *dataLog) events(e *ledger.Entry) (positions []int) {
	for index := e.After + 1; index <= e.Through; index++ {
		if i, known := d.t.c.Position(index); known {
			positions = append(positions, i)
		}
	}
	return positions
}

func (d *dataLog) requestStep(e *ledger.Entry, s *ranked) {
	s.Command, s.Reply, s.Sent, s.label = d.command(e.Args), d.value(e.Reply), e.Sent, d.method(e)
	s.stack, s.caller = d.Stack(e.Stack), e.Caller
	s.Source, s.shape = sourceOf(s.stack), fmt.Sprint(e.Stack, ledger.Verb(e.Args))
	if s.label != "" && s.label != background {
		s.role, s.call = request, e.Op
	}
	var nested []string
	for _, c := range e.Nested {
		nested, s.shape = append(nested, d.command(c.Args)+" -> "+d.value(c.Reply)), s.shape+c.Args[0]
	}
	s.Detail = strings.Join(atMost(nested, 16), "; ")
	if e.Kind == evidence.Unanswered {
		s.Reply, s.rank = cmp.Or(e.Reply, "no reply"), important
		if e.Blocked != 0 {
			s.notes = append(s.notes, "blocks")
		}
		if r := d.Result(e.Op); r != nil && !d.Late(e) && r.Time == e.Time { // the call may fail before the engine sends
			s.order = min(s.order, orderOf(d.t.calls[e.Op].end)-1)
		}
	} else {
		d.timing(e, s)
	}
	for _, v := range e.Versions {
		if note := d.interference(v); note != "" && !slices.Contains(s.notes, note) {
			s.notes, s.rank = append(s.notes, note), important
		}
	}
}

// timing notes what was unusual about the way of an executed request and of its reply.
func (d *dataLog) timing(e *ledger.Entry, s *ranked) {
	r := d.Result(e.Op)
	switch late := r != nil && r.Index <= e.After && !d.Late(e); {
	case late:
		s.notes, s.role = append(s.notes, "issued at "+quantity.Seconds(e.Sent)+", before the call returned"), other
	case cmp.Or(e.Blocked, e.Time)-e.Sent > onTime:
		s.notes = append(s.notes, "issued at "+quantity.Seconds(e.Sent))
	}
	if e.Blocked != 0 {
		s.notes = append(s.notes, "blocked since "+quantity.Seconds(e.Blocked))
	}
	switch {
	case e.Arrived == 0:
		s.Reply, s.rank = s.Reply+" [not received]", min(s.rank, important)
	case e.Arrived-e.Time > onTime:
		s.notes = append(s.notes, "the reply arrives at "+quantity.Seconds(e.Arrived))
	}
}

// interference says what a request did to data that another client, or a later call, had written.
func (d *dataLog) interference(v *ledger.Version) string {
	if !v.Previous.Exists() || !v.Previous.Writer.IsRequest() {
		return ""
	}
	e, old := v.By, v.Previous
	owner := d.Owner(old)
	whose := d.who(owner) + "'s "
	if ledger.SameClient(e, owner) {
		if e.Op == none || owner.Call <= e.Call || v.Exists() {
			return ""
		}
		whose = "a later call's "
	}
	_, decoded := d.Log.Records[old.Value.Data]
	for _, i := range d.events(e) {
		if r := d.t.c.Events[i].Previous; r.Judged() && (decoded || r.Judge != "") {
			whose += d.t.freshnessAt(i) + " "
			break
		}
	}
	switch action := actionOf(v); {
	case !d.exclusive: // holders may share a key
	case v.Store == "":
		return action.present + " " + whose + "node"
	case v.Key == d.t.c.Key, old.Value.Deadline != 0 && len(e.Versions) == 1 && action != modifies:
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

func actionOf(v *ledger.Version) action {
	switch {
	case !v.Exists():
		return deletes
	case v.Writer != v.By:
		return retimes
	case v.Overwrote():
		return overwrites
	}
	return modifies
}

func (d *dataLog) serverStep(e *ledger.Entry, s *ranked) {
	var changes []string
	for _, v := range e.Versions {
		switch key := d.short(v.Key); {
		case v.Exists() && v.Store == "":
			changes = append(changes, key+" exists now")
		case v.Exists() && e.Kind == evidence.Expired:
			changes = append(changes, "a field of "+key+" expires, which leaves "+d.value(v.Value.Data))
		case v.Exists():
			changes = append(changes, key+" is now "+d.value(v.Value.Data))
		case e.Kind == evidence.Expired && v.Store != "":
			changes = append(changes, key+" expires")
		default:
			changes = append(changes, key+" is gone")
		}
	}
	s.Text = strings.Join(atMost(changes, 4), ", ")
	switch {
	case e.Kind == evidence.Pushed:
		s.Text = "sends " + e.Client + " the notification " + d.value(e.Reply)
		if e.Arrived == 0 {
			s.Text += ", which does not arrive"
		}
	case e.Kind == evidence.Expired && s.Text == "": // a machine can have several
		s.Text = "a session of " + cmp.Or(e.Client, "a client") + " that has no node expires"
	case e.Kind == evidence.Expired && e.Client != "":
		s.Text = "the session of " + e.Client + " expires: " + s.Text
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
		last, at := end, t.c.Events[end].Time
		if c.begin > end { // a call of the recovery check
			last, at = len(t.c.Events)-1, t.until()
		}
		s := derived(at, t.c.Name(e.Process), "is still in "+t.method(e)+" when the run ends", telling)
		if s.order, s.Machine = orderOf(last), e.Node; t.data != nil {
			s.stack = t.data.Waiting(t.data.Log.Blocked[e.Index])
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
