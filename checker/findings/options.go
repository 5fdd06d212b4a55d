package findings

import "time"

// Guarantees says what a lock claims to do, as far as it changes what is judged.
type Guarantees struct {
	Reentrant    bool // the owner may lock again; as many releases free the lock
	Fenced       bool // holds carry a fencing token
	Leased       bool // a hold ends by itself and states its deadline
	Fair         bool // order of entry is order of asking
	Renewed      bool // a hold is extended until its unlock
	NotifiesLoss bool // whoever releases a hold that another has taken over since is told so
}

// Options are the choices of one Check. The zero value judges all properties of a plain lock.
type Options struct {
	// Properties are the ones to judge, groups included; nil means all. The order of verdicts is always that of
	// Properties().
	Properties []Property
	Guarantees Guarantees
	// LivenessBound is how long a lock that is waited for may stay without a holder after the heal. It has no
	// default: without it liveness is unknown.
	LivenessBound time.Duration
	// Overtakes is how often others may enter while one waits longer than LivenessBound; 0 means 100.
	Overtakes int
	// Margin is by how much a lease may end before its time without being called early; 0 means 1 ms, which is as exactly
	// as records tell it.
	Margin time.Duration
	// MaxViolations caps the violations that a verdict lists for one lock; 0 means 20. All are counted.
	MaxViolations int
}

// WithDefaults fills in the options that are zero.
func (o Options) WithDefaults() Options {
	if o.Overtakes <= 0 {
		o.Overtakes = 100
	}
	if o.Margin <= 0 {
		o.Margin = time.Millisecond
	}
	if o.MaxViolations <= 0 {
		o.MaxViolations = 20
	}
	return o
}
