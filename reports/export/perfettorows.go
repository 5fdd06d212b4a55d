package export

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

func eventArguments(e *history.Event) arguments {
	var about arguments
	about.number("event", e.Index)
	about.text("command", e.Command)
	about.text("value", e.Value)
	about.text("error", e.Error)
	about.text("by", e.Node)
	about.text("owner", e.Owner)
	about.number("levels", e.Count)
	about.number("token", e.Token)
	about.number("deadline_ns", int64(e.Deadline))
	if e.F == history.Applied {
		about = append(about, argument{"accepted", e.Accepted})
	}
	about = append(about, recordArguments("before_", e.Previous)...)
	return append(about, recordArguments("now_", e.Record)...)
}

func recordArguments(when string, r *history.Record) arguments {
	var about arguments
	if r != nil {
		about.text(when+"owner", r.Owner)
		about = append(about, argument{when + "levels", r.Count})
		about.number(when+"expires_ms", r.Expires)
		about.number(when+"clock_ms", r.Now)
	}
	return about
}

// addRows adds the instant events. Each needs a name, or viewers hide it.
func (t *tracer) addRows() {
	for i := range t.run.Timeline.Events {
		e := &t.run.Timeline.Events[i]
		lane := t.laneOf(e)
		on := func(title string) thread { return thread{lane: lane, title: title} }
		switch {
		case e.F == history.RecordSet || e.F == history.RecordGone:
			t.mark(on(recordThread), t.label(e), "record", e.Time, eventArguments(e))
		case e.F == history.Served:
			t.mark(on(recordThread), fmt.Sprintf("call %d: %s", e.Call, e.Type), "decision", e.Time, eventArguments(e))
		case e.F == history.Request:
			t.mark(on(recordThread), named(e.Command, e.Value), "request", e.Time, eventArguments(e))
		case e.F == history.Applied:
			t.mark(on(writesThread), t.label(e), "write", e.Time, eventArguments(e))
		case e.F == history.FaultApplied:
			t.mark(on(faultThread), cmp.Or(e.Command, "fault"), "fault", e.Time, eventArguments(e))
		case e.F == history.LeaseClock:
			t.mark(on(faultThread), t.label(e), "lease", e.Time, eventArguments(e))
		case e.F == history.Healed || e.F == history.WorkloadEnd:
			t.mark(thread{lane: spacetime.None, title: faultThread}, t.label(e), "phase", e.Time, eventArguments(e))
		case e.F == history.Allowance || e.F == history.Probe:
			t.mark(thread{lane: spacetime.None, title: faultThread}, t.label(e), "check", e.Time, eventArguments(e))
		case !byClient(e):
			t.mark(on(recordThread), named(e.F, e.Key), "record", e.Time, eventArguments(e))
		}
	}
	for i := range t.run.Page.Events {
		e := &t.run.Page.Events[i]
		switch e.Kind {
		case spacetime.Timer:
			t.mark(thread{lane: e.Lane, title: timerThread}, cmp.Or(e.Label, "timer"), "timer", e.Time, entryArguments(e))
		case spacetime.Node:
			t.mark(thread{lane: e.Lane, title: machineThread}, cmp.Or(e.Label, "machine"), "machine", e.Time, entryArguments(e))
		case spacetime.Note:
			if e.Entry != 0 {
				t.mark(thread{lane: e.Lane, title: machineThread}, cmp.Or(e.Label, "note"), "note", e.Time, entryArguments(e))
			}
		}
	}
}

func (t *tracer) label(e *history.Event) string {
	if row, shown := t.row[e.Index]; shown && t.run.Page.Events[row].Label != "" {
		return t.run.Page.Events[row].Label
	}
	return named(e.F, e.Key)
}

func entryArguments(e *spacetime.Event) arguments {
	var about arguments
	about.text("text", e.Detail)
	if e.Entry != 0 {
		about = append(about, argument{"entry", e.Entry})
	}
	return about
}

// widest is the drawn length of a message event, which takes no time.
const widest = 20 * time.Microsecond

// addMessages adds a slice at each end of a message, and a flow between them. Slices of one instant nest.
func (t *tracer) addMessages() {
	arrivals := map[int][]int{} // by row of the send
	next := t.messageTimes()
	for i := range t.run.Page.Events {
		e := &t.run.Page.Events[i]
		if cause := e.Cause; e.Kind == spacetime.Deliver || e.Kind == spacetime.Drop {
			if cause != spacetime.None && t.run.Page.Events[cause].Kind == spacetime.Send {
				arrivals[cause] = append(arrivals[cause], i)
			}
		}
	}
	place := map[int]int{} // by lane: earlier messages of this instant
	last := map[int]time.Duration{}
	for i := range t.run.Page.Events {
		e := &t.run.Page.Events[i]
		title, isMessage := messageTitles[e.Kind]
		if !isMessage {
			continue
		}
		if at, known := last[e.Lane]; !known || at != e.Time {
			last[e.Lane], place[e.Lane] = e.Time, 0
		}
		width := min(widest, next[i]) - time.Duration(place[e.Lane])
		place[e.Lane]++
		on := thread{lane: e.Lane, title: networkThread}
		t.slice(on, title+e.Label, "message", e.Time, e.Time+max(width, 1), t.messageArguments(e))
		for _, to := range arrivals[i] {
			t.add(on, event{Name: "message", Category: "message", Phase: flowStart, At: moment(e.Time), ID: flowID(to)})
		}
		if cause := e.Cause; cause != spacetime.None && slices.Contains(arrivals[cause], i) {
			t.add(on, event{
				Name: "message", Category: "message", Phase: flowEnd, At: moment(e.Time), ID: flowID(i), Binding: "e",
			})
		}
	}
}

func flowID(row int) string { return "message-" + strconv.Itoa(row) }

var messageTitles = map[spacetime.Kind]string{
	spacetime.Send: "send ", spacetime.Deliver: "receive ", spacetime.Drop: "",
}

// messageTimes returns, by row, the time until the next later message on the same lane.
func (t *tracer) messageTimes() map[int]time.Duration {
	next := map[int]time.Duration{}
	later := map[int]time.Duration{}
	current := map[int]time.Duration{}
	for i, e := range slices.Backward(t.run.Page.Events) {
		if _, isMessage := messageTitles[e.Kind]; !isMessage {
			continue
		}
		if at, known := current[e.Lane]; known && at != e.Time {
			later[e.Lane] = at
		}
		current[e.Lane] = e.Time
		next[i] = widest
		if at, known := later[e.Lane]; known {
			next[i] = at - e.Time
		}
	}
	return next
}

func (t *tracer) messageArguments(e *spacetime.Event) arguments {
	var about arguments
	if e.Peer != spacetime.None {
		about.text(map[bool]string{true: "to", false: "from"}[e.Kind == spacetime.Send], t.run.Page.Lanes[e.Peer].Name)
	}
	return append(about, entryArguments(e)...)
}

type step struct {
	at     time.Duration
	change int64
}

// addCounts adds the numbers of holders and waiters of each lock.
func (t *tracer) addCounts() {
	holders, waiters := map[string][]step{}, map[string][]step{}
	var locks []string
	for _, c := range checker.Claims(t.run.Timeline) {
		holders[c.Lock] = append(holders[c.Lock], step{c.Start, 1}, step{c.End, -1})
	}
	waiting := map[int]string{}
	for i := range t.run.Timeline.Events {
		e := &t.run.Timeline.Events[i]
		asks := e.F == history.Acquire || e.F == history.TryAcquire
		if key, waits := waiting[e.Process]; waits && (e.F == history.Crash || asks && e.Type != history.Invoke) {
			waiters[key] = append(waiters[key], step{e.Time, -1})
			delete(waiting, e.Process)
		}
		if asks && e.Type == history.Invoke {
			if waiters[e.Key] == nil {
				locks = append(locks, e.Key)
			}
			waiting[e.Process] = e.Key
			waiters[e.Key] = append(waiters[e.Key], step{e.Time, 1})
		}
	}
	for _, lock := range locks {
		t.addCount("holders of "+lock, "holders", holders[lock])
		t.addCount("waiters for "+lock, "waiters", waiters[lock])
	}
}

func (t *tracer) addCount(name, unit string, steps []step) {
	slices.SortStableFunc(steps, func(a, b step) int { return int(min(max(a.at-b.at, -1), 1)) })
	if len(steps) == 0 || steps[0].at > 0 {
		t.count(spacetime.None, name, unit, "count", 0, 0)
	}
	now, shown := int64(0), int64(0)
	for i, s := range steps {
		now += s.change
		if last := i+1 == len(steps) || steps[i+1].at != s.at; last && now != shown {
			t.count(spacetime.None, name, unit, "count", s.at, now)
			shown = now
		}
	}
}

func (t *tracer) count(lane int, name, unit, category string, at time.Duration, value int64) {
	t.events = append(t.events, event{
		Name: name, Category: category, Phase: counter, At: moment(at), Process: pid(lane),
		Arguments: arguments{{unit, value}},
	})
}

// addClocks prefers the trace to clock readings, which are less precise.
func (t *tracer) addClocks() {
	traced := slices.ContainsFunc(t.run.Page.Events, func(e spacetime.Event) bool { return e.Entry != 0 })
	shown := map[int]time.Duration{}
	for i := range t.run.Page.Events {
		e := &t.run.Page.Events[i]
		if !e.SkewKnown || e.Lane == spacetime.None || traced != (e.Entry != 0) {
			continue
		}
		if before, known := shown[e.Lane]; known && before == e.Skew {
			continue
		}
		shown[e.Lane] = e.Skew
		t.count(e.Lane, "clock ahead of simulated time", "ns", "clock", e.Time, int64(e.Skew))
	}
}
