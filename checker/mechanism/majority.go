package mechanism

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// atServer separates the name of a lock from that of the server whose record a fact is about.
const atServer = "@"

// spread hands the facts about single servers to the locks whose they are. A name that somebody locks is a lock's.
func spread(locks map[string]*lock) {
	for key, copies := range locks { // order-free: the facts of one server go to one lock
		name, _, single := strings.Cut(key, atServer)
		if whole := locks[name]; single && whole != nil && len(copies.byProcess) == 0 {
			whole.spread = true
			for _, f := range copies.facts {
				whole.copies[f.Index] = f
			}
		}
	}
}

// outvoted explains a client that entered without its record on a majority.
func (l *lock) outvoted(calls ...*call) *Finding {
	if !l.spread {
		return nil
	}
	for _, c := range calls {
		if l.ownRecord(c) != nil {
			continue
		}
		events, on := []*history.Event{c.end}, []string{}
		latest := l.latestCopies(func(f *history.Event) bool { return f.Index < c.end.Index })
		for _, server := range slices.Sorted(maps.Keys(latest)) {
			if f := latest[server]; f != nil && names(f, c.begin.Owner) {
				events, on = append(events, f), append(on, server)
			}
		}
		if len(on) == 0 {
			return finding(NoMajority, events,
				"%s acquired the lock although no server had its key", c.node())
		}
		return finding(NoMajority, events,
			"%s acquired the lock although only %s had its key", c.node(), quantity.List(on))
	}
	return nil
}

// latestCopies is the latest fact about the record of each server, of those that count; nil where none does.
func (l *lock) latestCopies(counts func(f *history.Event) bool) map[string]*history.Event {
	latest := map[string]*history.Event{}
	for _, index := range slices.Sorted(maps.Keys(l.copies)) {
		f := l.copies[index]
		_, server, _ := strings.Cut(f.Key, atServer)
		if !counts(f) {
			f = latest[server]
		}
		latest[server] = f
	}
	return latest
}

// forgotten explains a holder whose record went away although no client removed it and its lease was not over.
func (l *lock) forgotten(own, loss *history.Event) *Finding {
	events, failover := []*history.Event{own, loss}, l.failover(own, loss)
	switch {
	case loss.Command == history.CommandRestart && failover != nil && failover.Time == loss.Time && !l.spread:
		return finding(ReplicaBehind, append(events, failover),
			"%s's key had not been replicated when %s failed over", own.Node, failover.Node)
	case loss.Command != history.CommandRestart:
		return finding(RecordLost, events,
			"a third party removed %s's lock from the server while %s held it", own.Node, own.Node)
	case !l.spread:
		return finding(RecordLost, events,
			"the server restarted without %s's key while %s held the lock", own.Node, own.Node)
	}
	how := "a server restarted without its data"
	if failover != nil && failover.Time == loss.Time {
		how = "a replica without the key was promoted"
	}
	return finding(MajorityForgotten, events,
		"%s, so %s's key was no longer on a majority", how, own.Node)
}

// split explains a lock that nobody gets because at time t too few servers were free for a majority.
func (l *lock) split(t time.Duration) *Finding {
	latest := l.latestCopies(func(f *history.Event) bool { return f.Time <= t })
	var events []*history.Event
	var taken []string
	for _, server := range slices.Sorted(maps.Keys(latest)) {
		if f := latest[server]; f != nil && f.Record != nil && !over(f, t) {
			events, taken = append(events, f), append(taken, fmt.Sprintf("%s (of %s)", server, f.Node))
		}
	}
	if len(taken) == 0 || 2*len(taken) < len(latest) {
		return nil
	}
	return finding(LeftLocked, events,
		"no majority of the servers was free, because keys stayed on %s", quantity.List(taken))
}
