package verify

import (
	"regexp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// record is what a run has recorded.
type record struct {
	*history.History

	log *evidence.Log
}

func (r record) entries() (all []*evidence.Entry) {
	for i := range r.log.Entries {
		all = append(all, &r.log.Entries[i])
	}
	return all
}

func (r record) any(test func(*evidence.Entry) bool) bool {
	return slices.ContainsFunc(r.entries(), test)
}

// position is an entry's place in the log; -1 for a handshake, and for an entry that is not on record.
func (r record) position(e *evidence.Entry) int { return slices.Index(r.entries(), e) }

func (r record) isHandshake(e *evidence.Entry) bool {
	for i := range r.log.Handshakes {
		if e == &r.log.Handshakes[i] {
			return true
		}
	}
	return false
}

func isRequest(e *evidence.Entry) bool {
	return e.Kind == evidence.Executed || e.Kind == evidence.Unanswered
}

func (r record) event(test func(*history.Event) bool) *history.Event {
	for i := range r.Events {
		if test(&r.Events[i]) {
			return &r.Events[i]
		}
	}
	return nil
}

// invocation is the call that an event begins or ends.
func (r record) invocation(e *history.Event) (found *history.Event) {
	for i := range r.Events {
		if x := &r.Events[i]; x.Index <= e.Index && x.Process == e.Process && x.F == e.F && x.Type == history.Invoke {
			found = x
		}
	}
	return found
}

// call is the invocation and the return of the call that a request was sent for; either may be nil.
func (r record) call(e *evidence.Entry) (invoke, result *history.Event) {
	if invoke = r.event(func(x *history.Event) bool { return x.Index == e.Call }); invoke == nil {
		return nil, nil
	}
	return invoke, r.result(invoke)
}

// result is the return of a call; nil if it has none.
func (r record) result(invoke *history.Event) *history.Event {
	return r.event(func(x *history.Event) bool {
		return x.Index > invoke.Index && x.Process == invoke.Process && x.F == invoke.F
	})
}

// inBackground reports whether no call is known to have waited for a request.
func (r record) inBackground(e *evidence.Entry) bool {
	invoke, result := r.call(e)
	return invoke == nil || result != nil && result.Index <= e.SentAfter && !e.Direct
}

// requests are those of the call that an event begins or ends.
func (r record) requests(e *history.Event) []*evidence.Entry {
	invoke := r.invocation(e)
	return slices.DeleteFunc(r.entries(), func(x *evidence.Entry) bool {
		return !isRequest(x) || x.Call != invoke.Index || r.inBackground(x)
	})
}

// sameThread reports whether two requests may be of one thread.
func (r record) sameThread(a, b *evidence.Entry) bool {
	x, _ := r.call(a)
	y, _ := r.call(b)
	return a.Client == b.Client && (x == nil || y == nil || x.Process == y.Process)
}

// change is what an entry did to a key on any server; it has no Key if the entry did nothing to it.
func change(e *evidence.Entry, key string) evidence.Change {
	for _, c := range e.Changes {
		if c.Key == key {
			return c
		}
	}
	return evidence.Change{}
}

// valueAt is the content of a key at an instant; nil if it does not exist.
func (r record) valueAt(store, key string, at time.Duration) (v *evidence.Value) {
	for _, e := range r.entries() {
		if c := change(e, key); c.Key != "" && c.Store == store && e.Time <= at {
			v = c.After
		}
	}
	return v
}

// valueAfter is the content of a key on a request's server when that had been executed; nil if it did not exist.
func (r record) valueAfter(request *evidence.Entry, key string) (v *evidence.Value) {
	for _, e := range r.entries()[:r.position(request)+1] {
		if c := change(e, key); c.Key != "" && c.Store == request.Server {
			v = c.After
		}
	}
	return v
}

// holds reports whether a value exists, and has a member if one is given.
func holds(v *evidence.Value, member string) bool {
	return v != nil && (member == "" || slices.ContainsFunc(v.Members, func(m evidence.Member) bool {
		return m.Name == member
	}))
}

// wrote reports whether an entry left a key with the data of a value, or with a member.
func wrote(e *evidence.Entry, key string, v *evidence.Value, member string) bool {
	after := change(e, key).After
	return holds(after, member) && (member != "" || v != nil && after.Data == v.Data)
}

// words are the arguments of a request and of the commands that it executed.
func words(e *evidence.Entry) []string {
	all := slices.Clone(e.Args)
	for _, c := range e.Nested {
		all = append(all, c.Args...)
	}
	return all
}

// items are the values in the replies of a request and of the commands that it executed.
func items(e *evidence.Entry) []string {
	all := slices.Clone(e.Items)
	for _, c := range e.Nested {
		all = append(all, c.Items...)
	}
	return all
}

func acquires(e *history.Event) bool { return e.F == history.Acquire || e.F == history.TryAcquire }

func won(e *history.Event) bool { return acquires(e) && e.Type == history.OK }

// gaveTTL is setsTTL for the clause's change, and allows for a request that set the expiry which the key had.
func (c claim) gaveTTL() bool {
	return setsTTL(c.made) || c.made.After != nil && slices.ContainsFunc(words(c.by), expiryWord.MatchString)
}

var expiryWord = regexp.MustCompile(`(?i)^(([EP]X|P?EXPIRE)(AT)?|P?SETEX)$`)

func setsTTL(c evidence.Change) bool {
	return c.After != nil && (c.Before == nil || c.Before.Deadline != c.After.Deadline)
}
