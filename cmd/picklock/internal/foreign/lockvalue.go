package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	falseIsRefusal = "ok with the value false is a refusal"
	ignoredValue   = "line %d: the value %q of %s is ignored"
	ignoredName    = "line %d: the value %q of a call is ignored; --value lock reads it as the name of a lock"
)

// readValue interprets the value of a lock operation, and notes what it cannot. The call is nil unless e is a return.
func (m *importer) readValue(e, call *entry) {
	v := e.value
	if v.isPair() { // as in Jepsen's independent tests
		m.assume("a value that is a pair is [key value]")
		e.Key = cmp.Or(e.Key, v.items[0].name())
		v = &v.items[1]
		e.Value = v.plain()
	}
	switch {
	case v.kind == object:
		for i := 0; i+1 < len(v.items); i += 2 {
			m.readMember(e, v.items[i].name(), &v.items[i+1])
		}
	case v.kind == boolean && call != nil:
		m.readResult(e, v)
	case v.kind == null, call != nil && e.Value == call.Value:
	case call == nil && e.Key == "" && v.isScalar():
		m.noteOnce("value", fmt.Sprintf(ignoredName, e.line, visible.Short(e.Value)))
	default:
		m.noteOnce("value of "+e.F, fmt.Sprintf(ignoredValue, e.line, visible.Short(e.Value), e.F))
	}
}

// readMember interprets one member of a value that is a map.
func (m *importer) readMember(e *entry, name string, v *value) {
	is := func(names ...string) bool { return slices.Contains(names, strings.ToLower(name)) }
	token, whole := v.integer()
	switch {
	case v.kind == null:
	case is("client", "owner") && v.isScalar():
		e.Owner = cmp.Or(e.Owner, v.name())
	case is("fence", "token") && whole:
		e.Token = cmp.Or(e.Token, token)
	case is("key", "lock", "resource") && v.isScalar() && e.Key == "":
		e.Key = v.name()
		m.assume(fmt.Sprintf("%.60q in a value names the lock", name))
	case is("ok", "success", "acquired") && v.kind == boolean && e.Type != history.Invoke && !queries(e.F):
		m.readResult(e, v)
	default:
		m.noteOnce("value."+name, fmt.Sprintf("line %d: %.60q in a value is ignored", e.line, name))
	}
}

// readResult interprets true or false as what a call has returned.
func (m *importer) readResult(e *entry, v *value) {
	switch {
	case e.Type != history.OK:
	case queries(e.F):
		e.Answer = !v.isFalse()
	case v.isFalse():
		e.Type = history.Fail
		m.assume(falseIsRefusal)
		if e.F == history.Extend {
			m.assume(failedRenewal)
		}
	}
}

// valueUse finds out whether the values of a file's lock calls can be the names of their locks. They can as well be
// those of clients or machines, and nothing in the file tells which.
type valueUse struct {
	first, second string // two different values
	line          int    // of the second
	impossible    bool   // some call has a key, or no name as its value
}

func (u *valueUse) add(call *entry) {
	switch name := call.value.name(); {
	case call.Key != "" || !call.value.isScalar() || name == "":
		u.impossible = true
	case u.first == "":
		u.first = name
	case u.second == "" && name != u.first:
		u.second, u.line = name, call.line
	}
}

func (u *valueUse) ambiguous() string {
	if u.impossible || u.second == "" {
		return ""
	}
	return fmt.Sprintf("line %d: the values %q and %q", u.line, visible.Short(u.first), visible.Short(u.second))
}

// WithLocksFromValues returns a copy in which the value of each call without a key names its lock.
func (r *Recording) WithLocksFromValues() (*Recording, error) {
	named := *r
	named.Events, named.AmbiguousValue = slices.Clone(r.Events), ""
	latest := map[int]string{} // by process: the lock of its latest call
	for i := range named.Events {
		e := &named.Events[i]
		if !e.ByClient() || e.Key != DefaultLock {
			continue
		}
		name := strings.TrimPrefix(e.Value, ":")
		switch {
		case e.StandsAlone():
			e.Key = cmp.Or(name, latest[e.Process], e.Key)
		case e.Type != history.Invoke:
			e.Key = cmp.Or(latest[e.Process], e.Key)
		case name == "":
			return nil, fmt.Errorf("event %d calls %s without a value or a key: give it the name of its lock", e.Index, e.F)
		default:
			e.Key, latest[e.Process] = name, name
		}
	}
	_, ignored, _ := strings.Cut(ignoredName, "%q")
	named.Assumed = slices.DeleteFunc(slices.Clone(r.Assumed), func(assumed string) bool {
		return assumed == oneLock || strings.HasSuffix(assumed, ignored)
	})
	return &named, nil
}
