package page

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// addEvents merges the trace and the history into the events of the page. Both have simulated time. Within one instant
// an event of the history comes after what led to it and before what it led to: an answer after the message that
// brought it, a call before the message that it sends, a fact after the request that was executed.
func (m *pageMaker) addEvents() {
	w := &weaver{pageMaker: m, rowOf: make(map[uint64]int, len(m.entries)), input: map[int]int{}, latest: map[int]int{}}
	for e, h := 0, 0; e < len(m.entries) || h < len(m.events); {
		at := w.earliest(e, h)
		toE, toH := e, h
		for toE < len(m.entries) && m.entries[toE].Time == at {
			toE++
		}
		for toH < len(m.events) && m.events[toH].Time == at {
			toH++
		}
		w.instant(e, toE, h, toH)
		e, h = toE, toH
	}
}

// weaver merges trace and history, one instant after the other.
type weaver struct {
	*pageMaker
	rowOf  map[uint64]int // of each entry, by its index
	input  map[int]int    // of each lane: the row of what last came in there
	latest map[int]int    // of each lane: the last row of this instant after which a message can be sent
	record int            // the row of the last fact about the record, plus 1
}

func (w *weaver) earliest(e, h int) time.Duration {
	switch {
	case e == len(w.entries):
		return w.events[h].Time
	case h == len(w.events):
		return w.entries[e].Time
	}
	return min(w.entries[e].Time, w.events[h].Time)
}

// instant adds what happened at one instant: entries from e to toE, events from h to toH.
func (w *weaver) instant(e, toE, h, toH int) {
	clear(w.latest)
	slot := e
	for ; h < toH; h++ {
		slot = max(slot, w.slot(h, e, toE))
		for ; e < slot; e++ {
			w.addEntry(&w.entries[e])
		}
		w.addEvent(h, e, toE)
	}
	for ; e < toE; e++ {
		w.addEntry(&w.entries[e])
	}
}

// slot is the position of the entry before which an event of the history belongs.
func (w *weaver) slot(h, from, to int) int {
	event := &w.events[h]
	lane := w.laneOf(event)
	after, before := timeline.None, timeline.None
	for k := from; k < to; k++ {
		x := &w.entries[k]
		switch kind := x.Kind; {
		case event.F == history.FaultApplied || event.F == history.Healed:
			if kind == spacetime.Node {
				return k
			} else if kind == spacetime.Deliver { // such as the request whose reply is lost
				after = k + 1
			}
		case kind == spacetime.Send:
			if w.lane(x.From) == lane && before == timeline.None {
				before = k
			}
		case w.placeOf(x) != lane:
		case event.Process == history.ProcessServer && kind == spacetime.Deliver && x.From != event.Node:
		default:
			after = k + 1
		}
	}
	switch {
	case after != timeline.None:
		return after
	case before != timeline.None:
		return before
	}
	return from
}

// placeOf is the lane on which an entry happened.
func (m *pageMaker) placeOf(x *spacetime.Entry) int {
	switch x.Kind {
	case spacetime.Deliver, spacetime.Drop:
		return m.lane(x.To)
	default:
		return m.lane(x.From)
	}
}

// laneOf is the lane on which an event of the history happened.
func (m *pageMaker) laneOf(e *history.Event) int {
	switch {
	case e.F == history.Applied:
		return m.lane(e.Key)
	case e.F == history.Access:
		return m.lane(m.store())
	case e.F == history.Asserted: // it is about the data of all machines
		return spacetime.None
	case chronicle.IsFact(e) || e.F == history.Request || e.F == history.Served:
		return m.serverAt(e.Time)
	case e.Process >= 0:
		return m.lane(m.c.Machine(e.Process))
	case e.Node == "" && e.F == history.FaultApplied:
		return m.sender(chronicle.ReadFault(e.Command))
	}
	return m.lane(e.Node)
}

// sender is the lane of the client whose message a fault picks, none if it is about something else.
func (m *pageMaker) sender(fault faults.Fault) int {
	switch fault.Kind {
	case faults.LoseRequest, faults.LoseReply, faults.LoseEvent, faults.DelayRequest, faults.DelayReply, faults.DelayEvent:
		return m.lane(string(fault.Link.From))
	}
	return spacetime.None
}

// add adds a row and returns its number.
func (w *weaver) add(e spacetime.Event) int {
	row := len(w.page.Events)
	w.page.Events = append(w.page.Events, e)
	switch e.Kind {
	case spacetime.Deliver, spacetime.Timer, spacetime.Node:
		w.input[e.Lane] = row
		w.latest[e.Lane] = row
	case spacetime.Call, spacetime.OK, spacetime.Refused, spacetime.Unknown, spacetime.Record, spacetime.Applied:
		if _, led := w.latest[e.Lane]; led {
			w.latest[e.Lane] = row
		}
	}
	return row
}

func (w *weaver) addEntry(x *spacetime.Entry) {
	e := spacetime.Event{
		Time: x.Time, Kind: x.Kind, Lane: w.placeOf(x), Peer: w.lane(x.To), Cause: spacetime.None, Entry: x.Index,
		Label: w.messageWords(x), Detail: clip(x.Text),
	}
	e.Skew, e.SkewKnown = x.Skew, e.Lane != spacetime.None
	e.Control = e.Kind <= spacetime.Drop && connection[strings.SplitN(x.Text, ":", 2)[0]]
	if row, known := w.rowOf[x.Cause]; known {
		e.Cause = row
	}
	switch e.Kind {
	case spacetime.Deliver, spacetime.Drop:
		e.Peer = w.lane(x.From)
	case spacetime.Node:
		e.Bent = strings.Contains(x.Text, "clock ")
		if x.Text == "oversleeps" { // a shortcut of the search, and so not drawn as a fault
			e.Kind, e.Label, e.Detail = spacetime.Timer, "skips futile retries", oversleepDetail
			break
		}
		if last := len(w.page.Events) - 1; last >= 0 && w.page.Events[last].Kind == spacetime.Fault &&
			w.page.Events[last].Time == x.Time {
			if fault := &w.page.Events[last]; fault.Cause == spacetime.None {
				fault.Cause = e.Cause
			}
			e.Cause = last
		}
	case spacetime.Send:
		// What the machine did at this instant stands between what came in and what it sent.
		if row, known := w.latest[e.Lane]; known && e.Cause != spacetime.None && w.page.Events[e.Cause].Time == x.Time &&
			w.page.Events[e.Cause].Lane == e.Lane {
			e.Cause = max(e.Cause, row)
		}
	}
	w.rowOf[x.Index] = w.add(e)
}

const oversleepDetail = "To shorten the run, this waiter skips attempts that can only fail. " +
	"Its next one is late, as on a busy machine."

// connection is what messages say that only open or end a connection.
var connection = map[string]bool{"open": true, "opened": true, "end": true, "reset": true}

// messageWords is the label of an entry.
func (m *pageMaker) messageWords(x *spacetime.Entry) string {
	text := x.Text
	if x.Kind == spacetime.Drop {
		return "lost: " + spacetime.Shorten(text[strings.LastIndex(text, ": ")+1:])
	}
	if m.c.Header.Job != nil && x.To == m.store() {
		text = accessTicket.ReplaceAllString(text, "")
	}
	label, known := m.words[text]
	if !known {
		label = spacetime.Shorten(m.readable(spacetime.Words(text)))
		m.words[text] = label
	}
	return label
}

// storedRecord matches the record that the locks on Redis keep in a key, as it goes over the network.
var storedRecord = regexp.MustCompile(
	`\{"count":(\d{1,9}),"expires":(\d{1,15}),"jvmPid":(\d{1,10}),"mac":"([0-9A-F-]{17})","threadId":(\d{1,10})\}`)

// instantText matches a time in Unix milliseconds that is all that a message says.
var instantText = regexp.MustCompile(`^\s*(\d{12,14})\s*$`)

// readable puts names in the place of identities, and times of the run in the place of Unix times.
func (m *pageMaker) readable(text string) string {
	if strings.Contains(text, `"jvmPid"`) {
		return storedRecord.ReplaceAllStringFunc(text, func(match string) string {
			part := storedRecord.FindStringSubmatch(match)
			owner := part[4] + "/" + part[3] + "/" + part[5]
			expires, _ := strconv.ParseInt(part[2], 10, 64)
			return "‹" + m.c.OwnerName(&history.Record{Owner: owner}, timeline.None) + " ×" + part[1] + " " +
				m.lasts(&history.Record{Expires: expires}, 0) + "›"
		})
	}
	if part := instantText.FindStringSubmatch(text); part != nil && m.c.Clocks.Known {
		unix, _ := strconv.ParseInt(part[1], 10, 64)
		return "time " + quantity.Seconds(m.c.Clocks.At(unix))
	}
	return text
}

// longestDetail is how many bytes of a message the page keeps.
const longestDetail = 4096

func clip(text string) string {
	if len(text) <= longestDetail {
		return text
	}
	return strings.ToValidUTF8(text[:longestDetail], "") + fmt.Sprintf("… (%d bytes in all)", len(text))
}

// addEvent adds an event of the history; the entries from next to end of this instant are still to come.
func (w *weaver) addEvent(h, next, end int) {
	e := &w.events[h]
	lane := w.laneOf(e)
	row := spacetime.Event{
		Time: e.Time, Lane: lane, Peer: spacetime.None, Cause: spacetime.None, Index: e.Index, Detail: clip(eventDetail(e)),
	}
	row.Kind, row.Label = w.eventWords(h)
	if into := w.fold(e, lane); into != spacetime.None {
		w.row[h] = into
		return
	}
	switch {
	case e.F == history.Asserted:
	case e.Process >= 0 && e.F != history.Applied && e.F != history.Access:
		row.Cause = w.lastInput(lane)
	case e.F == history.FaultApplied:
		if row.Cause = w.lastNow(e); next < end && w.entries[next].Kind == spacetime.Node {
			row.Cause = spacetime.None // that of the entry, which is its doing
		}
	case e.F == history.RecordGone && e.Node == "":
		row.Cause = w.record - 1
	default:
		row.Peer = w.lane(e.Node)
		if cause := w.lastInput(lane); cause != spacetime.None && w.page.Events[cause].Time == e.Time {
			row.Cause = cause
		}
	}
	if row.SkewKnown = lane != spacetime.None && e.F != history.Access; row.SkewKnown {
		row.Skew, row.SkewKnown = w.clockAt(e)
	}
	row.Bent = e.F == history.FaultApplied && chronicle.ReadFault(e.Command).Kind.SetsClock()
	if cause := row.Cause; cause != spacetime.None && lane != spacetime.None && !row.Bent {
		if c := &w.page.Events[cause]; c.Time == e.Time && c.Lane == lane && c.Entry != 0 {
			row.Skew, row.SkewKnown = c.Skew, c.SkewKnown
		}
	}
	w.row[h] = w.add(row)
	if chronicle.IsFact(e) {
		w.record = w.row[h] + 1
	}
}

// fold puts what the history tells once more into the row that has just been added: what a server made of a request
// into that of its arrival or of the record that it changed, the end of a client into that of its machine. It returns
// the row, none if the event needs one of its own.
func (w *weaver) fold(e *history.Event, lane int) int {
	last := len(w.page.Events) - 1
	for e.F == history.Crash && last > 0 && w.page.Events[last].Time == e.Time &&
		(w.page.Events[last].Kind != spacetime.Node || w.page.Events[last].Lane != lane) {
		last-- // the fault that crashed the machine stands between, and what its peers see of it
	}
	if last < 0 || w.page.Events[last].Time != e.Time || w.page.Events[last].Lane != lane {
		return spacetime.None
	}
	row := &w.page.Events[last]
	switch {
	case e.F == history.Served:
		row.Detail += "\n" + servedText(e)
		return last
	case row.Index != 0:
		return spacetime.None
	case e.F == history.Request && e.Command != "event" && row.Kind == spacetime.Deliver && row.Peer == w.lane(e.Node):
	case e.F == history.Crash && row.Kind == spacetime.Node:
	default:
		return spacetime.None
	}
	row.Index = e.Index
	row.Detail += "\n" + eventDetail(e)
	return last
}

// lastInput is the last row at which something came in on a lane.
func (w *weaver) lastInput(lane int) int {
	if row, known := w.latest[lane]; known {
		return row
	}
	if row, known := w.input[lane]; known {
		return row
	}
	return spacetime.None
}

// lastNow is the last row of this instant, none if there is none: a fault strikes because of what has just happened.
func (w *weaver) lastNow(e *history.Event) int {
	if last := len(w.page.Events) - 1; last >= 0 && w.page.Events[last].Time == e.Time {
		return last
	}
	return spacetime.None
}

// eventWords says what an event of the history is, in a few words.
func (m *pageMaker) eventWords(h int) (spacetime.Kind, string) {
	e := &m.events[h]
	kind, label := spacetime.Belief, ""
	switch e.F {
	case history.RecordSet, history.RecordGone:
		kind, label = spacetime.Record, m.recordLabel(h)
	case history.Request:
		kind, label = spacetime.Note, strings.TrimSpace(e.Command+" "+e.Value+" "+e.Error)
	case history.Served:
		kind, label = spacetime.Note, servedText(e)
	case history.Applied:
		kind, label = spacetime.Applied, strings.TrimSpace(e.Node+" write")+
			map[bool]string{true: " accepted", false: " refused"}[e.Accepted]
	case history.FaultApplied:
		kind, label = spacetime.Fault, chronicle.FaultLabel(e.Command, e.Node)
	case history.LeaseClock:
		kind, label = spacetime.Note, "leases end "+quantity.Seconds(e.Wait)+" early"
	case history.Healed:
		kind, label = spacetime.Phase, "faults end"
		if !slices.ContainsFunc(m.events, func(e history.Event) bool { return e.F == history.FaultApplied }) {
			label = "liveness check starts"
		}
	case history.Probe:
		kind, label = spacetime.Note, strings.TrimSuffix("recovery check, "+e.Command, ", ")+": "+
			cmp.Or(e.Error, "passed")
	case history.Allowance:
		kind, label = spacetime.Note, "liveness allowance: "+e.Command+", "+quantity.Seconds(e.Wait)
		if e.Command == history.AllowPacketLoss {
			kind, label = spacetime.Phase, "only packet loss goes on"
		}
	case history.WorkloadEnd:
		kind, label = spacetime.Phase, "workload ends"
	case history.Lost:
		label = "notified: " + e.Key + " lost"
	case history.Lead:
		label = "works until a loss signal"
	case history.StepDown:
		label = "ends that work"
	case history.Renew:
		label = "lease renewed"
	case history.Access:
		kind, label = spacetime.Applied, accessLabel(e)
	case history.Crash:
		label = "crashed"
	default:
		kind, label = m.style.label(e)
	}
	return kind, spacetime.Shorten(label)
}

// servedText says what the server decided.
func servedText(e *history.Event) string {
	return fmt.Sprintf("decides call %d: %s", e.Call, map[bool]string{true: "done", false: "no"}[e.Type == history.OK])
}

func (m *pageMaker) recordLabel(h int) string {
	e := &m.events[h]
	switch {
	case e.F == history.RecordGone && e.Command == history.CommandExpire:
		return "lock expired"
	case e.F == history.RecordGone:
		return "lock removed by " + e.Command
	case e.Record == nil:
		return "lock written"
	}
	label := "‹" + m.c.OwnerName(e.Record, h) + fmt.Sprintf(" ×%d", e.Record.Count)
	if e.Record.Expires != 0 {
		label += " " + m.lasts(e.Record, e.Time)
	}
	return label + "›"
}

// lasts is the end of a record's lease in few characters.
func (m *pageMaker) lasts(r *history.Record, at time.Duration) string {
	return strings.Replace(m.c.Clocks.Until(r, at), "until ", "→ ", 1)
}

// callVerbs say what the operations of clients are.
var callVerbs = map[string]string{
	history.Acquire: "lock", history.TryAcquire: "try", history.Release: "unlock", history.Write: "write",
}

func lockLabel(e *history.Event) (spacetime.Kind, string) {
	verb := callVerbs[e.F]
	if verb == "" {
		verb = e.F
	}
	what := strings.TrimSpace(verb + " " + e.Key)
	switch e.Type {
	case history.Invoke:
		if e.Wait > 0 {
			what += " for " + quantity.Seconds(e.Wait)
		}
		return spacetime.Call, what
	case history.Fail:
		if e.F == history.Release {
			return spacetime.Refused, what + ": not the owner"
		}
		return spacetime.Refused, what + ": refused"
	case history.Info:
		return spacetime.Unknown, what + ": unknown, " + e.Error
	}
	switch {
	case chronicle.Acquires(e) && e.Count > 1:
		return spacetime.OK, fmt.Sprintf("acquired %s ×%d%s", e.Key, e.Count, story.TokenWords(e.Token))
	case chronicle.Acquires(e):
		return spacetime.OK, "acquired " + e.Key + story.TokenWords(e.Token)
	case e.F == history.Write && !e.Accepted:
		return spacetime.OK, what + ": rejected"
	}
	return spacetime.OK, what + ": done"
}

// eventDetail is all that the history says of an event, one thing a line.
func eventDetail(e *history.Event) string {
	var lines []string
	add := func(name, value string) {
		if value != "" {
			lines = append(lines, name+": "+value)
		}
	}
	add("what", string(e.Type)+" "+e.F)
	add("key", e.Key)
	add("command", e.Command)
	add("value", e.Value)
	add("error", e.Error)
	add("owner", e.Owner)
	if e.Count != 0 {
		add("hold count", strconv.FormatInt(e.Count, 10))
	}
	if e.Token != 0 {
		add("token", strconv.FormatInt(e.Token, 10))
	}
	if e.Deadline != 0 {
		add("deadline", quantity.Seconds(e.Deadline)+" of simulated time")
	}
	add("previous value", recordDetail(e.Previous))
	add("new value", recordDetail(e.Record))
	return strings.Join(lines, "\n")
}

func recordDetail(r *history.Record) string {
	if r == nil {
		return ""
	}
	text := fmt.Sprintf("owner %s, hold count %d", r.Owner, r.Count)
	if r.Expires != 0 {
		text += fmt.Sprintf(", expires %d", r.Expires)
	}
	if r.Now != 0 {
		text += fmt.Sprintf(", server clock %d", r.Now)
	}
	return text
}
