package foreign

import (
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// Object is what a history's operations act on.
type Object string

// The objects.
const (
	Lock     Object = "lock"
	Register Object = "register"  // read, write and cas of one value
	KeyValue Object = "key-value" // get, put and append of one value for each key
)

// objectOf infers the object from the operations. Any lock operation makes it a lock.
func objectOf(h *history.History) Object {
	object := Lock
	for i := range h.Events {
		e := &h.Events[i]
		if e.Process < 0 || e.Type != history.Invoke {
			continue
		}
		switch e.F {
		case history.Acquire, history.TryAcquire, history.Release:
			return Lock
		case "read", cas:
			object = Register
		case "get", "put", "append":
			object = KeyValue
		}
	}
	return object
}

// splitRegisters unpacks the [key value] pairs of Jepsen's independent register tests. Read as the values of one
// register, they would look like violations.
func (m *importer) splitRegisters() {
	keyed := false
	for _, e := range m.entries {
		if e.ByClient() && e.Type == history.Invoke {
			if e.Key != "" || !e.pair {
				return
			}
			keyed = keyed || e.F == "read"
		}
	}
	if !keyed {
		return
	}
	m.assume("a value that is a pair is [key value]")
	keys := map[int]string{} // of each process's latest call
	for _, e := range m.entries {
		if !e.ByClient() {
			continue
		}
		if key, value, ok := Pair(e.Value); ok {
			keys[e.Process], e.Value = strings.TrimPrefix(key, ":"), value
		}
		e.Key = keys[e.Process]
	}
}
