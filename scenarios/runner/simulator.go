package runner

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
	simredis "github.com/picklock-dev/picklock/sim/redis"
)

// Simulator has what the root package needs of the engine; see declared.Simulator.
type Simulator struct{}

func init() { declared.Simulator = Simulator{} }

// Inherit is sim.Inherit.
func (Simulator) Inherit(f func()) func() { return sim.Inherit(f) }

// Local is sim.Local.
func (Simulator) Local(key any, create func() any) (any, bool) { return sim.Local(key, create) }

// Abort is sim.Abort.
func (Simulator) Abort(message string) bool { return sim.Abort(message) }

// CheckNames validates the release, the warnings and the defects that the test of a user-supplied lock names.
func (Simulator) CheckNames(e impl.Entry) error {
	declaration := subject.Declared(e.Guarantees).Type
	_, err := simredis.ParseVersion(e.ServerVersion)
	if e.Backend == scenarios.ZooKeeperMachine && e.ServerVersion != "" {
		_, err = declared.CounterSticks(e.ServerVersion)
	}
	if err != nil {
		return fmt.Errorf("the %s's ServerVersion: %w", declaration, err)
	}
	if _, err := scenarios.ParseWarnings(e.Strict); err != nil {
		return fmt.Errorf("the %s's Strict: %w", declaration, err)
	}
	for i, d := range e.Known {
		if err := accepted.Check(d, scenarios.Warnings()); err != nil {
			return fmt.Errorf("the %s's Known: %w", declaration, err)
		}
		if slices.ContainsFunc(e.Known[:i], func(k impl.KnownDefect) bool { return accepted.Duplicates(k, d) }) {
			return fmt.Errorf("the %s's Known: %s is listed twice: remove one entry", declaration, d.Name)
		}
	}
	return nil
}
