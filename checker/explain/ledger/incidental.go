package ledger

import (
	"path"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// findConsulted says of each key whether an acquire can depend on it. That is so of a lock key. Of a lock's other keys
// it is so if some acquire read it, or tried to create it and then left it alone.
func (l *Ledger) findConsulted() map[string]bool {
	consulted := map[string]bool{}
	for _, s := range l.Slots {
		consulted[s.Key] = l.IsLockKey(s.Key)
	}
	if l.History.Header.Function() != "" {
		return consulted
	}
	overwrites := Filter(l.Entries, func(e *Entry) bool { return Verb(e.Args) == "SETDATA" })
	consult := func(key string) {
		if _, known := consulted[key]; known {
			consulted[key] = true
		}
	}
	for _, e := range l.Entries {
		if e.Kind != evidence.Executed || e.Op != None && !Acquires(l.Invocation(e.Op)) {
			continue
		}
		for _, c := range e.Commands() {
			for _, arg := range c.Args {
				if !c.Writes || e.Listens() || !l.Index.LockKnown() && wasRefused(e, arg, overwrites) {
					consult(arg)
				}
			}
			for _, child := range c.Items {
				if e.Lists() {
					consult(path.Join(c.Args[1], child))
				}
			}
		}
	}
	return consulted
}

// wasRefused reports whether a write changed nothing, and its client did not go on to overwrite the key.
func wasRefused(e *Entry, key string, overwrites []*Entry) bool {
	if len(e.Versions) > 0 || len(e.Args) == 0 || slices.Contains([]string{"SETDATA", "DELETE"}, Verb(e.Args)) {
		return false
	}
	return !slices.ContainsFunc(overwrites, func(other *Entry) bool { return other.Mentions(key) })
}

// Consulted reports whether an acquire can depend on a key. No acquire depends on a statistics counter or a log.
func (l *Ledger) Consulted(key string) bool {
	if !l.Index.LockKnown() && (!l.OnZooKeeper() || l.History.Header.Function() != "") {
		return true
	}
	consulted := l.consulted()
	return consulted[key] || l.Directories[key] || path.Dir(key) != "/" && l.OnZooKeeper() && consulted[path.Dir(key)]
}

// Incidental reports whether a request is a PING, or only about keys on which no acquire depends.
func (l *Ledger) Incidental(e *Entry) bool {
	if len(e.Args) > 0 && Verb(e.Args) == "PING" {
		return true
	}
	var named []string
	for _, s := range l.Slots {
		if e.Addresses(s.Key) || e.Written(s.Key) != nil {
			named = append(named, s.Key)
		}
	}
	return named != nil && !slices.ContainsFunc(named, l.Consulted) && !slices.ContainsFunc(e.Args, l.IsLockKey)
}
