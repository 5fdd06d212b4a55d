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
	ignoredToken   = ignoredValue + "; --value token reads it as a fencing token"
	ignoredName    = "line %d: the value %q of a call is ignored; --value lock reads it as the name of a lock"
)

// readValue interprets the value of a lock operation, and notes what it cannot. The call is nil unless e is a return.
func (m *importer) readValue(e, call *entry) {
	v := e.value
	if v.isPair() { // as in Jepsen's independent tests
		m.assume("a value that is a pair is [key value]")
		e.setLockName(v.items[0].name())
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
		e.name = v.name()
		m.noteOnce("value", IgnoredName, fmt.Sprintf(ignoredName, e.line, visible.Short(e.Value)))
	case v.kind == number && acquires(e.F) && e.Type == history.OK:
		m.noteOnce("token", IgnoredToken, fmt.Sprintf(ignoredToken, e.line, visible.Short(e.Value), e.F))
	default:
		m.noteOnce("value of "+e.F, Remark, fmt.Sprintf(ignoredValue, e.line, visible.Short(e.Value), e.F))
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
		e.zeroToken = token == 0
	case is("key", "lock", "resource") && v.isScalar() && e.Type != history.Invoke:
		e.setLockName(v.name())
		e.namedKey = is("key")
	case is("key", "lock", "resource") && v.isScalar() && e.Key == "":
		e.setLockName(v.name())
		m.assume(fmt.Sprintf("%.60q in a value names the lock", name))
	case is("ok", "success", "acquired") && v.kind == boolean && e.Type != history.Invoke && !queries(e.F):
		m.readResult(e, v)
	default:
		e.noteLease(name, v)
		m.noteOnce("value."+name, Remark, fmt.Sprintf("line %d: %.60q in a value is ignored", e.line, name))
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

// setLockName takes the name of a lock from a value. In a return it can also be a receipt for the hold, such as the key
// that etcd creates for it, so it is kept apart.
func (e *entry) setLockName(name string) {
	if e.Type == history.Invoke {
		e.Key = cmp.Or(e.Key, name)
	} else {
		e.name = cmp.Or(e.name, name)
	}
}
