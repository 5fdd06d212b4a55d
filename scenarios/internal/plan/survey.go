package plan

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// Survey is what base runs have shown of a program. Its enumerated cases are a pure function of this.
type Survey struct {
	// Version is up to SurveyVersion, and says which cases the steps get. A journal names cases by their seeds and does
	// not list those that have not run, so only the version tells whether it is complete.
	Version int `json:"version,omitzero"`
	// Edition is that of the release that made the survey, and 0 if its steps lack their keys.
	Edition int `json:"edition,omitzero"`

	Steps []Step `json:"steps"`
	// Lead is how long a call waits before its first request.
	Lead time.Duration `json:"lead,omitzero"`
	// Recovery is the declared time that the client needs after a fault.
	Recovery time.Duration `json:"recovery,omitzero"`
	// LongestLease is that of a further lock, if it is longer than the declared one.
	LongestLease time.Duration `json:"longest_lease,omitzero"`
	// Period says that a run can afford to wait for a job's whole period.
	Period bool `json:"period,omitzero"`
	// Exits says that it can only if idle processes exit, as when each of them keeps a session alive.
	Exits bool `json:"exits,omitzero"`
	// Periods is empty if no case calls a job as a period begins.
	Periods Periods `json:"periods,omitzero"`
	// Informed says that a holder has a deadline or a loss signal.
	Informed bool `json:"informed,omitzero"`
	// NoCancel says that a cancellation does not reach the job.
	NoCancel bool `json:"no_cancel,omitzero"`
	// NoLeaks says that a lock which is left behind cannot be told from a call that has nothing to do.
	NoLeaks bool `json:"no_leaks,omitzero"`
	// NoKey says that the lock keys of an application were neither declared nor proved.
	NoKey bool `json:"no_key,omitzero"`
	// Spins says that a call without a rival used up the requests of its base run before it worked.
	Spins bool `json:"spins,omitzero"`
	// Unfinished says that a call without a rival had not returned when its base run ended.
	Unfinished bool `json:"unfinished,omitzero"`
	// Cut counts the base runs that used up their requests.
	Cut int `json:"cut,omitzero"`
	// Omitted counts the steps beyond the limits.
	Omitted int `json:"omitted,omitzero"`
	// Failure says why base runs are missing.
	Failure string `json:"failure,omitzero"`
}

// SurveyVersion is that of new surveys.
const SurveyVersion = 7

// Step is a point of the program at which a disturbance can meet it.
type Step struct {
	Role string `json:"role"`
	// Under names the case in which the step appeared, if no undisturbed run has it.
	Under string `json:"under,omitzero"`
	// Name is unique among the steps of a role.
	Name   string   `json:"name"`
	Source string   `json:"source,omitzero"`
	Kind   StepKind `json:"kind"`
	Phase  Phase    `json:"phase"`
	// Key is the first key of its request, with {id} for the parts that vary.
	Key string `json:"key,omitzero"`
	// Request is its request in the grammar of faults, such as "request #2 of acquire #1".
	Request string `json:"request,omitzero"`
	// Copies are the same request to the other servers.
	Copies []string `json:"copies,omitempty"`
	// Lock says what its request did with a lock key. Surveys before version 4 lack it.
	Lock LockAccess `json:"lock,omitzero"`
	// Watches says that it sets a watch on ZooKeeper.
	Watches bool `json:"watches,omitzero"`
	// Behind says that another machine has the lock, Leased that the actor has a key with a TTL after the step, and
	// InCall that it has a call to cancel.
	Behind bool `json:"behind,omitzero"`
	Leased bool `json:"leased,omitzero"`
	InCall bool `json:"in_call,omitzero"`
	// Returned is when the actor's last call had returned, if the step comes after that.
	Returned time.Duration `json:"returned,omitzero"`
	// Tolerates is how late the reply to a grant or a renewal may be. It is 0 for other steps, and until it is measured.
	Tolerates time.Duration `json:"tolerates,omitzero"`
	// Begin and End are its times in the base run. They size a case; its disturbance is tied to the step itself.
	Begin time.Duration `json:"begin"`
	End   time.Duration `json:"end"`

	// cue replaces its triggers, in a case in which the actor has a past.
	cue string
}

// StepKind is a set of the things that a step can be.
type StepKind int

// The kinds of steps.
const (
	RequestStep StepKind = 1 << iota // a request to the lock's server
	WorkStep                         // the work, or a duty
	ThreadStep                       // a line of a job or a loop at which a thread can be preempted
	StoreStep                        // an access to the store
	LineStep                         // a line of a lock at which a thread can be preempted
)

// IsLine reports whether the step is a source line.
func (k StepKind) IsLine() bool { return k == ThreadStep || k == LineStep }

// LockAccess is what a request does with a lock key, or 0 if it has nothing to do with one.
type LockAccess int

// The accesses.
const (
	ReadsLock  LockAccess = iota + 1 // it names the key and leaves it as it is, as a refused SET NX does
	WritesLock                       // it creates, changes, renews or deletes the key
)

// Phase places a step relative to the work.
type Phase int

// The phases.
const (
	BeforeWork Phase = iota
	DuringWork
	AfterWork
)

// mostSteps bounds the steps of each kind in a survey.
var mostSteps = map[StepKind]int{RequestStep: 40, WorkStep: 16, ThreadStep: 24, StoreStep: 40, LineStep: 200}

// Add adds a step under a unique name, or counts it as omitted.
func (v *Survey) Add(step Step) {
	ofKind, namesakes := 0, 0
	for _, other := range v.Steps {
		if other.Kind == step.Kind {
			ofKind++
		}
		if other.Role == step.Role && (other.Name == step.Name || strings.HasPrefix(other.Name, step.Name+"#")) {
			namesakes++
		}
	}
	if ofKind >= mostSteps[step.Kind] {
		v.Omitted++
		return
	}
	if namesakes > 0 {
		step.Name += "#" + strconv.Itoa(namesakes+1)
	}
	v.Steps = append(v.Steps, step)
}

// String is the survey as a scenario has it.
func (v *Survey) String() string {
	text, _ := json.Marshal(v) // it has only strings and numbers
	return string(text)
}

// before and after are the triggers of the step.
func (s *Step) before() string { return s.trigger("before") }
func (s *Step) after() string  { return s.trigger("after") }

func (s *Step) trigger(when string) string {
	switch s.Kind {
	case WorkStep:
		return cmp.Or(s.cue, "in section of "+Actor)
	case ThreadStep, LineStep:
		return "in stall of " + Actor
	}
	return when + " " + s.Request + " of " + Actor
}
