package corpus

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// design is a lock with one switch for each bug.
type design struct {
	name string
	// lock returns the lock with one bug switched on. For "" it returns the correct lock, the twin of all the others.
	lock func(bug string) picklock.Lock
	// function takes the place of lock, for a job or a leader loop. It gives the entry a name.
	function func(bug, name string) (impl.Entry, error)
	// servers is the number of independent servers that function needs; 0 = one.
	servers int
	// builtin takes the place of lock, for a rule that applies only to built-in locks. It is a name such as redis/getset.
	builtin string
	// guest takes the place of lock, for a design in Python, Node or Java.
	guest *guestFile
	// bugs, if listed, must each have a row.
	bugs []string
	// quiet says that the correct lock raises no warning but the one that its row expects.
	quiet bool
}

// guestFile is a file with several locks. A row's bug is the name of one of them, such as BrokenCheckThenDelete.
type guestFile struct {
	path string // from this directory
	twin string // the name of the correct lock
	// libraries says that it imports a client library that examples/guests has: see .ci/guests.
	libraries bool
}
