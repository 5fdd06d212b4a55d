package runner

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// Transport says how clients talk to Redis.
type Transport string

// Direct hands requests over without encoding, Wire runs unmodified go-redis over simulated connections.
const (
	Direct Transport = "direct"
	Wire   Transport = "wire"
)

// Setup is everything that a run is a function of.
type Setup struct {
	Scenario       *scenarios.Scenario
	Implementation string
	// Locks has the implementation; nil = the catalogue of this program.
	Locks     *Locks `json:"-"`
	Seed      uint64
	Transport Transport
	// Plan replaces what the seed would draw, when FixedPlan is set.
	Plan      faults.Plan
	FixedPlan bool
	// Strategy decides when messages arrive and how long programs wait; "" = strategy.Uniform.
	Strategy string
	// Decisions, if not nil, replace what the strategy would decide: those of another run are made again.
	Decisions []strategy.Decision
	Trace     sim.TraceMode
	Oversleep Oversleep `json:",omitzero"`

	// WholeFlood keeps a flood of requests from ending the run, see Outcome.CutShort. Set it if the violation may be
	// accepted.
	WholeFlood bool `json:",omitempty"`
	// ListsSkipped asks for Outcome.Skipped.
	ListsSkipped bool `json:",omitempty"`

	// Exchanges has the outcome tell what the servers were asked and answered.
	Exchanges bool

	// WorkloadOnly leaves out the runs that learn the keys of a user-supplied lock, and its recovery check.
	WorkloadOnly bool `json:",omitempty"`

	// Unrecovered is that of an earlier outcome of this run. It saves time, and changes no result.
	Unrecovered bool `json:",omitempty"`

	// Everything makes the outcome's decisions complete: those of Decisions, and what is as drawn.
	Everything bool

	// BreakAt is the instant at which a debugger stops; nil = there is no debugger.
	BreakAt *time.Duration `json:",omitempty"`
}

// ParseTransport reads the name of a transport.
func ParseTransport(text string) (Transport, error) {
	if t := Transport(text); t == Direct || t == Wire {
		return t, nil
	}
	return "", fmt.Errorf("transport %q: want direct or wire", text)
}
