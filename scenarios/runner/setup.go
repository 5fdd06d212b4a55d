package runner

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/checker/timeline"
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

// Outcome is the result of a run.
type Outcome struct {
	Timeline   *timeline.Timeline
	Judging    checker.Options // with which the verdicts came about
	Verdicts   []checker.Verdict
	Mechanisms []mechanism.Finding
	Plan       faults.Plan
	Strikes    []int // how often each fault of the plan struck
	// Decisions are the strategy's, as far as they differ from what the seed draws; nil = it makes none.
	Decisions []strategy.Decision
	// Oversleep is what a setup needs to make this run with these decisions; zero if no waiter overslept.
	Oversleep Oversleep `json:",omitzero"`
	// Steps are those that the threads began, thread by thread; nil without a full trace.
	Steps []StepStart `json:",omitempty"`
	// Marks counts how often the run came to where locks break, in the order of strategy.AllMarks.
	Marks  []int
	Hash   uint64
	Events uint64
	End    time.Duration // when the workload ended, in simulated time
	Trace  sim.Trace
	Leaks  []string
	// LeakSource and Leaks are those of [sim.Result], without what lives once for each process or handle.
	LeakSource string `json:",omitempty"`
	// LeakSites are the places at which those goroutines wait, as far as they are known.
	LeakSites []LeakSite `json:",omitempty"`
	// Requests is when the server executed a request of a client, WakeUps when it woke one. On ZooKeeper the
	// history has the wake-ups instead, and the requests of a lock.
	Requests, WakeUps []time.Duration
	Exchanges         []Exchange // with Redis machines; nil unless the setup asks for them
	Frames            []Frame    // the same of the ZooKeeper machine
	Err               error      // the run could not be finished
	// Skipped has the invocations of the calls of a job that returned without work and without waiting. It is nil unless
	// the setup asks for it.
	Skipped []int64 `json:",omitempty"`
	// Busy has, for each server with a service time, the periods in which it worked.
	Busy [][]sim.Range `json:"-"`
	// Cut says why a run ended before it had made the Grants of its scenario.
	Cut measure.Cut `json:",omitempty"`
	// CutShort says why a run with a violation was ended before its time; "" = it was not.
	CutShort string `json:",omitempty"`
	// Origins tells for each fault of a drawn plan from which template of the scenario it was drawn.
	Origins []int
	// Swarmed and Targeted count the faults that follow those: from the scenario's swarm, then from its targets.
	Swarmed, Targeted int `json:",omitzero"`
	// Unrecovered says that the recovery check failed.
	Unrecovered bool `json:",omitempty"`
	// Warned is the evidence for the Warning of the scenario; "" = there is none.
	Warned string `json:",omitempty"`
	// Warnings has the evidence for the other warnings of the run.
	Warnings map[scenarios.Warning]string `json:",omitempty"`
	// Incidents has the events of those warnings that a counterexample can show.
	Incidents map[scenarios.Warning]checker.Violation `json:",omitempty"`
	// WarnedErrors has the error that a warning is about, as its kind and its line.
	WarnedErrors map[scenarios.Warning]string `json:",omitempty"`
	// Output is what a user-supplied lock logged and printed, in the instrumented build and with a full trace.
	Output []sim.Output
	// Calls counts how those of a job or a leader loop ended; nil for a lock.
	Calls *tally.Calls `json:",omitempty"`
	// Errors has each kind of error in which a call of a user-supplied lock ended without a fault or a timeout.
	Errors []tally.Error `json:",omitempty"`
	// Refused is the line at which the code did something that is not simulated, if that is known.
	Refused evidence.Frame `json:",omitzero"`
	// Case is set in a scenario with enumerated cases.
	Case *tally.Case `json:",omitempty"`
	// Instrumented says that the instrumented build made the run.
	Instrumented bool
	// Evidence is what counterexamples show of requests, replies and source lines; nil without a full trace.
	Evidence *evidence.Log `json:",omitempty"`
}

// ParseTransport reads the name of a transport.
func ParseTransport(text string) (Transport, error) {
	if t := Transport(text); t == Direct || t == Wire {
		return t, nil
	}
	return "", fmt.Errorf("transport %q: want direct or wire", text)
}
