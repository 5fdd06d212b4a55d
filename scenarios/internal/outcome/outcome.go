// Package outcome has the result of a run, and picks and names the violation that a counterexample is about.
//
// An execution fills in what it has recorded, and package judge adds the verdicts. Package runner exports the types.
package outcome

import (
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

// Exchange is a request that a Redis machine executed and what it answered: enough to ask another server the same.
type Exchange struct {
	At      time.Duration // simulated time
	Server  string
	Clock   time.Time // what the server's clock showed
	Conn    uint64    // on which connection it came; 0 = from nobody who is a machine of the run
	Client  string    // the machine that sent it; "" = none
	Args    []string
	Queued  [][]string // of an EXEC, what it executed
	Reply   string     // as runner.ReplyText renders it
	Section bool       `json:",omitzero"` // the user's critical section sent it, not the lock
	// Left is how long each key that expires had still to live; one below 0 has ended since the exchange before.
	Left map[string]time.Duration
}

// Frame is a message between a client and the ZooKeeper machine, or something that happened there without one.
type Frame struct {
	Conn  uint64 // 0 = no message
	Reply bool   // from the server: an answer, or the event of a watch
	Data  []byte // as on the wire, without the length

	Expired int64  // the session that the server ended
	Made    string // the node that a third party made
	Removed string // the node that it removed, or that the server removed by itself
}

// StepStart says when a thread began a step of its program.
type StepStart struct {
	Thread  string // the program's name, such as c1/2
	Process int    // as in the history
	// Step is the position in the program. The number of its steps stands for the end of a round.
	Step int
	At   time.Duration
}

// LeakSite is a place at which leaked goroutines wait.
type LeakSite struct {
	// Source is the line, as "lock.go:45"; "" = they run none of the code under test.
	Source string `json:",omitempty"`
	// Functions lead to that place, as "Mutex.renew > sleep"; "" = they are not known.
	Functions string `json:",omitempty"`
}
