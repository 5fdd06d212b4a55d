package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Reading has the decisions that a file can leave to its reader. A zero field is one that the user has not made.
type Reading struct {
	ValueIsLock, ValueIsToken, IgnoreValues bool
	Client, Renewal                         string
	// Lease is for the calls that have none of their own. Leased says that holds expire, also by a lease in the header.
	Lease  time.Duration
	Leased bool
	// AnyoneReleases says that the model lets a process release another's hold.
	AnyoneReleases bool
	Reentrant      bool
	// Initial is the value with which each register begins, and NilRead what a read of nil says.
	Initial, NilRead string

	// These stand for the answers to questions that have no field above.
	joinsProcesses  bool       // as with --client owner or worker, except for premature releases
	refusesRenewals bool       // as with --refusal renew
	leaseField      leaseField // the unknown key that has the lease of its call
	renewalName     string     // the unknown operation that is a renewal
}

// Question is a decision that Interpret had to make by itself.
type Question struct {
	// Text names the line and the flag, for the case that the verdict depends on the answer.
	Text string
	// Otherwise makes the other decision, as the advice in Text does.
	Otherwise func(Reading) Reading
	// LeftOut says that the other reading uses a part of the file that this one does not.
	LeftOut bool
}

// origin is what the file says about an event beyond its fields.
type origin struct {
	line      int
	name      string // in its value; it may be that of a lock
	namedKey  bool   // the name is the member "key" of a map
	leases    []unreadLease
	asRenewal *entry // if its operation is unknown and resembles one
}

// interpretation is a copy of a recording to which a reading is being applied.
type interpretation struct {
	*Recording
	Reading
	calls     []call
	external  bool
	questions []Question
}

// Interpret returns the recording as it is under a reading, and the questions that the reading leaves open.
func (r *Recording) Interpret(reading Reading) (*Recording, []Question, error) {
	if r.Object == Register {
		in := &interpretation{Recording: r, Reading: reading}
		in.askAboutRegister()
		return r, in.questions, nil
	}
	if r.Object != Lock {
		return r, nil, nil
	}
	copied := *r
	copied.Events, copied.Assumed = slices.Clone(r.Events), slices.Clone(r.Assumed)
	if reading.renewalName != "" {
		copied.renameToRenewal(reading.renewalName)
	}
	if reading.refusesRenewals {
		copied.SetRefusals([]string{history.Renew})
	}
	in := &interpretation{Recording: &copied, Reading: reading, calls: copied.lockCalls(), external: r.External()}
	if err := in.nameLocks(); err != nil {
		return nil, nil, fmt.Errorf("--value lock: %w", err)
	}
	in.readTokens()
	if in.external {
		if err := in.identifyClients(); err != nil {
			return nil, nil, fmt.Errorf("--client %s: %w", in.Client, err)
		}
		if err := in.checkDeadlines(); err != nil {
			return nil, nil, err
		}
		in.readLeaseFields()
		in.placeCalls()
		in.askAboutFailedRenewals()
	} else if in.Client != "" || in.Renewal != "" {
		in.remark("--client and --renewal do not apply to a history with a run's settings or a server's events")
	}
	in.supplyLeases()
	if in.external {
		in.askAboutUnknownRenewals()
	}
	return in.Recording, in.questions, nil
}

func (in *interpretation) ask(doubt, advice string, leftOut bool, otherwise func(*Reading)) {
	in.questions = append(in.questions, Question{
		Text: doubt + ", and the verdict depends on that: " + advice, LeftOut: leftOut,
		Otherwise: func(reading Reading) Reading {
			otherwise(&reading)
			return reading
		},
	})
}

func (r *Recording) originOf(position int) origin {
	if position < len(r.origins) {
		return r.origins[position]
	}
	return origin{}
}

// where names an event for a message.
func (r *Recording) where(position int) string {
	if line := r.originOf(position).line; line != 0 {
		return fmt.Sprintf("line %d", line)
	}
	return fmt.Sprintf("event %d", r.Events[position].Index)
}

// call is an operation on a lock. If it has only one event, that is both its invocation and its result.
type call struct {
	*history.Event
	result     *history.Event
	begin, end int // positions
}

func (c *call) succeeded() bool { return c.result.Type == history.OK || c.F == history.Renew }

func (c *call) failed() bool { return c.result.Type == history.Fail }

func (c *call) renews() bool { return c.F == history.Extend || c.F == history.Renew }

func (c *call) setsLease() bool { return (acquires(c.F) || c.renews()) && !c.failed() }

func (c *call) ownLease() time.Duration { return cmp.Or(max(c.result.Lease, 0), max(c.Lease, 0)) }

func (c *call) setKey(key string) { c.Key, c.result.Key = key, key }

func (c *call) setOwner(owner string) { c.Owner, c.result.Owner = owner, owner }

// lockCalls lists the calls on locks, and the reports of a renewal, a loss or a crash, in the order of their beginning.
func (r *Recording) lockCalls() (calls []call) {
	open := map[int]int{} // by process
	for i := range r.Events {
		e := &r.Events[i]
		k, isOpen := open[e.Process]
		switch {
		case !e.ByClient():
		case e.F == history.Renew, e.F == history.Lost, e.F == history.Crash:
			calls = append(calls, call{e, e, i, i})
		case !locks(e.F):
		case e.Type == history.Invoke:
			open[e.Process] = len(calls)
			calls = append(calls, call{e, e, i, i})
		case isOpen:
			calls[k].result, calls[k].end = e, i
			delete(open, e.Process)
		}
	}
	return calls
}

// replay visits the beginning and the end of each call, in the order of the events.
func (in *interpretation) replay(begin, end func(*call)) {
	at := make([]*call, len(in.Events))
	for i := range in.calls {
		c := &in.calls[i]
		at[c.begin], at[c.end] = c, c
	}
	for position, c := range at {
		if c != nil && position == c.begin {
			begin(c)
		}
		if c != nil && position == c.end {
			end(c)
		}
	}
}
