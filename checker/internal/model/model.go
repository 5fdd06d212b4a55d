// Package model has the sequential lock specifications that a user can name, and checks histories against them.
package model

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// Model is a sequential specification. The zero value is a reentrant lock that only its owner can release.
type Model struct {
	Levels    int32 // limit on the hold count; 0 = none
	Permits   int   // above 0 it is a semaphore
	Anonymous bool  // any client can release
	Fenced    bool  // tokens rise between holds and stay equal within one
	Takeover  bool  // an acquire can replace the hold of one of its Owners
	Timed     bool  // a hold expires one lease after its acquire took effect
}

// Detail is what some models need to know about an operation beyond its step.
type Detail struct {
	Token                   int64 // 0 = unknown
	Called, Returned, Lease time.Duration
}

// State is the state of any model. It is comparable.
type State struct {
	linearizability.State
	Token, Highest int64
	permits        string // the sorted holders, four bytes each

	// The hold began between from and until, and no later operation takes effect before now. All constraints are lower
	// bounds on differences of times, so if any times fit, the earliest do.
	lease, from, until, now time.Duration
}

var free = State{State: linearizability.Free}

// Holders lists the clients that hold the lock, once per permit.
func (s State) Holders() (clients []int) {
	if s.Owner != linearizability.Nobody {
		return []int{int(s.Owner)}
	}
	for word := range slices.Chunk([]byte(s.permits), 4) {
		clients = append(clients, int(binary.BigEndian.Uint32(word)))
	}
	return clients
}

// next returns the states that a step can lead to, none if it is illegal.
func (m Model) next(s State, x *linearizability.Step, d Detail) (states []State) {
	o := x.Operation
	o.Lenient = false
	if x.Return == linearizability.None {
		d.Returned = math.MaxInt64
	}
	if m.Timed {
		states = m.timed(s, o, d)
	} else if next, legal := m.step(s, o, d); legal {
		states = []State{next}
	}
	if len(states) == 0 && x.Lenient {
		return []State{s}
	}
	return states
}

func (m Model) step(s State, o linearizability.Operation, d Detail) (next State, legal bool) {
	acquires := o.Action == linearizability.Acquire
	switch {
	case m.Permits > 0:
		return m.semaphore(s, o)
	case m.Anonymous && o.Action == linearizability.Deny:
		return s, true
	case m.Anonymous:
		o.Client = 0
	case m.Takeover && acquires && slices.Contains(o.Owners, s.Owner):
		s = free
	}
	s.State, legal = linearizability.Lock{Exclusive: m.Levels > 0 && s.Count >= m.Levels}.Take(s.State, &o)
	switch {
	case s.Count == 0:
		s.Token = 0
	case m.Fenced && acquires && d.Token != 0 && d.Token != s.Token:
		legal = legal && s.Token == 0 && d.Token > s.Highest
		s.Token, s.Highest = d.Token, d.Token
	}
	return s, legal
}

func (m Model) semaphore(s State, o linearizability.Operation) (State, bool) {
	holders := s.Holders()
	i, holds := slices.BinarySearch(holders, int(o.Client))
	switch full := len(holders) >= m.Permits; {
	case o.Action == linearizability.Acquire && !full:
		s.permits = s.permits[:4*i] + string(binary.BigEndian.AppendUint32(nil, uint32(o.Client))) + s.permits[4*i:]
	case o.Action == linearizability.Release && holds:
		s.permits = s.permits[:4*i] + s.permits[4*i+4:]
	default:
		return s, o.Action == linearizability.Refuse && full || o.Action == linearizability.Deny && !holds
	}
	return s, true
}

// timed takes a step both before and after the expiry of the current hold, where time allows.
func (m Model) timed(s State, o linearizability.Operation, d Detail) (states []State) {
	s.now, s.until = max(s.now, d.Called), min(s.until, d.Returned)
	cases := []State{s}
	if s.lease > 0 {
		cases[0].from = max(s.from, s.now-s.lease+1)
		cases = append(cases, State{State: linearizability.Free, now: max(s.now, s.from+min(s.lease, math.MaxInt64-s.from))})
	}
	for _, before := range cases {
		next, legal := m.step(before, o, d)
		switch {
		case !legal || before.now > d.Returned || before.from > before.until:
			continue
		case o.Action == linearizability.Acquire:
			next.lease, next.from, next.until = d.Lease, next.now, d.Returned
		case next.Count == 0:
			next.lease, next.from, next.until = 0, 0, 0
		}
		states = append(states, next)
	}
	return states
}
