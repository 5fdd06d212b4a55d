package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
)

// Verb says what a Step does.
type Verb string

// The verbs of steps. An acquire that is refused or fails skips everything up to its unlock.
const (
	Wait   Verb = "wait"   // do nothing for a while
	Lock   Verb = "lock"   // acquire; with For, for at most that long
	Try    Verb = "try"    // one attempt
	Work   Verb = "work"   // do something for a while, as long as the lock is believed to be held
	Lead   Verb = "lead"   // lead for a while, until told that the lock is lost
	Write  Verb = "write"  // write to the protected resource, if the lock is believed to be held
	Extend Verb = "extend" // extend the lease by hand, whether or not the hold is still valid
	Unlock Verb = "unlock" // release one level
	Nest   Verb = "nest"   // enter up to Levels levels deeper, each "lock for For", and leave them again

	Query     Verb = "query"     // ask whether the thread holds the lock, and whether it is taken
	Downgrade Verb = "downgrade" // acquire as a reader, and release as the writer
	Gather    Verb = "gather"    // try Levels keys with random names, hold them For a while, and release them

	Run  Verb = "run"  // call a job, whose work takes a while
	Loop Verb = "loop" // start a leader loop
)

// verb is everything that is known about a Verb, except what a client does for it.
type verb struct {
	name     Verb
	operands []operand // what follows the verb, in order
	// depth is 1 for a step that opens a critical section, which may be written with "read" before it, and -1 for one
	// that closes it.
	depth int
	lasts bool // it takes the time in For
	// precondition reports why step i cannot stand there. open are the acquires around it.
	precondition func(p Program, i int, open []int) error
	needs        guarantee // without which a lock cannot run it
	suits        guarantee // without which a random program does not take it
}

// verbs is the table of workload verbs. Preconditions consult it, so it cannot have an initializer.
var verbs []verb

func init() {
	verbs = []verb{
		{name: Wait, operands: []operand{howLong}, lasts: true},
		{
			name: Lock, operands: []operand{timeout, untilAnswered, contextEnd, withLease, withPermits, onKeys}, depth: 1,
			precondition: Program.checkAccess,
		},
		{name: Try, operands: []operand{withLease, withPermits, onKeys}, depth: 1, precondition: Program.checkAccess},
		{name: Work, operands: []operand{howLong}, lasts: true},
		{
			name: Lead, operands: []operand{howLong}, lasts: true,
			suits: guarantee{"Renews", func(g impl.Guarantees) bool { return g.Renewed }},
		},
		{name: Write},
		{name: Unlock, operands: []operand{retries}, depth: -1, precondition: Program.checkHeld},
		{
			name: Nest, operands: []operand{levels, timeout},
			suits: guarantee{"Reentrant", func(g impl.Guarantees) bool { return g.Reentrant }},
		},
		{name: Extend, needs: guarantee{"Extends", func(g impl.Guarantees) bool { return g.Extends }}},
		{
			name: Query, operands: []operand{onKeys}, precondition: Program.checkNamed,
			needs: guarantee{"Queries", func(g impl.Guarantees) bool { return g.Queries }},
		},
		{
			name: Downgrade, operands: []operand{timeout}, precondition: Program.checkWriter,
			needs: guarantee{"Downgrades", func(g impl.Guarantees) bool { return g.Downgrades }},
		},
		{
			name: Gather, operands: []operand{keyCount, heldFor}, lasts: true,
			needs: guarantee{"KeyPerCall", func(g impl.Guarantees) bool { return g.KeyPerCall }},
		},
		{name: Run, operands: []operand{eachWork, andFail, untilItWorks, andExit, asCall}, lasts: true, needs: ofJob},
		{name: Loop, needs: ofLoop},
	}
}

// row finds the verb in the table; the zero row if it is not there.
func (v Verb) row() verb {
	if i := slices.IndexFunc(verbs, func(row verb) bool { return row.name == v }); i >= 0 {
		return verbs[i]
	}
	return verb{}
}

func verbList() string {
	var list strings.Builder
	for _, row := range verbs {
		list.WriteString(string(row.name) + ", ")
	}
	return list.String() + "read lock"
}

// guarantee is a declaration of a lock. The zero value is one that every lock makes.
type guarantee struct {
	name     string
	declared func(impl.Guarantees) bool
}

func (g guarantee) lackedBy(lock impl.Guarantees) bool { return g.declared != nil && !g.declared(lock) }

func (p Program) checkHeld(i int, open []int) error {
	if len(open) == 0 {
		return fmt.Errorf("step %d, %s: nothing is locked there", i+1, p.Steps[i].Verb)
	}
	return nil
}
