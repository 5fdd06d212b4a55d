package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// Kind is a row of the table of defects.
type Kind struct {
	// Name is "violation/cause/detail".
	Name string
	// Also is a second violation with which the same cause and detail occur, or "".
	Also  string
	About string

	conditions []condition // one of them must hold
	flaw       *Flaw
}

// Table lists the kinds in the order in which they are tried.
func Table() []*Kind { return slices.Clone(table) }

func row(name, about string, needs ...need) *Kind {
	return &Kind{Name: name, About: about, conditions: []condition{needs}, flaw: &Flaw{Headline: about, Name: name}}
}

// leaseRow is a kind that may end a hold early without letting a rival in.
func leaseRow(name, about string, needs ...need) *Kind {
	return row(name, about, needs...).also(classLease)
}

func (k *Kind) also(class string) *Kind {
	k.Also = class
	return k
}

func (k *Kind) or(needs ...need) *Kind {
	k.conditions = append(k.conditions, needs)
	return k
}

// nameIn is the kind's name for a class of violations.
func (k *Kind) nameIn(class string) string {
	if _, rest, _ := strings.Cut(k.Name, "/"); class == k.Also {
		return class + "/" + rest
	}
	return k.Name
}

// name finds the first kind whose condition some clauses satisfy, and the clause to blame. Without a kind that is the
// first clause with a source line.
func (d *Data) name(clauses []Clause) (*Kind, *Clause) { return nameOf(d.header, clauses) }

func nameOf(h *history.Header, clauses []Clause) (*Kind, *Clause) {
	for _, k := range table {
		for _, c := range k.conditions {
			if c.holds(h, clauses) {
				return k, c[0].find(h, clauses)
			}
		}
	}
	for i := range clauses {
		if clauses[i].Source.File != "" {
			return nil, &clauses[i]
		}
	}
	return nil, nil
}

// condition is a list of needs that must all be met.
type condition []need

func (c condition) holds(h *history.Header, clauses []Clause) bool {
	return !slices.ContainsFunc(c, func(n need) bool { return (n.find(h, clauses) == nil) != n.absent })
}

// need asks for a clause that passes some tests, or for its absence.
type need struct {
	fact   Fact
	tests  []test
	absent bool
}

func has(fact Fact, tests ...test) need   { return need{fact, tests, false} }
func lacks(fact Fact, tests ...test) need { return need{fact, tests, true} }

func (n need) find(h *history.Header, clauses []Clause) *Clause {
	for i := range clauses {
		if c := &clauses[i]; c.Fact == n.fact && !slices.ContainsFunc(n.tests, func(t test) bool { return !t(h, c) }) {
			return c
		}
	}
	return nil
}

// test looks at nothing but a clause and the lock's declaration, so a name is as true as its clauses.
type test func(*history.Header, *Clause) bool

func by(roles ...ledger.Role) test {
	return func(_ *history.Header, c *Clause) bool { return slices.Contains(roles, c.Role) && !c.isAmbiguous() }
}

// isAmbiguous reports whether several calls can have sent the clause's request, so that its role is not known.
func (c *Clause) isAmbiguous() bool { return c.Request != nil && c.Request.Ambiguous }

func ofKind(kinds ...history.FaultKind) test {
	return func(_ *history.Header, c *Clause) bool {
		//nolint:forbidigo // the clause already cites this fault, and only its kind is read
		return c.Event.Fault != nil && slices.Contains(kinds, c.Event.Fault.Kind)
	}
}

func as(failure string) test {
	return func(_ *history.Header, c *Clause) bool { return c.Event.Command == failure }
}

func success(_ *history.Header, c *Clause) bool      { return c.Event.Type == history.OK }
func failure(_ *history.Header, c *Clause) bool      { return c.Event.Type != history.OK }
func byServer(_ *history.Header, c *Clause) bool     { return !c.Request.IsRequest() }
func afterRequest(_ *history.Header, c *Clause) bool { return c.Request != nil }
func shortens(_ *history.Header, c *Clause) bool     { return c.Value.Shortens() }
func getSet(_ *history.Header, c *Clause) bool       { return c.Request.Runs(c.Value.Key, "GETSET") }
func relative(_ *history.Header, c *Clause) bool     { return !c.Request.AbsoluteExpiry() }
func permit(h *history.Header, c *Clause) bool       { return h.Permits > 1 && c.Member != "" }
func unanswered(_ *history.Header, c *Clause) bool   { return !c.Request.Answered(c.To) }
func errored(_ *history.Header, c *Clause) bool      { return c.Request.Failed(c.To) }

func answered(_ *history.Header, c *Clause) bool {
	return c.Request.Answered(c.To) && c.Request.Error == ""
}

// givenUp is true of a request whose client closed the connection without the reply.
func givenUp(_ *history.Header, c *Clause) bool {
	return c.Request.Lost(c.To) && c.Request.Closed != 0 && c.Request.Closed <= c.To
}

// ofMutex tells the node of a mutex's holder, which has no Count, from the data of one of several holders.
func ofMutex(_ *history.Header, c *Clause) bool { return c.Count == 0 }

func ownLease(_ *history.Header, c *Clause) bool {
	return ledger.Acquires(c.Event) && c.Event.Lease > 0
}

// A TTL gets a name of its own if it is a tenth shorter than the lease, or more than twice as long. Closer to the lease
// it is a margin that the lock may have chosen. The clause gives the exact value.
func short(h *history.Header, c *Clause) bool {
	lease := h.Lease
	if c.Event != nil {
		lease = cmp.Or(c.Event.Lease, lease)
	}
	return c.Value.Value.TTL < lease-lease/10
}

func overTwoLeases(h *history.Header, c *Clause) bool {
	return h.Lease > 0 && c.Value.Value.TTL > 2*h.Lease && (h.Checks == nil || c.Value.Value.TTL > 2*h.Checks.LongestLease)
}
