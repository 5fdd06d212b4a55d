// Package impact says what each fault of a history did: whom it reached, for how long, and with what effect.
//
// Rules, causes, warnings and levels read these records, and never the events of faults. Histories of the first
// releases have only the text of a fault. They are brought into the same form here, with the effect Unknown.
//
// For example, "cut c1-redis for 3s" at 10 s reaches c1 and no other client. Its effect is Obstructs, from 10 s until
// 13 s or the heal. "down redis for 3s" has the same effect on every client.
package impact

import (
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Never is the end of a fault whose duration is not known.
const Never time.Duration = math.MaxInt64

// Effect is what a fault does to the clients that it reaches.
type Effect int

// The effects.
const (
	// Unknown can be any of the others, for any length of time.
	Unknown Effect = iota
	// Freezes stops a client's code, or a part of it such as its timers.
	Freezes
	// SetsClock changes what a clock shows.
	SetsClock
	// Drifts changes the rate of a clock, so that a renewal can come late.
	Drifts
	// Cancels ends the context of a call.
	Cancels
	// Obstructs keeps requests from being served, by a fault of the network, a server or the client's process.
	Obstructs
)

// Impact is what one fault did.
type Impact struct {
	// Position is that of its event, and Machine the one that it was injected into.
	Position int
	Machine  string
	// Kind of an Unknown fault is only what the first word of its text suggests, or empty.
	Kind   history.FaultKind
	Effect Effect
	// From and To bound the time in which it was in force. By Cleared, the messages that it delayed have arrived.
	From, To, Cleared time.Duration
	// OnServer says that it was not confined to clients and their links.
	OnServer bool
	// MayChangeData says that a server may afterwards have other data than the recorded writes have left.
	MayChangeData bool
	// ResetsConnections says that a server of the lock went down, so that a later write can fail without a request.
	ResetsConnections bool
	// Noticed says that it lost a message, and the client got an error at once.
	Noticed bool

	clients []string // that it is confined to
}

// ChangesClock reports whether the fault changed the reading or the rate of a clock.
func (i Impact) ChangesClock() bool { return i.Effect == SetsClock || i.Effect == Drifts }

// InForceSince reports whether the fault can still have acted at a time or later. A wrong clock stays wrong.
func (i Impact) InForceSince(t time.Duration) bool { return i.ChangesClock() || i.Cleared >= t }

// List has impacts in the order of their events.
type List []Impact

// Before keeps those before a position.
func (l List) Before(position int) List {
	return l[:sort.Search(len(l), func(k int) bool { return l[k].Position >= position })]
}

// Between keeps those from one position to before another.
func (l List) Between(from, to int) List {
	l = l.Before(to)
	return l[len(l.Before(from)):]
}

// Until keeps those that had begun by a time, also in the same instant.
func (l List) Until(t time.Duration) List {
	return l[:sort.Search(len(l), func(k int) bool { return l[k].From > t })]
}

// Reaching keeps those that were injected into a client machine, its links or the servers.
func (l List) Reaching(client string) List {
	elsewhere := func(i Impact) bool {
		return slices.ContainsFunc(i.clients, func(other string) bool { return other != client })
	}
	if !slices.ContainsFunc(l, elsewhere) {
		return l // a history can have a thousand machines
	}
	return slices.DeleteFunc(slices.Clone(l), elsewhere)
}

// Has reports whether one of them passes a test.
func (l List) Has(test func(Impact) bool) bool { return slices.ContainsFunc(l, test) }

// Of reads the faults of a history. isClient knows the machines that made calls.
func Of(h *history.History, isClient func(machine string) bool) (all List, ends []EarlyEnd) {
	r := reader{History: h, isClient: isClient, healed: -1}
	var positions []int
	for i := range h.Events {
		switch e := &h.Events[i]; {
		case e.ByClient():
		case e.F == history.FaultApplied:
			positions = append(positions, i)
		case e.F == history.LeaseClock:
			ends = append(ends, r.earlyEnd(e))
		case e.F == history.Healed:
			r.healed = i
		}
	}
	for _, i := range positions {
		all = append(all, r.impact(i))
	}
	return all, ends
}

type reader struct {
	*history.History

	isClient func(string) bool
	healed   int // the position of the last heal
}

// timeServer is the name of that machine in every scenario. It keeps no data.
const timeServer = "timeserver"

// keepData are the faults of a server after which its data is what the recorded writes have left.
var keepData = []history.FaultKind{
	history.FaultPause, history.FaultDown, history.FaultCut, history.FaultSlow, history.FaultLoading, history.FaultBusy,
	history.FaultOutOfMemory, history.FaultNoReplicas, history.FaultMisconf, history.FaultClusterDown,
}

// untypedKinds are those that the text of a fault tells, by its first word.
var untypedKinds = map[string]history.FaultKind{
	"pause": history.FaultPause, "clock": history.FaultClockStep, "starve": history.FaultStarveTimers,
}

func (r reader) impact(position int) Impact {
	e := &r.Events[position]
	i, f := Impact{Position: position, Machine: e.Node, From: e.Time}, e.Fault
	if f == nil {
		word, _, _ := strings.Cut(e.Command, " ")
		i.Kind, i.To, i.Cleared, i.OnServer, i.MayChangeData = untypedKinds[word], Never, Never, true, true
		return i
	}
	for _, machine := range []string{e.Node, f.From, f.To} {
		if machine != "" && r.isClient(machine) {
			i.clients = append(i.clients, machine)
		}
	}
	i.Kind, i.Effect, i.To = f.Kind, r.effect(e), r.end(position)
	i.Cleared = i.To + f.By
	i.OnServer = len(i.clients) == 0 || f.Kind == history.FaultExpireSession
	i.MayChangeData = i.OnServer && !slices.Contains(keepData, f.Kind)
	i.ResetsConnections = f.Kind == history.FaultDown && i.OnServer && e.Node != timeServer
	i.Noticed = (f.Kind == history.FaultLoseRequest || f.Kind == history.FaultLoseReply) && !f.Silent
	return i
}

func (r reader) effect(e *history.Event) Effect {
	switch kind := e.Fault.Kind; kind {
	case history.FaultPause, history.FaultStall, history.FaultStarveTimers, history.FaultReorderTimers:
		if r.isClient(e.Node) { // to its clients, a frozen server is unavailable
			return Freezes
		}
	case history.FaultCancelCall, history.FaultCancelCaller:
		return Cancels
	case history.FaultClockDrift:
		return Drifts
	default:
		if kind.SetsClock() {
			return SetsClock
		}
	}
	return Obstructs
}

// end is when the fault at a position ended. The heal ends all but a stall.
func (r reader) end(position int) time.Duration {
	e := &r.Events[position]
	end := e.Time + e.Fault.For
	if e.Fault.Kind == history.FaultClockDrift {
		end = r.Events[len(r.Events)-1].Time
	}
	if r.healed > position && endsAtHeal(e.Fault.Kind) {
		return min(end, r.Events[r.healed].Time)
	}
	return end
}
