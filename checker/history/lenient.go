package history

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Ignored is the first use, in a file, of a key or an operation that no checker knows.
type Ignored struct {
	Line           int
	Key, Operation string // one of them is set
}

// maxIgnored bounds History.Ignored, for keys and for operations.
const maxIgnored = 20

func (h *History) ignore(what Ignored) {
	alike := 0
	for _, other := range h.Ignored {
		if other.Key == what.Key && other.Operation == what.Operation {
			return
		} else if (other.Key == "") == (what.Key == "") {
			alike++
		}
	}
	if alike < maxIgnored {
		h.Ignored = append(h.Ignored, what)
	}
}

var separators = strings.NewReplacer("-", "", "_", "", " ", "")

// operations maps each F, as it is and without separators, to itself.
var operations = func() map[string]string {
	all := map[string]string{"lock": Acquire, "trylock": TryAcquire, "unlock": Release}
	for _, f := range []string{
		Acquire, TryAcquire, Release, Write, Lost, Crash, Lead, StepDown, Renew, Extend, RecordSet, RecordGone, Applied,
		Served, Request, FaultApplied, LeaseClock, Healed, WorkloadEnd, Abort, Unsupported, IsLocked, IsHeld,
	} {
		all[f], all[separators.Replace(f)] = f, f
	}
	return all
}()

// Operation returns the Event.F for a name as other recorders spell it, such as "try_acquire" or "Unlock". It returns
// an unknown name unchanged.
func Operation(name string) (f string, known bool) {
	if f, known = operations[name]; known {
		return f, true
	}
	if f, known = operations[separators.Replace(strings.ToLower(name))]; known {
		return f, true
	}
	return name, false
}

// ofHarness reports whether e has an F that only picklock writes. A client's operation of the same name is unknown.
func (e *Event) ofHarness() bool {
	return e.Process == ProcessFault && (e.F == Probe || e.F == Allowance)
}

var headerKeys, eventKeys = keysOf[Header](), keysOf[Event]()

func keysOf[T any]() map[string]bool {
	keys := map[string]bool{"schema": true} // in an event it marks a second header, which must stay an error
	for field := range reflect.TypeFor[T]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		keys[name] = true
	}
	return keys
}

// leniently reads a line. If that fails, it tries again without unknown keys and with normalized values.
func (h *History) leniently(number int, line []byte, keys map[string]bool, read func([]byte) error) error {
	err := read(line)
	if err == nil {
		return nil
	}
	var members map[string]jsontext.Value
	if json.Unmarshal(line, &members) != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(members)) {
		if members[key] = normalizeObject(normalize(key, members[key])); !keys[strings.ToLower(key)] {
			h.ignore(Ignored{Line: number, Key: key})
			delete(members, key)
		}
	}
	if line, err = json.Marshal(members, json.Deterministic(true)); err != nil {
		return err
	}
	return read(line)
}

// normalize rewrites a number such as 1.0 or 2e9 as an integer, and a clock as RFC 3339.
func normalize(key string, value jsontext.Value) jsontext.Value {
	if value.Kind() == '0' {
		if n, whole := quantity.Whole(string(value)); whole {
			return strconv.AppendInt(nil, n, 10)
		}
	} else if key == "clock" {
		if t, err := quantity.ParseTime(strings.Trim(string(value), `"`)); err == nil {
			return strconv.AppendQuote(nil, t.Format(time.RFC3339Nano))
		}
	}
	return value
}

// normalizeObject normalizes the members of a nested object, such as a record.
func normalizeObject(value jsontext.Value) jsontext.Value {
	var members map[string]jsontext.Value
	if value.Kind() != '{' || json.Unmarshal(value, &members) != nil {
		return value
	}
	for key, member := range members { // order-free: each member by itself
		members[key] = normalize(key, member)
	}
	value, _ = json.Marshal(members, json.Deterministic(true)) // it was valid JSON
	return value
}
