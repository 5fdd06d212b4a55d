package plan

import "slices"

// likely lists the kinds of cases that found most bugs for each run, in the generated programs and in the corpus. A
// plain race comes early whatever it yields, since its counterexample needs no fault.
var likely = []likelyKind{
	{"rival-works", anyAction},
	{"thread-works", WorkStep},
	{"midnight", WorkStep},
	{"waiter-leaves", anyAction},
	{"holder-releases", anyAction},
	{"pause", WorkStep},
	{"crash", WorkStep},
	{"server-restart", WorkStep},
	{"partition", WorkStep},
	{Stop, WorkStep},
	{"lease-lost", WorkStep},
	{"rival-call", anyAction},
	{"lost-reply", anyAction},
	{"pause-before", anyAction},
	{"crash", anyAction},
	{"thread-overtakes", anyAction},
	{"lost-request", anyAction},
}

type likelyKind struct {
	disturbance string
	at          StepKind
}

// Priority is lower for a case that should run earlier. No seed depends on it.
func (c StepCase) Priority() int {
	if c.Step == nil {
		return -1
	}
	i := slices.IndexFunc(likely, func(k likelyKind) bool {
		return k.disturbance == c.disturbance.name && k.at&c.Step.Kind != 0
	})
	if i < 0 || c.Step.Under != "" || c.use != nil {
		return len(likely)
	}
	return i
}

// IsLikely reports whether a case is among those that run first.
func (c StepCase) IsLikely() bool { return c.Priority() < len(likely) }
