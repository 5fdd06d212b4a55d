package timeline

import (
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Expiry marks the point from which the holder itself no longer counts on a hold: the server may have ended it, or
// may end it at any later time.
type Expiry struct {
	Position int // the first event that comes after
	Acquire  int // the latest acquire of the hold
}

// Lapse is the point at which the server is known to have ended a hold.
type Lapse struct {
	Position int
	Clients  []int // those whose hold it may be
}

// LapsedBefore reports whether the record that a fact replaced or removed had passed its deadline by the clock that
// judges it.
func LapsedBefore(e *history.Event) bool {
	if e.F == history.RecordGone && strings.EqualFold(e.Command, history.CommandExpire) {
		return true
	}
	if e.Previous == nil || e.Previous.Expires == 0 {
		return false
	}
	now := e.Previous.Now
	if now == 0 && e.Record != nil {
		now = e.Record.Now
	}
	return e.Previous.Expires < now
}

// findLapses goes through the facts of one lock and gathers the ends of holds that the server decided.
func (tl *Timeline) findLapses(log *Lock) {
	for k, i := range log.Facts {
		e := &tl.Events[i]
		if !LapsedBefore(e) || tl.continues(i, e) {
			continue
		}
		owner := ""
		if e.Previous != nil {
			owner = e.Previous.Owner
		}
		setter, _ := tl.SetterBefore(log, k)
		if clients := tl.ownersOf(owner, setter); len(clients) > 0 {
			log.Lapses = append(log.Lapses, Lapse{Position: i, Clients: clients})
		}
	}
}

// continues reports whether a fact goes on with the hold of a record although it had passed its deadline: nobody
// noticed, so nothing ended. An acquire that starts again at the first level begins a new hold, and a release whose
// sender is not told that it worked found that the hold had ended.
func (tl *Timeline) continues(i int, e *history.Event) bool {
	if e.Previous == nil || e.Previous.Owner == "" {
		return false
	}
	var o *Operation
	if id := tl.OperationAt(i); id != none {
		o = &tl.Operations[id]
	}
	if e.F == history.RecordSet {
		fresh := o != nil && o.Acquires() && e.Record != nil && e.Record.Count <= 1
		return e.Record != nil && e.Record.Owner == e.Previous.Owner && !fresh
	}
	return e.Owner == e.Previous.Owner && o != nil && o.F() == history.Release && o.Outcome() == history.OK
}

// ownersOf finds the clients that a record may name: those of its owner and the one that set it.
func (tl *Timeline) ownersOf(owner string, setter int) []int {
	var clients []int
	if owner != "" {
		clients = append(clients, tl.ByOwner[owner]...)
	}
	if setter != none && !slices.Contains(clients, setter) {
		clients = append(clients, setter)
	}
	return clients
}

// OwnerName renders the owner of a record by the machines that go by it, or as it stands where none does.
func (tl *Timeline) OwnerName(owner string, setter int) string {
	if c := tl.ClientNamed(owner, setter); c != none {
		return tl.ClientName(c)
	}
	return owner
}

// Term is a stretch during which the record of a lock on the server named one owner: a grant as the server has it,
// whatever the client was told. The terms of a lock with one permit follow each other, unless the server made a grant
// while the record still named another.
type Term struct {
	Owner  string
	Client int // whose it is: the one client that goes by the owner, or that set the record; none when nobody knows
	From   int // the fact by which it began
	Last   int // the latest fact that changed the record without ending the term
	To     int // the fact by which it ended, Forever while it stood to the end
	Ending TermEnding
	// Over is when its lease is over in simulated time, if no clock but the true one counts; 0 while it has none.
	Over time.Duration
}

// Forever is after all positions.
const Forever = math.MaxInt

// TermEnding says why a term ended.
type TermEnding int

// The endings of terms.
const (
	TermStands      TermEnding = iota // it did not
	TermGiven                         // its owner gave it back
	TermLapsed                        // its lease was over by the clock that judges it
	TermDropped                       // the server lost it, or a third party removed it
	TermOverwritten                   // an acquire of another replaced it, though its lease was not over
	TermRobbed                        // a release of another removed or replaced it, though its lease was not over
)

// Displaced says that the server went on as if the term had ended although nothing had ended it.
func (t *Term) Displaced() bool { return t.Ending == TermOverwritten || t.Ending == TermRobbed }

// LeaseOver is when the lease in a record is over in simulated time, if its clock runs true from the event on; 0 =
// never.
func LeaseOver(e *history.Event) time.Duration {
	if e.Record == nil || e.Record.Expires == 0 {
		return 0
	}
	return e.Time + e.Record.Left()
}

// termFinder follows the record of one lock.
type termFinder struct {
	tl   *Timeline
	log  *Lock
	open []int // terms that stand, in order of their beginnings
}

// findTerms goes through the facts of one lock and gathers its terms in the order of their beginnings.
func (tl *Timeline) findTerms(log *Lock) {
	f := termFinder{tl: tl, log: log}
	for _, i := range log.Facts {
		e := &tl.Events[i]
		if e.F == history.RecordSet {
			f.set(i, e)
		} else {
			f.gone(i, e)
		}
	}
	log.termEnds = LatestEnds(log.Terms, func(t *Term) int { return t.To })
}

// openOf finds the standing term of an owner, as a place in open.
func (f *termFinder) openOf(owner string) int {
	for k := len(f.open) - 1; k >= 0; k-- {
		if f.log.Terms[f.open[k]].Owner == owner {
			return k
		}
	}
	return none
}

// end ends the standing term at a place in open.
func (f *termFinder) end(k, at int, why TermEnding) {
	t := &f.log.Terms[f.open[k]]
	t.To, t.Ending = at, why
	f.open = slices.Delete(f.open, k, k+1)
}

// set takes a fact by which the record names an owner.
func (f *termFinder) set(i int, e *history.Event) {
	owner := e.Owner
	if e.Record != nil {
		owner = e.Record.Owner
	}
	if e.Previous != nil {
		if k := f.openOf(e.Previous.Owner); k != none {
			why := f.replaced(i, e, &f.log.Terms[f.open[k]])
			if e.Previous.Owner != owner || why == TermLapsed {
				f.end(k, i, why)
			}
		}
	}
	if k := f.openOf(owner); k != none {
		t := &f.log.Terms[f.open[k]]
		t.Last, t.Over = i, LeaseOver(e)
		return
	}
	f.open = append(f.open, len(f.log.Terms))
	f.log.Terms = append(f.log.Terms, Term{
		Owner: owner, Client: f.tl.ClientNamed(owner, f.tl.CauseOf(i)), From: i, Last: i, To: Forever, Over: LeaseOver(e),
	})
}

// replaced says why a term ended whose record was replaced. The same owner may go on with it, as long as nobody has
// noticed that its lease was over.
func (f *termFinder) replaced(i int, e *history.Event, t *Term) TermEnding {
	if LapsedBefore(e) {
		if f.tl.continues(i, e) {
			return TermStands
		}
		return TermLapsed
	}
	if id := f.tl.OperationAt(i); id != none && f.tl.Operations[id].F() == history.Release {
		if f.tl.OwnRecord(i, e, t.Client) {
			return TermGiven
		}
		return TermRobbed
	}
	return TermOverwritten
}

// gone takes a fact by which a record is gone.
func (f *termFinder) gone(i int, e *history.Event) {
	k := len(f.open) - 1
	if e.Previous != nil {
		k = f.openOf(e.Previous.Owner)
	}
	if k < 0 {
		return
	}
	t := &f.log.Terms[f.open[k]]
	why := TermGiven
	switch {
	case strings.EqualFold(e.Command, history.CommandExpire):
		why = TermLapsed
	case strings.EqualFold(e.Command, history.CommandRestart),
		strings.EqualFold(e.Command, history.CommandRemove),
		e.Node == "":
		why = TermDropped
	case f.tl.OwnRecord(i, e, t.Client):
	case LapsedBefore(e):
		why = TermLapsed
	default:
		why = TermRobbed
	}
	f.end(k, i, why)
}

// ClientNamed finds the client that a record means: the setter if it goes by that owner, or the only one that does.
func (tl *Timeline) ClientNamed(owner string, setter int) int {
	clients := tl.ByOwner[owner]
	if owner == "" || len(clients) == 0 {
		return setter
	}
	switch {
	case len(clients) == 1:
		return clients[0]
	case slices.Contains(clients, setter):
		return setter
	}
	return none
}

// TermIsOf reports whether a term may be of client c.
func (tl *Timeline) TermIsOf(t *Term, c int) bool {
	if t.Client == c {
		return true
	}
	owner := tl.Clients[c].Owner
	return owner != "" && owner == t.Owner
}

// TermsIn calls visit with each term that stood at some time after one position and before another, the latest first,
// until visit returns false.
func TermsIn(log *Lock, after, before int, visit func(t *Term) bool) {
	k := sort.Search(len(log.Terms), func(k int) bool { return log.Terms[k].From > before })
	for k--; k >= 0 && log.termEnds[k] >= after; k-- {
		if t := &log.Terms[k]; t.To >= after && !visit(t) {
			return
		}
	}
}

// TermOf finds the latest term of client c that stood at some time between two positions, nil if there is none.
func (tl *Timeline) TermOf(log *Lock, c, after, before int) *Term {
	var found *Term
	TermsIn(log, after, before, func(t *Term) bool {
		if tl.TermIsOf(t, c) {
			found = t
		}
		return found == nil
	})
	return found
}

// SetterBefore finds the client that set the record that fact number k of a lock met, and by which fact.
func (tl *Timeline) SetterBefore(log *Lock, k int) (setter, set int) {
	if k == 0 || tl.Events[log.Facts[k-1]].F != history.RecordSet {
		return none, none
	}
	return tl.CauseOf(log.Facts[k-1]), log.Facts[k-1]
}

// OwnRecord reports whether the record that fact i replaced or removed may have been the sender's own.
func (tl *Timeline) OwnRecord(i int, e *history.Event, setter int) bool {
	cause := tl.CauseOf(i)
	requester := e.Owner
	if requester == "" && cause != none {
		requester = tl.Clients[cause].Owner
	}
	if e.Previous.Owner == requester || cause != none && cause == setter {
		return true
	}
	if cause == none || setter == none || tl.Clients[cause].Node == tl.Clients[setter].Node {
		// Nobody knows which process of the machine sent it: a request may arrive after its sender's end.
		return e.Owner == "" || len(tl.ByOwner[e.Previous.Owner]) == 0
	}
	return false
}

// Owners lists those whose hold a lapse may have ended.
func (l *Lapse) Owners() []int32 {
	owners := make([]int32, len(l.Clients))
	for i, c := range l.Clients {
		owners[i] = int32(c)
	}
	return owners
}
