package guest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// handlerOptions are those of a job that is a request handler. Its object may have properties of the same names.
func (d *declaration) handlerOptions() map[string]any {
	if d.kind != jobKind {
		return nil
	}
	return map[string]any{
		"concurrent": &d.job.Concurrent, "calls": &d.job.Calls, "invariant": &d.hasInvariant, "fenced": &d.job.Fenced,
	}
}

// ownsAttribute reports whether an attribute has only its name in common with one of these. Since it may be a wrong
// declaration too, there is a warning.
func (g *Guest) ownsAttribute(d *declaration, name, value string) bool {
	switch key := optionKey(name); {
	case d.handlerOptions()[key] == nil:
		return false
	case key == "calls": // the shim has checked it
		return true
	case key == "invariant":
		if d.invariantIsMember = value == "true"; d.invariantIsMember {
			return false
		}
		g.ignoreInvariant(d, "it is not a public method without parameters that asserts or returns a boolean")
		return true
	case value == "True" || value == "False":
		return false
	}
	g.Warnings = append(g.Warnings, fmt.Sprintf("%s: %s declares nothing, since it is not True or False", d.name, name))
	return true
}

// decodeCalls reads a JSON array with an array of strings and numbers for each call.
func decodeCalls(value string, calls *[]picklock.Call) error {
	malformed := fmt.Errorf(`calls is %s: want an entry point and its inputs (strings or numbers) for each, as in `+
		`[["pay", "order-1"]]`, visible.Short(value))
	var lists [][]any
	decoder := json.NewDecoder(strings.NewReader(value))
	if decoder.UseNumber(); decoder.Decode(&lists) != nil {
		return malformed
	}
	for _, list := range lists {
		var words []string
		for _, word := range list {
			switch word.(type) {
			case string, json.Number:
				words = append(words, fmt.Sprint(word))
			default:
				return malformed
			}
		}
		if len(words) == 0 || words[0] == "" {
			return malformed
		}
		*calls = append(*calls, picklock.Call{Entry: words[0], Inputs: words[1:]})
	}
	return nil
}

// method is that of the event "call". It names a declared call by its index, so that the inputs keep their types.
func (d *declaration) method(ctx context.Context) string {
	if d.kind == leaderKind {
		return "lead"
	} else if len(d.job.Calls) == 0 {
		return "run"
	}
	asked := picklock.CallOf(ctx)
	return "run:" + strconv.Itoa(slices.IndexFunc(d.job.Calls, func(c picklock.Call) bool {
		return c.Entry == asked.Entry && slices.Equal(c.Inputs, asked.Inputs)
	}))
}

// access performs one access to the store.
func (m *machine) access(a *action) {
	if m.declaration == nil || m.declaration.kind != jobKind {
		m.refuse("only a job has a store: remove it from the leader loop", a.detail)
		return
	}
	c := m.callNumbered(a.number)
	if c != nil {
		c.accesses++
	}
	ctx, purpose := m.contextOf(a)
	id, access := a.id, declared.Access{Command: a.word, Key: a.text, Value: a.value, Expected: a.expected}
	if lag, err := strconv.ParseInt(a.value, 10, 64); err == nil && a.word == declared.Get {
		access.Value, access.Lag = "", micros(lag)
	}
	defer m.process.Work(purpose)()
	m.process.Go("guest access", func() {
		before := m.standIn.Store(ctx, access)
		m.guest.mutex.Lock()
		defer m.guest.mutex.Unlock()
		if c != nil {
			c.accesses--
		}
		m.stepLocked(newEvent("accessed", id, encode(before)))
	})
}
