package runner

import "github.com/picklock-dev/picklock/scenarios/internal/outcome"

// The result of a run and its parts. "go doc scenarios/internal/outcome" shows their fields and methods.
type (
	// Outcome is the result of a run. Verdicts has one verdict for each property, and Hash is equal for equal runs.
	Outcome = outcome.Outcome
	// Choice is the violation of an outcome that a counterexample is about.
	Choice = outcome.Choice
	// Wanted is what a violation has to be like to be chosen.
	Wanted = outcome.Wanted
	// Exchange is a request that a Redis server executed, with its reply.
	Exchange = outcome.Exchange
	// Frame is a message between a client and ZooKeeper.
	Frame = outcome.Frame
	// StepStart says when a thread began a step of its program.
	StepStart = outcome.StepStart
	// LeakSite is a place at which leaked goroutines wait.
	LeakSite = outcome.LeakSite
	// Oversleep says whether waiters skip attempts that can only be refused again.
	Oversleep = outcome.Oversleep
)

// ParseOversleep reads what the String method of an Oversleep writes.
func ParseOversleep(text string) (Oversleep, error) { return outcome.ParseOversleep(text) }
