// Package model has the sequential lock specifications that a user can name, and checks histories against them.
package model

import (
	"encoding/binary"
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
	Leased    bool  // a hold can expire one lease after its latest acquire or renewal took effect
	Punctual  bool  // it expires exactly then
}

// Detail is what some models need to know about an operation beyond its step.
type Detail struct {
	Token                   int64
	HasToken                bool
	Called, Returned, Lease time.Duration
	Deadline                time.Duration // as the lock stated it; 0 = none
}

// State is the state of any model. It is comparable.
type State struct {
	linearizability.State
	Highest      int64 // of the tokens so far, if AnyToken is set
	AnyToken     bool
	holdHasToken bool
	permits      string // the sorted holders, four bytes each
	timing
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
		d.Returned = never
	}
	if m.Leased {
		states = m.nextWithLease(s, o, d, x.Lenient && x.Return != linearizability.None)
		if x.Return != linearizability.None {
			return states
		}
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
		s.holdHasToken = false
	case !m.Fenced || !acquires || !d.HasToken:
	case s.holdHasToken:
		legal = legal && d.Token == s.Highest
	default:
		legal = legal && (!s.AnyToken || d.Token > s.Highest)
		s.Highest, s.AnyToken, s.holdHasToken = d.Token, true, true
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
