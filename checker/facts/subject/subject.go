// Package subject describes what a run tests: a lock, a job or a leader loop.
//
// What is data, such as a subject's suite and its words, is in a [Subject]. Behavior needs the private parts of a
// stage, so each stage keeps one [Table] of it.
package subject

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Subject is one of Lock, Job and Loop.
type Subject struct {
	// Name is the subject in signatures and steps, Noun in sentences, and Type the Go type that declares it.
	Name, Noun, Type string
	// Suite is the directory of its default scenarios.
	Suite string
	// Verb is the step of a scenario that calls it. A lock has many, and this is empty.
	Verb string
	// HasData says that its keys beside the lock are the application's data, and not the queues or counters of the lock.
	HasData bool
	// Units returns the durations in which its scenarios can be written, by name.
	Units func(Times) map[string]time.Duration
	Words Words
}

// Times are the durations that a subject declares.
type Times struct {
	Lease, Longest, Every, Within time.Duration
	// Recovery is the liveness bound of its server and client.
	Recovery time.Duration
}

// Words are the sentences that differ between subjects.
type Words struct {
	// Call begins a call, and Cancel replaces the description of a fault that cancels one.
	Call, Cancel string
	// Excused replaces the step in which a limitation ends a hold.
	Excused string
	// Unexercised says that no run tested mutual exclusion.
	Unexercised string
	// StandIn is the advice for an application that has never worked.
	StandIn string
	// Limitations has the texts that differ from those of checker.Limitations, by name.
	Limitations map[string]string
}

// longestPeriod is how many leases of a job's period the written scenarios wait for.
const longestPeriod = 10

// The subjects.
var (
	Lock = &Subject{
		Name: "lock", Noun: "lock", Type: "Lock", Suite: "suite",
		Units: func(Times) map[string]time.Duration { return nil },
		Words: Words{Unexercised: "mutual-exclusion was not exercised in any seed"},
	}
	Job = &Subject{
		Name: "job", Noun: "job", Type: "Job", Suite: "jobs", Verb: "run", HasData: true,
		Units: func(t Times) map[string]time.Duration {
			return map[string]time.Duration{
				"lease": t.Lease, "bound": t.Recovery + min(t.Every, longestPeriod*t.Lease),
				"short": min(t.Longest, t.Lease/10), "long": min(t.Longest, 3*t.Lease), "longest": t.Longest,
			}
		},
		Words: Words{
			Call: "calls the job", Limitations: withoutLossSignal,
			Excused:     "a fault may have cost it the lease: this work is excused for as long as the job cannot know",
			Unexercised: "no seed had both some work and two machines that called the job",
			StandIn:     "have the job call the stand-in for its work",
		},
	}
	Loop = &Subject{
		Name: "loop", Noun: "leader loop", Type: "Leader", Suite: "loops", Verb: "loop", HasData: true,
		Units: func(t Times) map[string]time.Duration {
			return map[string]time.Duration{"lease": t.Lease, "bound": t.Within}
		},
		Words: Words{
			Call: "starts the loop", Cancel: "is told to stop", Limitations: withoutLossSignal,
			Unexercised: "no loop did the duty in any seed", StandIn: "have the leader call the stand-in for its duty",
		},
	}
)

var withoutLossSignal = map[string]string{
	"pause":          "a machine that is paused, or whose timers do not fire, cannot notice that its lease has run out",
	"stall":          "a stalled thread cannot notice that the lease has run out",
	"no-loss-signal": "a job that does not stop its work goes on after a fault has cost it a part of its lease",
}

// Of returns the subject of a history.
func Of(h *history.Header) *Subject { return choose(h.Job != nil, h.Loop != nil) }

// Declaration is an impl.Guarantees. Importing that package would give the checker the client libraries.
type Declaration interface {
	IsJob() bool
	IsLoop() bool
}

// Declared returns the subject of a declaration.
func Declared(d Declaration) *Subject { return choose(d.IsJob(), d.IsLoop()) }

func choose(job, loop bool) *Subject {
	switch {
	case job:
		return Job
	case loop:
		return Loop
	}
	return Lock
}

// Table has a value for each subject.
type Table[T any] struct{ Lock, Job, Loop T }

// For returns the value of a subject.
func (t Table[T]) For(s *Subject) T {
	switch s {
	case Job:
		return t.Job
	case Loop:
		return t.Loop
	}
	return t.Lock
}
