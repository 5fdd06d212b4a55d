package corpus

import "github.com/picklock-dev/picklock"

// design is a lock with one switch for each bug.
type design struct {
	name string
	// lock returns the lock with one bug switched on. For "" it returns the correct lock, the twin of all the others.
	lock func(bug string) picklock.Lock
	// builtin takes the place of lock, for a rule that applies only to built-in locks. It is a name such as redis/getset.
	builtin string
	// bugs, if listed, must each have a row.
	bugs []string
}
