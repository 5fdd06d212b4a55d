package foreign

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// DefaultLock names the lock of operations without a key.
const DefaultLock = "lock"

// step separates the events of a file without times.
const step = time.Millisecond

// importer builds a history from a file's operations.
type importer struct {
	format  Format
	unit    time.Duration // of its times; 0 = not given
	limit   int
	entries []*entry
	calls   map[int]*entry  // open calls by process
	crashed map[int]bool    // processes
	held    map[tenure]bool // AtlasDB's tokens
	index   int64           // of the entry before
	assumed Assumptions
	keys    []string // unknown ones that were noted
	ignored []history.Ignored
}

// tenure identifies a process's hold of a lock.
type tenure struct {
	process int
	lock    string
}

func newImporter(format Format) *importer {
	return &importer{
		format: format, calls: make(map[int]*entry), crashed: make(map[int]bool), held: make(map[tenure]bool), index: -1,
		limit: textfile.MaxEvents(),
	}
}

func (m *importer) assume(text string) { m.assumed.add(Remark, text) }

// maxNoted bounds the unknown operations, and the unknown keys, that are listed one by one.
const maxNoted = 20

// ignore notes the first use of an unknown operation.
func (m *importer) ignore(e *entry) {
	switch {
	case slices.ContainsFunc(m.ignored, func(i history.Ignored) bool { return i.Operation == e.F }):
	case len(m.ignored) < maxNoted:
		m.ignored = append(m.ignored, history.Ignored{Line: e.line, Operation: e.F})
	default:
		m.assume("further unknown operations are not checked")
	}
}

// ignoreKeys notes the first use of each unknown key, which may be a misspelled field.
func (m *importer) ignoreKeys(e *entry) {
	for _, key := range e.unknown {
		if m.format != AtlasDB || key != "query-params" {
			m.noteOnce(key, Remark, fmt.Sprintf(ignoredKey, e.line, key))
		}
	}
}

// noteOnce notes an assumption about a key or a value, unless it has one.
func (m *importer) noteOnce(about string, kind AssumptionKind, text string) {
	switch {
	case slices.Contains(m.keys, about):
	case len(m.keys) < maxNoted:
		m.keys = append(m.keys, about)
		m.assumed.add(kind, text)
	default:
		m.assume("further unknown keys and values are ignored")
	}
}

// timeKey matches what other recorders call the time of an event, and slips in typing it.
var timeKey = regexp.MustCompile(
	`time|stamp|epoch|nanos|micros|millis|^(t|ts|at|when|date|[num]s|t[ime]{2,4})$|^ts?[-_]|[-_](ts|at)$`)

// resemblesTime reports whether an unknown key may hold the time. To ignore it would order the events by line, which
// can hide an overlap.
func resemblesTime(key string) bool {
	return timeKey.MatchString(strings.ReplaceAll(strings.ToLower(key), "timeout", ""))
}

func (m *importer) add(v *value, line int) error {
	e, err := newEntry(v, line, m.unit)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(e.unknown, resemblesTime); i >= 0 && !e.timed {
		return e.fault(`%.60q is not "time": rename it, or remove it to check the events in the order of the file`,
			e.unknown[i])
	}
	m.ignoreKeys(e)
	defer func() { e.value, e.unknown = nil, nil }() // a parsed value takes many times the memory of its text
	if len(m.entries) >= m.limit {
		return e.fault("%v", textfile.TooManyEvents())
	}
	if err := m.ordered(e); err != nil {
		return err
	}
	if e.Process >= 0 {
		m.nameOperation(e)
	}
	switch {
	case e.Process == history.ProcessFault:
		m.fault(e)
	case e.Process == history.ProcessServer, e.F == history.Applied:
	case m.crashed[e.Process] && e.Type == history.Invoke:
		return e.fault("process %d calls %s after its crash: a restarted client needs a new process", e.Process, e.F)
	case e.F == history.Crash && e.Type == history.Info:
		m.crashed[e.Process] = true
		delete(m.calls, e.Process)
	case e.StandsAlone() && e.Type == history.Info:
		e.Key = cmp.Or(e.Key, DefaultLock)
	default:
		return m.client(e)
	}
	m.entries = append(m.entries, e)
	return nil
}

// ordered checks that indices rise, and that either all operations have an index and a time or none does.
func (m *importer) ordered(e *entry) error {
	if len(m.entries) > 0 {
		const want = "one operation has %s and another has none: want it in all or in none"
		first := m.entries[0]
		if first.indexed != e.indexed {
			return e.fault(want, "an index")
		}
		if first.timed != e.timed {
			return e.fault(want, "a time")
		}
	}
	if e.indexed {
		if e.Index <= m.index {
			return e.fault("index %d comes after index %d: indices must rise", e.Index, m.index)
		}
		m.index = e.Index
	}
	if e.Time < 0 {
		return e.fault("time %s: want 0 or more", m.written(e.Time))
	}
	return nil
}

// fault turns a nemesis operation into a fault, unless picklock wrote it.
func (m *importer) fault(e *entry) {
	switch e.F {
	case history.FaultApplied, history.Healed, history.WorkloadEnd, history.LeaseClock, history.Abort, history.Unsupported,
		history.Allowance, history.Probe:
		return
	}
	e.Command = e.F
	if e.Value != "" {
		e.Command += " " + e.Value
	}
	e.F = history.FaultApplied
	e.Type = history.Info
}

// client adds a call or a return.
func (m *importer) client(e *entry) error {
	call := m.calls[e.Process]
	if !locks(e.F) && e.F != history.Write && e.F != history.Crash {
		m.ignore(e)
		if m.format != AtlasDB && resemblesRenewal(e.F) {
			m.noteAsRenewal(e, call)
		}
	}
	if e.Type == history.Invoke {
		if call != nil {
			return e.fault("process %d calls %s while its %s of line %d has not returned", e.Process, e.F, call.F,
				call.line)
		}
		m.calls[e.Process] = e
		m.object(e)
		if m.format == AtlasDB && e.Key == "" {
			return e.fault("value: want the name of a lock, found %q", visible.Short(e.Value))
		}
		m.entries = append(m.entries, e)
		return nil
	}
	switch {
	case m.crashed[e.Process]: // a late return
	case call == nil:
		return e.fault("process %d returns %s without a call", e.Process, e.F)
	case call.F != e.F:
		return e.fault("process %d returns %s but called %s in line %d", e.Process, e.F, call.F, call.line)
	case e.timed && e.Time < call.Time:
		return e.fault("process %d returns %s at time %s, before the call of line %d at %s", e.Process, e.F,
			m.written(e.Time), call.line, m.written(call.Time))
	case e.Key != "" && e.Key != call.Key:
		return e.otherKey(call)
	}
	delete(m.calls, e.Process)
	return m.returned(e, call)
}

func (e *entry) otherKey(call *entry) error {
	return e.fault("process %d returns %s of %q but called it on %q in line %d", e.Process, e.F, e.Key, call.Key,
		call.line)
}

// object sets the key of a call.
func (m *importer) object(e *entry) {
	if m.format == AtlasDB {
		if e.Key == "" && e.value.kind == text {
			e.Key, e.Value = e.Value, ""
		}
		return
	}
	if !locks(e.F) {
		return
	}
	m.readValue(e, nil)
	if e.Key == "" {
		e.Key = DefaultLock
		m.assumed.add(OneLock, "all operations without a key are on one lock, named "+DefaultLock)
	}
}

// returned adds a return, which need not repeat the key of its call. The call is nil after a crash.
func (m *importer) returned(e, call *entry) error {
	if call == nil {
		m.entries = append(m.entries, e)
		return nil
	}
	if m.format == AtlasDB {
		m.classifyFailure(e)
		return m.answered(e, call)
	}
	if v := e.value; v.kind == keyword && e.Error == "" && e.Type != history.OK && e.Value != call.Value {
		e.Error, e.Value, e.value = v.text, "", &value{} // as in :info :write :timed-out
	}
	m.classifyFailure(e)
	if locks(e.F) {
		m.readValue(e, call)
		if e.pair && call.pair && e.Key == "" && e.name != call.Key {
			e.Key = e.name
			return e.otherKey(call)
		}
		e.ZeroToken = e.ZeroToken || e.zeroToken && e.Token == 0 && acquires(e.F) && e.Type == history.OK
		if e.name != "" && e.name != call.Key {
			m.noteOnce("receipt", IgnoredName, fmt.Sprintf(ignoredReceipt, e.line, visible.Short(e.name)))
		}
	}
	e.Key = call.Key
	m.entries = append(m.entries, e)
	return nil
}

func (m *importer) recording() (*Recording, error) {
	if len(m.entries) == 0 {
		return nil, fmt.Errorf("it has no operations")
	}
	if err := m.sort(); err != nil {
		return nil, err
	}
	m.splitRegisters()
	h := history.History{Events: make([]history.Event, len(m.entries)), Ignored: m.ignored}
	h.Header.Schema = history.Schema
	origins := make([]origin, len(m.entries))
	for i, e := range m.entries {
		h.Events[i] = e.Event
		origins[i] = origin{e.line, e.name, e.namedKey, e.leases, e.asRenewal}
	}
	m.entries = nil
	r := newRecording(h, m.format, m.assumed)
	r.origins, r.timeUnit = origins, m.unit
	r.redeemReceipts()
	return r, h.Validate()
}

// sort orders the events by time, stably. Test suites read the clock before they log, so lines can be slightly out of
// order.
func (m *importer) sort() error {
	numbered, timed := m.entries[0].indexed, m.entries[0].timed
	if !timed {
		m.assumed.add(NoTimes, "no times are known: events are shown a millisecond apart, in the order of the file")
		for i, e := range m.entries {
			e.Time = time.Duration(i) * step
		}
	}
	earlier := func(a, b *entry) int { return int(min(max(a.Time-b.Time, -1), 1)) }
	if !slices.IsSortedFunc(m.entries, earlier) {
		last := make(map[int]*entry)
		for _, e := range m.entries {
			if before := last[e.Process]; e.Process >= 0 && before != nil && e.Time < before.Time {
				return e.fault("process %d is at time %s, and was at %s in line %d", e.Process, m.written(e.Time),
					m.written(before.Time), before.line)
			}
			last[e.Process] = e
		}
		slices.SortStableFunc(m.entries, earlier)
		numbered = false
		m.assume("events were sorted by time and renumbered")
	}
	if !m.entries[0].indexed && orderTies(m.entries) {
		m.assume(`events of one time are concurrent, and were renumbered; an "index" keeps them in order`)
	}
	if !numbered || !m.dense() {
		m.number()
	}
	return nil
}

// number renumbers the events and the references to them.
func (m *importer) number() {
	moved := make(map[int64]int64)
	for i, e := range m.entries {
		moved[e.Index] = int64(i)
		e.Index = int64(i)
	}
	for _, e := range m.entries {
		if e.Call != 0 {
			e.Call = moved[e.Call]
		}
	}
}

// dense reports whether the indices still rise after events were inserted.
func (m *importer) dense() bool {
	for i, e := range m.entries {
		if i > 0 && e.Index <= m.entries[i-1].Index {
			return false
		}
	}
	return true
}
