package tally

import "github.com/picklock-dev/picklock/checker"

// First is the first seed that showed something.
type First struct {
	Seed uint64 `json:"first_seed"`
}

// Property counts the verdicts on one property.
type Property struct {
	Property checker.Property `json:"name"`
	Holds    int              `json:"holds"`
	Violated int              `json:"violated"`
	Unknown  int              `json:"unknown"`
	Skipped  int              `json:"skipped"` // not guaranteed by the lock
	// Unchallenged counts those of Holds in which the property could not have been broken.
	Unchallenged int `json:"unchallenged,omitempty"`
	// GaveUp counts the unknown ones for which there was something to judge.
	GaveUp int `json:"gave_up,omitempty"`
	// Porcupine counts the histories that Porcupine decided.
	Porcupine int `json:"porcupine,omitempty"`
	// Exempted counts the overlaps that one of checker.Limitations covers.
	Exempted int `json:"exempted,omitempty"`
	// Answers and Excused are the sums of those of the verdicts.
	Answers int `json:"answers,omitempty"`
	Excused int `json:"excused,omitempty"`
	// Limit is what no lock of this kind can prevent, if that came about.
	Limit string `json:"limit,omitempty"`

	*First // that violates it; nil = none does
}

// Untested reports whether the property was to be judged and no seed put it to the test.
func (p Property) Untested() bool { return p.Holds == 0 && p.Violated == 0 && p.Unknown > 0 }

// Mechanism counts the seeds that showed a known way of failing.
type Mechanism struct {
	Number string `json:"number"` // such as R1
	Name   string `json:"name"`
	Seeds  int    `json:"seeds"`
	First
	Properties []checker.Property `json:"properties"` // that it broke
}

// Fault counts the seeds that planned a fault of the scenario, and those in which it struck.
type Fault struct {
	Text    string `json:"text"`
	Planned int    `json:"planned"`
	Struck  int    `json:"struck"`
	// Optional says that it strikes what not every lock has: a renewal, a clean-up, or a message that nobody asked for.
	Optional bool `json:"-"`
}

// Drawn counts the faults that were drawn in one way.
type Drawn struct {
	From     string `json:"from"`  // the scenario's key: faults, swarm or target
	Seeds    int    `json:"seeds"` // that planned any
	Idle     int    `json:"idle"`  // seeds that planned some and injected none
	Planned  int    `json:"planned"`
	Injected int    `json:"injected"`
}
