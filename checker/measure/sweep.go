package measure

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// SweepRun is one run of a lock in a scenario of which a quantity was varied, or several.
type SweepRun struct {
	Scenario       string
	Implementation string
	Knobs          string // settings that tell it from others of its name; empty = none
	Quantity       string // what was varied: "clients", "lease", "latency" or a fault with ?
	Value          string // as the scenario has it
	Number         int64  // the value as a number, of nanoseconds if it is a time
	Besides        string // the values of further quantities, such as "latency=5ms"; empty = only one was varied
	Clients        int
	Lease          time.Duration
	LatencyLow     time.Duration
	LatencyHigh    time.Duration
	Seed           uint64
	Result         checker.Result // of all that the lock guarantees; empty where the run failed
	Shown          []string       // the guarantees that it broke, and the mechanisms by which
	Find           string         // what is counted: properties or mechanisms, with commas; empty = any broken guarantee
	Error          string         // why it failed
	Summary        *Summary       // nil where it failed
	Profile        string         // names the service times of the simulated servers; empty = they take none
	// Real says that the run was made on a real server and in real time. Saturated says that the load generator
	// limited it.
	Real, Saturated bool
	// BusyProfile says that the service times were measured on a busy machine.
	BusyProfile bool
	// RoundTrip is that of the real server to which the scenario was fitted; 0 = it was not.
	RoundTrip time.Duration
	Workload  *Workload // nil = unknown
	// MissedFaults are those of Workload.Faults that were not injected, because their trigger did not occur in time.
	MissedFaults []string
	// Unchecked lists the words of Find that are not checked for this lock.
	Unchecked []string
	// Undecided lists the words of Find for which the checker gave up. Unexercised lists those whose property the run
	// did not exercise; it still counts as a run without them.
	Undecided, Unexercised []string
	// GateView says that the run was made and measured with the leniency of a gate.
	GateView bool
	// TableResults says that Shown has the five results of the table of "picklock compare"; see StaleWrite.
	TableResults bool
	// ScenarioText is the scenario as it was run, with the varied values. With Seed, it repeats the run.
	ScenarioText string
}

// VariedFault stands among SweepRun.MissedFaults for the fault that the sweep varies.
const VariedFault = "varied"

// Workload is what the clients of a run do, as far as a comparison of locks depends on it.
type Workload struct {
	// Work and Think list the durations or ranges of the steps inside and outside critical sections.
	Work  []string `json:"work,omitempty"`
	Think []string `json:"think,omitempty"`
	// Delay lists those of the waits before the first acquire of a program that does not repeat.
	Delay []string `json:"delay,omitempty"`
	// Timeouts lists those after which a caller gives up an acquire.
	Timeouts []string `json:"timeouts,omitempty"`
	// Writes says that holders also write to the protected resource.
	Writes bool `json:"writes,omitzero"`
	// Loop says that the clients are leader loops. They have no Work, and Think is the delay before they start.
	Loop bool `json:"loop,omitzero"`
	// Options has the lock's options with their defaults, and the number of its servers if it can have several. Of a
	// user-supplied lock only those are known that were set.
	Options map[string]string `json:"options,omitempty"`
	// Pause names the option for the first pause of a built-in lock that polls. Its options "retry-max" and "jitter"
	// then belong to the same policy.
	Pause string `json:"pause,omitempty"`
	// Faults describes the faults of the scenario.
	Faults []string `json:"faults,omitempty"`
	// NoResend says that picklock's Redis client met those faults without the retries that go-redis has by default.
	NoResend bool `json:"no_resend,omitzero"`
	// Directions has a word such as "slow" for each varied quantity whose values ran with a minus sign.
	Directions map[string]string `json:"directions,omitempty"`
	// Tick is that of ZooKeeper, unless it is the default.
	Tick time.Duration `json:"tick,omitzero"`
}

// Found reports whether the run showed what is counted.
func (r *SweepRun) Found() bool { return slices.ContainsFunc(strings.Split(r.Find, ","), r.Shows) }

// Shows reports whether the run showed a property violated, or a mechanism; with "", anything.
func (r *SweepRun) Shows(find string) bool {
	return slices.ContainsFunc(r.Shown, func(shown string) bool {
		return find == "" || mechanism.Is(shown, find) || checker.Covers(checker.Property(find), checker.Property(shown))
	})
}

// Varied is the values of all quantities that were varied.
func (r *SweepRun) Varied() string {
	return strings.TrimSpace(r.Quantity + "=" + r.Value + " " + r.Besides)
}

// Name is the lock with its knobs.
func (r *SweepRun) Name() string {
	if r.Knobs == "" {
		return r.Implementation
	}
	return r.Implementation + ", " + r.Knobs
}
