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
	"github.com/picklock-dev/picklock/faults/faultkind"
)

// Never is the end of a fault whose duration is not known.
const Never time.Duration = math.MaxInt64

// Effect is what a fault does to the clients that it reaches.
type Effect = faultkind.Effect

// The effects.
const (
	Unknown   = faultkind.Unknown
	Freezes   = faultkind.Freezes
	SetsClock = faultkind.SetsClock
	Drifts    = faultkind.Drifts
	Cancels   = faultkind.Cancels
	Obstructs = faultkind.Obstructs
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
func (i Impact) ChangesClock() bool { return i.Effect.ChangesClock() }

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
	row := faultkind.Named(f.Kind)
	i.Kind, i.Effect, i.To = f.Kind, r.effect(row, e.Node), r.end(position)
	i.Cleared = i.To + f.By
	if f.Kind == history.FaultDrop { // TCP doubles its wait, which for a dial begins at a second
		i.Cleared += i.To - i.From + time.Second
	}
	i.OnServer = len(i.clients) == 0 || f.Kind == history.FaultExpireSession
	i.MayChangeData = i.OnServer && row.Data != faultkind.Kept
	i.ResetsConnections = f.Kind == history.FaultDown && i.OnServer && e.Node != timeServer
	i.Noticed = row.Has(faultkind.BreaksConnection) && !f.Silent
	return i
}

// effect is Obstructs for a kind without a row, and for a frozen server, which is unavailable to its clients.
func (r reader) effect(row *faultkind.Row, machine string) Effect {
	if row.Effect == Unknown || row.Effect == Freezes && !r.isClient(machine) {
		return Obstructs
	}
	return row.Effect
}

// end is when the fault at a position ended. The heal ends all but a stall.
func (r reader) end(position int) time.Duration {
	e := &r.Events[position]
	end := e.Time + e.Fault.For
	if faultkind.Named(e.Fault.Kind).Effect == Drifts || lastsWholeRun(e.Fault) {
		end = r.Events[len(r.Events)-1].Time
	}
	if r.healed > position && endsAtHeal(e.Fault.Kind) {
		return min(end, r.Events[r.healed].Time)
	}
	return end
}
