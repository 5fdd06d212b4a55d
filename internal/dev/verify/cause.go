package verify

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Cause reports the clauses that the record of a run does not support.
func Cause(tl *timeline.Timeline, log *evidence.Log, clauses []cause.Clause) error {
	var all []error
	for i, c := range clauses {
		if why := newClaim(tl, log, c).refute(); why != "" {
			all = append(all, fmt.Errorf("clause %d (%s): %s", i+1, c.Fact, why))
		}
	}
	return errors.Join(all...)
}

// claim is a clause, with the entries that it cites as they were recorded.
type claim struct {
	cause.Clause
	record

	holds          []checker.Claim
	request, other *evidence.Entry
	// by made the clause's Value; made is its change of that key.
	by         *evidence.Entry
	store, key string
	made       evidence.Change
}

func newClaim(tl *timeline.Timeline, log *evidence.Log, clause cause.Clause) claim {
	c := claim{Clause: clause, record: record{log.Aligned(tl.History), log}, holds: checker.Claims(tl)}
	if clause.Request != nil {
		c.request = clause.Request.Entry
	}
	if clause.Other != nil {
		c.other = clause.Other.Entry
	}
	if v := clause.Value; v != nil {
		c.by, c.store, c.key = v.By.Entry, v.Store, v.Key
		if v.Field != "" {
			c.narrow(v.Field)
		}
		c.made = change(c.by, c.key)
	}
	return c
}

// narrow replaces the record by a copy in which one field stands for the clause's hash.
func (c *claim) narrow(field string) {
	log := *c.log
	log.Entries = slices.Clone(log.Entries)
	for i := range log.Entries {
		e := &log.Entries[i]
		e.Changes = slices.Clone(e.Changes)
		for k, x := range e.Changes {
			if x.Key == c.key {
				e.Changes[k].Before, e.Changes[k].After = x.Before.Field(field), x.After.Field(field)
			}
		}
	}
	for _, cited := range []**evidence.Entry{&c.request, &c.other, &c.by} {
		if i := c.position(*cited); i >= 0 {
			*cited = &log.Entries[i]
		}
	}
	c.log = &log
}

// refute says why the clause is not true; "" if it is.
func (c claim) refute() (why string) {
	defer func() {
		if recover() != nil {
			why = "it lacks a field that its fact needs"
		}
	}()
	for _, e := range []*evidence.Entry{c.request, c.other, c.by} {
		if e != nil && c.position(e) < 0 && !c.isHandshake(e) {
			return "it cites an entry that is not on record"
		}
	}
	var check func(claim) bool
	for _, table := range []map[cause.Fact]func(claim) bool{checks, functionChecks, flawChecks} {
		if table[c.Fact] != nil {
			check = table[c.Fact]
		}
	}
	switch {
	case check == nil:
		return "nothing checks this fact"
	case c.Event != nil && c.event(func(e *history.Event) bool { return e == c.Event }) == nil:
		return "it cites an event that is not in the history"
	case c.Value != nil &&
		(c.made.Key == "" || c.made.Store != c.store || !reflect.DeepEqual(c.made.After, c.Value.Value)):
		return "its value is not what the entry left"
	case !c.hasRole():
		return "the request or call was not made for the role " + string(c.Role)
	case !check(c):
		return "the record does not show it"
	}
	return ""
}

// hasRole checks the role of a request against its call, and that of a call against its kind.
func (c claim) hasRole() bool {
	call, result, background := c.Event, c.Event, false
	if c.request != nil {
		call, result = c.call(c.request)
		background = c.inBackground(c.request)
	} else if call != nil && call.Type == history.Invoke {
		result = c.result(call)
	}
	is := func(f string) bool { return call != nil && call.F == f }
	switch c.Role {
	case ledger.Acquire:
		return c.Fact == cause.Aborted || !background && acquires(call)
	case ledger.Reentry:
		return !background && won(result) && result.Count > 1
	case ledger.CleanUp:
		return acquires(call) && (!background || result.Type != history.OK)
	case ledger.Release, ledger.InnerRelease:
		return c.Fact == cause.Aborted || is(history.Release)
	case ledger.Renewal:
		return c.Fact == cause.Aborted || is(history.Extend) || background && c.Header.Renews ||
			c.Header.Function() != "" && c.made.Before != nil && setsTTL(c.made)
	case ledger.Query:
		return c.Fact == cause.Aborted || is(history.IsLocked) || is(history.IsHeld)
	case ledger.Background:
		return c.Fact == cause.Aborted || background
	}
	return c.Role == ""
}

// hold is the one that the clause's acquire began, or continued, and that had begun by the clause's time.
func (c claim) hold() (found checker.Claim) {
	for _, h := range c.holds {
		if h.Process == c.Event.Process && h.Acquire <= c.Event.Index && h.Start <= c.To && h.End >= found.End {
			found = h
		}
	}
	return found
}

// sentBy reports whether a request is of the thread of the clause's event, or may be.
func (c claim) sentBy(e *evidence.Entry) bool {
	call, _ := c.call(e)
	return isRequest(e) && e.Client == c.Event.Node && (call == nil || call.Process == c.Event.Process)
}

// renews reports whether a request is a renewal of the clause's key by the lock of an acquire that did not fail.
func (c claim) renews(e *evidence.Entry) bool {
	call, result := c.call(e)
	return isRequest(e) && c.inBackground(e) && (call == nil || won(result)) && slices.Contains(words(e), c.key) &&
		!slices.ContainsFunc(e.Changes, func(x evidence.Change) bool { return x.After == nil })
}
