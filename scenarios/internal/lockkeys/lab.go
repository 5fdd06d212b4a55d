package lockkeys

import (
	"slices"
	"time"
)

// Lab runs the program. In each run a holder makes a call, and the runs of one setting are equal until it is frozen.
type Lab interface {
	// Observe lets the holder finish its call.
	Observe(Setting) Observation
	// Try freezes the holder and starts a rival.
	Try(Setting, Trial) Result
}

// Setting is the circumstances of the holder's call.
type Setting struct {
	Call string
	// Varied changes the machine, the date, the time of day and the random numbers.
	Varied bool
	// Later has the first of the job's calls precede it.
	Later bool
}

// Observation is what a call does without a rival.
type Observation struct {
	Works    bool
	Declared []string
	// Keys are those that the holder wrote, in that order, and then the others that existed when its work began.
	Keys []Key
}

// Key is a key of Redis, or a node without children.
type Key struct {
	Name string
	// AtWork says that it existed when the work began.
	AtWork bool
	// Written and Created say what the holder did before its work, and Released that it had removed the key in the end.
	Written, Created, Released bool
	// Foreign says that only another machine wrote it.
	Foreign   bool
	Ephemeral bool
	// TTL is the last that the holder set before its work; 0 = none.
	TTL time.Duration
}

// Trial is what a rival meets.
type Trial struct {
	// FreezeAt freezes the holder when it has written that key, and not at its work.
	FreezeAt string
	Removed  []string
	// SameHost makes the rival a new process on the holder's machine.
	SameHost bool
	// KeepsStore leaves the holder's writes in the store. Otherwise they are undone, since a mark there would keep the
	// rival out whatever the keys are.
	KeepsStore bool
	// Due is when a rival that nothing keeps out begins to work; 0 = not known.
	Due time.Duration
}

// Result is what became of the rival.
type Result struct {
	Works bool
	// Time is when it began to, and Has the keys that it had written and not removed by then.
	Time time.Duration
	Has  []string
}

// names lists the keys that pass a test.
func names(all []Key, test func(Key) bool) (some []string) {
	for _, k := range all {
		if test(k) {
			some = append(some, k.Name)
		}
	}
	return some
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(key string) bool { return slices.Contains(some, key) })
}
