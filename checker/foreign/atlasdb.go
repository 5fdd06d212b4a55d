package foreign

import (
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// answered interprets a return in AtlasDB's lock test. Nearly all are ok, and the value has the outcome: a token or
// nothing for lock and refresh, true or false for unlock. A client keeps one token per lock, so a new one ends the
// previous hold.
func (m *importer) answered(e, call *entry) error {
	e.Key = call.Key
	hold := tenure{e.Process, e.Key}
	if e.Type != history.OK {
		m.entries = append(m.entries, e)
		return nil
	}
	if e.value.kind != text {
		return e.fault("value: want a token, true, false or \"\", found %q", visible.Short(e.Value))
	}
	switch e.F {
	case history.Acquire:
		if e.Value == "" {
			e.Type, e.Error = history.Fail, "no token"
			break
		}
		if m.held[hold] {
			m.assume("a new token ends the client's previous hold of that lock")
			m.entries = append(m.entries, m.lost(e))
		}
		m.held[hold] = true
	case history.Release:
		freed, err := strconv.ParseBool(e.Value)
		if err != nil {
			return e.fault("value: want true or false from unlock, found %q", visible.Short(e.Value))
		}
		if !freed {
			e.Type, e.Error = history.Fail, "not held"
		}
		delete(m.held, hold)
	case history.Extend:
		if e.Value == "" {
			e.Type, e.Error = history.Fail, "not held"
			m.assume(failedRenewal)
			delete(m.held, hold)
		}
	}
	m.entries = append(m.entries, e)
	return nil
}

// lost makes the event that ends a client's hold at e. Events are renumbered later.
func (m *importer) lost(e *entry) *entry {
	return &entry{line: e.line, indexed: e.indexed, timed: e.timed, Event: history.Event{
		Index: e.Index, Time: e.Time, Process: e.Process, Type: history.Info, F: history.Lost, Key: e.Key, Value: e.Value,
	}}
}
