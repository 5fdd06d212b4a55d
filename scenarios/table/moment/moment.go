// Package moment lists the points in a client's use of a lock at which a fault can be injected.
package moment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Actor is the client that meets the fault.
const Actor = "c1"

// Phase is a part of the actor's first turn at the lock.
type Phase string

// The phases. Those that have requests are named as in the fault grammar.
const (
	Acquire Phase = "acquire"
	Wait    Phase = "wait"
	Work    Phase = "work"
	Renewal Phase = "renewal"
	WorkEnd Phase = "work-end"
	Release Phase = "release"
	CleanUp Phase = "clean-up"
)

// Phases lists them in the order of a turn.
var Phases = []Phase{Acquire, Wait, Work, Renewal, WorkEnd, Release, CleanUp}

// Times are the moments that are no requests.
var Times = []Moment{{Phase: Wait}, {Phase: Work}, {Phase: WorkEnd}}

// Moment is a request of a phase, or the time of the wait or of the work.
type Moment struct {
	Phase Phase
	// Number counts the requests of the phase from 1; 0 for one of the Times.
	Number int `json:",omitempty"`
	// Everywhere means the request with that number to each of several servers.
	Everywhere bool `json:",omitempty"`
}

const everywhereSuffix = "-everywhere"

// String is a name such as "work" or "acquire-2".
func (m Moment) String() string {
	name := string(m.Phase)
	if m.Number > 0 {
		name += "-" + strconv.Itoa(m.Number)
	}
	if m.Everywhere {
		name += everywhereSuffix
	}
	return name
}

// Parse reads what String writes.
func Parse(name string) (m Moment, valid bool) {
	rest, everywhere := strings.CutSuffix(name, everywhereSuffix)
	m = Moment{Phase: Phase(strings.TrimRight(rest, "-0123456789")), Everywhere: everywhere}
	if slices.Contains(Times, Moment{Phase: m.Phase}) {
		return m, name == string(m.Phase)
	}
	number, err := strconv.Atoi(strings.TrimPrefix(rest, string(m.Phase)+"-"))
	m.Number = number
	return m, err == nil && number > 0 && slices.Contains(Phases, m.Phase) && m.String() == name
}

// RequestOfTurn selects the moment's request in the fault grammar. Turns count from 1.
func (m Moment) RequestOfTurn(turn int) string {
	request := fmt.Sprintf("request #%d of %s #%d of %s", m.Number, m.Phase, turn, Actor)
	if m.Phase == Renewal || m.Phase == CleanUp { // each of these counts as a call of its own
		request = fmt.Sprintf("%s #%d of %s", m.Phase, m.Number, Actor)
	}
	if m.Everywhere {
		request += " to server"
	}
	return request
}
