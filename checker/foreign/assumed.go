package foreign

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Assumption is a decision about something that a file does not state. Code looks at its kind, and people at its text.
type Assumption struct {
	Kind AssumptionKind
	Text string
}

// AssumptionKind identifies an assumption on which a later step depends, or which it can withdraw.
type AssumptionKind int

// The kinds of assumption.
const (
	Remark             AssumptionKind = iota // nothing depends on it
	NoTimes                                  // the order of the lines is the order of the events
	NoLease                                  // holds do not expire
	DerivedDeadlines                         // a client relies on its hold for one lease
	SeparateClients                          // each process is a client
	OneLock                                  // the calls without a key share a lock
	IgnoredName                              // a value does not name a lock
	IgnoredToken                             // a value is not a fencing token
	InconclusiveErrors                       // a lock operation that fails with an error is no refusal
	InconclusiveCAS                          // a failed cas is no refusal
)

// Assumptions lists each assumption once, in the order in which they were made.
type Assumptions []Assumption

// Has reports whether there is an assumption of a kind.
func (a Assumptions) Has(kind AssumptionKind) bool {
	return slices.ContainsFunc(a, func(assumed Assumption) bool { return assumed.Kind == kind })
}

// Texts returns the sentences to print. The result is never nil.
func (a Assumptions) Texts() []string {
	texts := make([]string, len(a))
	for i, assumed := range a {
		texts[i] = assumed.Text
	}
	return texts
}

func (a *Assumptions) add(kind AssumptionKind, text string) {
	if assumed := (Assumption{kind, text}); !slices.Contains(*a, assumed) {
		*a = append(*a, assumed)
	}
}

func (a *Assumptions) withdraw(kind AssumptionKind) {
	*a = slices.DeleteFunc(*a, func(assumed Assumption) bool { return assumed.Kind == kind })
}

func (r *Recording) remark(text string) { r.Assumed.add(Remark, text) }

const (
	ignoredKey      = "line %d: the unknown key %.60q is ignored"
	separateClients = "each process is a separate client"
)

// newRecording adds the assumptions that do not depend on the format.
func newRecording(h history.History, format Format, assumed Assumptions) *Recording {
	r := &Recording{History: h, Format: format, Object: objectOf(&h), Assumed: assumed}
	assume := func(text string, args ...any) { r.remark(fmt.Sprintf(text, args...)) }
	for _, ignored := range h.Ignored {
		if ignored.Operation == "" {
			assume(ignoredKey, ignored.Line, ignored.Key)
		} else if r.Object == Lock {
			assume("line %d: the unknown operation %.60q does not affect a lock and is not checked", ignored.Line,
				ignored.Operation)
		}
	}
	if h.Header.ServerOnly {
		return r
	}
	open, owners := map[int]bool{}, map[string]int{}
	leased, shared := h.Header.Lease != 0, false
	for i := range h.Events {
		e := &h.Events[i]
		if leased = leased || e.Deadline != 0 || e.Lease > 0; !e.ByClient() {
			continue
		}
		if e.Owner != "" {
			first, known := owners[e.Owner]
			shared, owners[e.Owner] = shared || known && first != e.Process, e.Process
		}
		if e.Type == history.Invoke {
			open[e.Process] = true
		} else if !e.StandsAlone() || e.F == history.Crash {
			delete(open, e.Process)
		}
	}
	if len(open) > 0 {
		assume("%s without a return may take effect at any later time, or never", quantity.Plural(len(open), "call"))
	}
	if r.Object == Lock && !leased {
		r.Assumed.add(NoLease, "no lease is known: a hold lasts until it is released or reported lost")
	}
	if shared && !h.Header.OwnersAreClients {
		r.Assumed.add(SeparateClients, separateClients+", although some name the same owner")
	} else if len(owners) == 0 {
		r.Assumed.add(SeparateClients, separateClients)
	}
	return r
}
