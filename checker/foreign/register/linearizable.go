// Package register checks the linearizability of register and key-value histories.
package register

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	read     = "read"
	cas      = "cas"
	get      = "get"
	put      = "put"
	appendTo = "append"
)

// DefaultSteps is the search budget per key.
const DefaultSteps = 1 << 20

// Model has what the tools' models of a register disagree on. The zero value is Porcupine's.
type Model struct {
	Initial      string // of each key; "" for none
	NilIsUnknown bool   // a read of nil is always legal
}

// Linearizable checks a history within a budget of steps per key. Zero means DefaultSteps.
func (m Model) Linearizable(h *history.History, object foreign.Object, steps int) checker.Verdict {
	v := checker.Verdict{Property: checker.Linearizability, Result: checker.Unknown}
	if steps <= 0 {
		steps = DefaultSteps
	}
	if err := h.Validate(); err != nil {
		v.GaveUp, v.Why = true, "the history is not well-formed: "+err.Error()
		return v
	}
	parts, err := m.divide(h, object)
	if err != nil {
		v.GaveUp, v.Why = true, err.Error()
		return v
	}
	calls, undecided := 0, parts
	// A violation is often found quickly, so every key gets a few steps before any gets more.
	for limit := min(steps, firstSteps); len(undecided) > 0; limit = min(steps, limit*16) {
		var left []*part
		for _, p := range undecided {
			switch p.judge(limit) {
			case checker.Violated:
				return p.violation(h, limit)
			case checker.Unknown:
				left = append(left, p)
			default:
				calls += len(p.calls)
			}
		}
		undecided = left
		if limit == steps {
			break
		}
	}
	switch {
	case len(undecided) > 0:
		v.GaveUp = true
		v.Why = fmt.Sprintf("no result within %d steps for %d of %d keys", steps, len(undecided), len(parts))
	case calls == 0:
		v.Why = fmt.Sprintf("no call of a %s returned", object)
	default:
		v.Result = checker.Holds
		v.Why = fmt.Sprintf("every key is linearizable: %s, %s", quantity.Plural(calls, "operation"),
			quantity.Plural(len(parts), "key"))
	}
	return v
}

const firstSteps = 1 << 12

// call is one operation and its result.
type call struct {
	f, argument, other string // other is what a cas writes
	answer             string
	outcome            history.Type // OK, Fail of a cas that found another value, Info
	process            int
	from, to           int // positions of call and return, to is math.MaxInt while open
}

// part is the history of one key.
type part struct {
	key, initial string
	calls        []call
}

// divide partitions a history by key. It drops calls that had no effect and observed nothing.
func (m Model) divide(h *history.History, object foreign.Object) ([]*part, error) {
	byKey := make(map[string]*part)
	open := make(map[int]call)
	keep := func(key string, c call) {
		if byKey[key] == nil {
			byKey[key] = &part{key: key, initial: m.Initial}
		}
		byKey[key].calls = append(byKey[key].calls, c)
	}
	for i := range h.Events {
		e := &h.Events[i]
		if e.Process < 0 {
			continue
		}
		c, called := open[e.Process]
		if e.Type == history.Invoke {
			c, err := newCall(e, i, object)
			if err != nil {
				return nil, err
			}
			open[e.Process] = c
			continue
		}
		if !called {
			continue
		}
		delete(open, e.Process)
		c.outcome = e.Type
		if e.Type != history.Info {
			c.to = i
		}
		c.answer = e.Value
		if e.Type == history.Fail && (c.f != cas || e.Inconclusive) {
			continue
		}
		if m.NilIsUnknown && c.f == read && c.answer == "" {
			continue
		}
		keep(e.Key, c)
	}
	for _, c := range open { // order-free: the calls are sorted below
		keep(h.Events[c.from].Key, c)
	}
	parts := make([]*part, 0, len(byKey))
	for _, p := range byKey { // order-free: the parts are sorted below
		slices.SortFunc(p.calls, func(a, b call) int { return a.from - b.from })
		parts = append(parts, p)
	}
	slices.SortFunc(parts, func(a, b *part) int { return strings.Compare(a.key, b.key) })
	return parts, nil
}

func newCall(e *history.Event, position int, object foreign.Object) (call, error) {
	c := call{
		f: e.F, argument: e.Value, process: e.Process, from: position, to: math.MaxInt, outcome: history.Info,
	}
	known := []string{read, history.Write, cas}
	if object == foreign.KeyValue {
		known = []string{get, put, appendTo}
	}
	if !slices.Contains(known, e.F) {
		return call{}, fmt.Errorf("event %d calls %s: a %s supports %s", e.Index, e.F, object, strings.Join(known, ", "))
	}
	if e.F != cas {
		return c, nil
	}
	var ok bool
	if c.argument, c.other, ok = foreign.Pair(e.Value); !ok {
		return call{}, fmt.Errorf("event %d calls cas with %q: want the old and the new value, [3 4]", e.Index, e.Value)
	}
	return c, nil
}

// next returns the value after a call, and whether the call's result is legal.
func (c *call) next(value string) (string, bool) {
	unknown := c.outcome == history.Info
	switch c.f {
	case read, get:
		return value, unknown || c.answer == value
	case history.Write, put:
		return c.argument, true
	case appendTo:
		return value + c.argument, true
	default:
		fits := c.argument == value
		if fits {
			value = c.other
		}
		return value, unknown || fits == (c.outcome == history.OK)
	}
}

// violation reports the return that ends the shortest illegal prefix.
func (p *part) violation(h *history.History, steps int) checker.Verdict {
	var returns []int
	for i := range p.calls {
		if p.calls[i].to != math.MaxInt {
			returns = append(returns, i)
		}
	}
	slices.SortFunc(returns, func(a, b int) int { return p.calls[a].to - p.calls[b].to })
	low, high := 0, len(returns)-1
	for low < high {
		middle := (low + high) / 2
		if p.until(p.calls[returns[middle]].to).judge(steps) == checker.Violated {
			high = middle
		} else {
			low = middle + 1
		}
	}
	c := &p.calls[returns[high]]
	from, to := &h.Events[c.from], &h.Events[c.to]
	where := ""
	if p.key != "" {
		where = fmt.Sprintf(" of %q", p.key)
	}
	why := fmt.Sprintf("no linearization explains event %d: %s%s returned %s %q", to.Index, to.F, where,
		to.Type, visible.Short(to.Value))
	return checker.Verdict{
		Property: checker.Linearizability, Result: checker.Violated, Why: why, Found: 1,
		Violations: []checker.Violation{{
			Kind: KindUnexplained, Key: p.key, Events: []int64{from.Index, to.Index}, From: from.Time, To: to.Time,
			Processes: []int{c.process}, Nodes: []string{from.Node}, Text: why,
		}},
	}
}

// KindUnexplained is the kind of violation that Linearizable reports.
const KindUnexplained = "unexplained-answer"

// until returns the prefix up to a position. Calls that had not returned by then have an unknown outcome.
func (p *part) until(position int) *part {
	shorter := &part{key: p.key, initial: p.initial}
	for _, c := range p.calls {
		if c.from > position {
			break
		}
		if c.to > position {
			c.to, c.outcome = math.MaxInt, history.Info
		}
		shorter.calls = append(shorter.calls, c)
	}
	return shorter
}
