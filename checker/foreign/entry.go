package foreign

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// entry is one operation of a file.
type entry struct {
	history.Event
	line           int
	indexed, timed bool          // the file gives an index, a time
	value          *value        // as written; only while the entry is being added
	unknown        []string      // keys that mean nothing here
	pair           bool          // the value is a pair
	zeroToken      bool          // the file gives the token 0
	name           string        // see origin
	namedKey       bool          // see origin
	leases         []unreadLease // see origin
	asRenewal      *entry        // see origin
	classified     bool          // the file says whether a failure is inconclusive
}

// newEntry reads the known fields of an operation. Test suites add others, which are ignored.
func newEntry(v *value, line int, unit time.Duration) (*entry, error) {
	e := &entry{line: line, value: &value{}}
	if v.kind != object {
		return nil, e.fault("want an operation, which is a map, found %q", visible.Short(v.plain()))
	}
	if v.tag != "" && !strings.HasSuffix(v.tag, "Op") {
		return nil, e.fault("want an operation, found a value with the tag #%s", v.tag)
	}
	seen := make(map[string]bool)
	for i := 0; i+1 < len(v.items); i += 2 {
		key, member := &v.items[i], &v.items[i+1]
		if !key.named() {
			continue
		}
		if seen[key.text] {
			return nil, e.fault("%.60q appears twice", key.text)
		}
		seen[key.text] = true
		if want := e.set(key.text, member, unit); want != "" {
			return nil, e.fault("%s: want %s, found %q", key.text, want, visible.Short(member.plain()))
		}
	}
	if seen["schema"] && !seen["process"] {
		return nil, e.fault("this is the header of picklock's format, which needs one object per line and no array")
	}
	if seen["ClientId"] && !seen["process"] {
		return nil, e.fault("this is a record of Porcupine, whose inputs and outputs only its own model can read: " +
			"write each call and return with process, type, f and time, as in docs/guides/histories.md#porcupine")
	}
	for _, needed := range []string{"process", "type", "f"} {
		if !seen[needed] {
			return nil, e.fault("the operation has no %s", needed)
		}
	}
	return e, nil
}

func (e *entry) fault(format string, args ...any) error {
	return fmt.Errorf("line %d: %s", e.line, visible.Line(fmt.Sprintf(format, args...)))
}

// set stores one field. If the value does not fit, it says what it should be.
func (e *entry) set(name string, v *value, unit time.Duration) (want string) {
	if (name == "index" || name == "time") && v.kind == number && v.text == "-1" { // Jepsen's word for none
		return ""
	}
	switch name {
	case "process":
		return e.setProcess(v)
	case "type":
		return e.setType(v)
	case "f":
		e.F = v.text
		if !v.named() || v.text == "" {
			return "a name"
		}
		return ""
	case "value":
		e.value, e.Value, e.pair = v, v.plain(), v.isPair()
		return ""
	case "index":
		e.indexed = v.kind != null
	case "time":
		e.timed = v.kind != null
	case "token":
		token, whole := v.integer()
		e.zeroToken = whole && token == 0
	case inconclusiveKey:
		e.classified = v.kind == boolean
	}
	field := eventField(&e.Event, name)
	if field.IsValid() {
		want = readField(field, v, unit)
	}
	// A test suite may use the name of one of our newer fields for something else.
	if !field.IsValid() || want != "" && !slices.Contains(baseColumns, name) {
		e.unknown = append(e.unknown, name)
		e.noteLease(name, v)
		return ""
	}
	return want
}

const (
	nemesisName = "nemesis"
	serverName  = "server"
)

func (e *entry) setProcess(v *value) (want string) {
	const process = "the number of a client, nemesis or server"
	if v.named() {
		switch v.text {
		case nemesisName:
			e.Process = history.ProcessFault
		case serverName:
			e.Process = history.ProcessServer
		default:
			return process
		}
		return ""
	}
	n, ok := v.integer()
	if !ok || n < 0 || int64(int(n)) != n {
		return process
	}
	e.Process = int(n)
	return ""
}

func (e *entry) setType(v *value) (want string) {
	switch e.Type = history.Type(strings.ToLower(v.text)); e.Type {
	case history.Invoke, history.OK, history.Fail, history.Info:
		if v.named() {
			return ""
		}
	}
	return "invoke, ok, fail or info"
}
