// Package linearizability decides whether the answers of one lock are those of a lock object that handled the calls one
// at a time.
//
// A History has the lock object and the steps that were asked of it, and Porcupine decides about it. Check is an
// independent search, which names the illegal step and scales to millions of steps.
// All limits count steps and not time, so that an
// answer is a function of the history.
package linearizability

// History is what was asked of one lock object, which nobody held at first.
type History struct {
	Lock  Lock
	Steps []Step // in the order of their calls; ends of holds that nobody asked for come after all others
}

// None is no position, and no step.
const None = -1

// Step is one operation as the lock object sees it, and between which positions of the history it took effect.
type Step struct {
	Operation
	ID   int // the caller's own number for it
	Call int
	// Return is None if it may happen at any time after the call, or never. The end of a hold that the server decided
	// has the position of its call.
	Return int
}

// readOnly says that the step never changes the state, so that it may be taken as soon as it is legal.
func (s *Step) readOnly() bool { return s.Action == Refuse || s.Action == Deny }

// optional says that the step need not happen at all: its outcome is unknown, or it is the end of a hold that may end
// at any time.
func (s *Step) optional() bool { return s.Lenient && s.Return == None }

// ends says that a hold may end by the step, or at any time after it.
func (s *Step) ends() bool { return s.Action == Release || s.Hold != 0 }

// lapse says that the step is the end of a hold that the server decided at one point.
func (s *Step) lapse() bool { return s.Action == Expire && s.Return != None }

// mayLapse says that the step is the end of a hold that may end at any time.
func (s *Step) mayLapse() bool { return s.Action == Expire && s.Return == None }

// Result says whether there is an order in which the lock object gives all answers.
type Result int

// The results.
const (
	Unknown Result = iota
	Legal
	Illegal
)

// Answer is what was found out about a history.
type Answer struct {
	Result Result
	Limit  string // why it is unknown
	// Step is the first that cannot have been answered as it was, States are those in which the lock may have been then.
	Step   *Step
	States []State
	Window *Window // the steps before it
}
