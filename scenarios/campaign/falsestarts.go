package campaign

import "github.com/picklock-dev/picklock/checker"

const (
	// mostFalseStarts is how many seeds a user-supplied lock may fail before any has tested it. Such a lock has a
	// mistake in its set-up, which all further seeds would only repeat.
	mostFalseStarts = 10
	// mostCrashes takes its place where a failure may be accepted. Only crashes count then, since each costs a process.
	mostCrashes = 50
)

// neverStarts counts a block, and reports whether its lock has had nothing but too many false starts.
func (r *underway) neverStarts(row *Row, block *Tally) bool {
	lock, seeds, most := row.Implementation, block.Crashes.Seeds, mostCrashes
	mayAccept := r.needsWholeRuns() || row.Stated || row.mayPassWithViolation()
	if ofTest(r.Locks, lock) && !mayAccept {
		seeds, most = block.falseStarts(), mostFalseStarts
	}
	if seeds < block.Ran {
		r.falseStarts[lock] = -1
	} else if r.falseStarts[lock] >= 0 {
		r.falseStarts[lock] += block.Ran
	}
	return r.falseStarts[lock] >= most
}

// falseStarts counts the seeds in which the code failed. It is 0 if any seed has tested mutual exclusion.
func (t *Tally) falseStarts() int {
	seeds := t.Crashes.Seeds + t.Failures.Seeds - t.Starved
	for _, p := range t.Properties {
		if p.Property == checker.MutualExclusion && p.Holds+p.Violated > 0 {
			return 0
		}
		if p.Property == checker.LockCode {
			seeds += p.Violated
		}
	}
	return seeds
}
