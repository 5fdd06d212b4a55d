package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// Kind is a defect or a warning, with all that picklock says about it.
type Kind struct {
	// Name is "violation/cause/detail", or one word for a warning.
	Name string
	// Also is a second class of violations with which the same cause and detail occur, or "".
	Also Class
	// About is the headline. It may say only what each alternative of needs shows, and what it presumes.
	About string
	// Repair is shared with other kinds only if one change removes them all.
	Repair *Repair
	// FixedInPlace says that the fix goes into the call that the cause blames. Other kinds can blame either party of a
	// conflict, or a caller that only suffers from the bug.
	FixedInPlace bool

	// aboutWork replaces About for a job or a loop, which has calls, and no holds or methods.
	aboutWork string
	// presumes is a further premise of the headline; nil = none. A run that does not show it gets plain instead.
	presumes *sign
	plain    string
	needs    alternatives
	flaw     Flaw
}

func define(k Kind) *Kind {
	k.flaw = Flaw{Headline: k.About, Kind: &k}
	if k.Repair.id == "" {
		k.Repair.id = k.Name
		if k.Also != "" {
			_, k.Repair.id, _ = strings.Cut(k.Name, "/")
		}
	}
	return &k
}

// byName is how entries, journals and command lines get from a name to its value.
var byName = func() map[string]*Kind {
	kinds := map[string]*Kind{}
	for _, k := range slices.Concat(table, warnings) {
		kinds[k.Name], kinds[k.nameIn(k.Also)] = k, k
	}
	return kinds
}()

// Lookup finds a defect or a warning by its name; nil if there is none.
func Lookup(name string) *Kind { return byName[name] }

// nameIn is the kind's name for a class of violations.
func (k *Kind) nameIn(class Class) string {
	if _, rest, _ := strings.Cut(k.Name, "/"); class != "" && class == k.Also {
		return string(class) + "/" + rest
	}
	return k.Name
}

// Includes implements Set.
func (k *Kind) Includes(name string) bool { return name == k.Name || name == k.nameIn(k.Also) }

// In is the one of the kind's two names that is in a class.
func (k *Kind) In(class Class) Set {
	return setFunc(func(name string) bool { return name == k.nameIn(class) })
}

// headline words the kind for one run.
func (k *Kind) headline(f Facts) string {
	if k.presumes != nil && !k.presumes.holds(f) {
		return k.plain
	}
	return k.aboutFor(subject.Of(f.header))
}

func (k *Kind) aboutFor(s *subject.Subject) string {
	if s == subject.Lock || k.aboutWork == "" {
		return k.About
	}
	return strings.ReplaceAll(k.aboutWork, "[subject]", s.Name)
}

// name finds the first kind whose condition some clauses satisfy, and the clause to blame. Without a kind that is the
// first clause with a source line.
func (d *Data) name(clauses []Clause) (*Kind, *Clause) { return nameOf(d.header, clauses) }

func nameOf(h *history.Header, clauses []Clause) (*Kind, *Clause) {
	for _, k := range table {
		for _, c := range k.needs {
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

// alternatives are conditions of which one must hold.
type alternatives []condition

func when(needs ...need) alternatives { return alternatives{needs} }

func (a alternatives) or(needs ...need) alternatives { return append(a, needs) }

// condition is a list of needs that must all be met. The first is blamed.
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
