package story

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// usualFaults is how many faults count towards the limits on a story's length. More make it longer, so that they do not
// displace what the lock did.
const usualFaults = 5

// trim leaves out what matters least until the story has a length that can be read. Of steps that matter as much, the
// middle ones go first. The essential steps stay, and so does each write that a remaining step depends on.
func trim(steps []ranked) []ranked {
	var chosen []int
	faults, writes := 0, map[int]int{} // steps, by the number of an entry
	for i := range steps {
		if chosen = append(chosen, i); steps[i].fault {
			faults++
		}
		for _, e := range slices.Concat(steps[i].entries, steps[i].repeated) {
			writes[e.Number] = i
		}
	}
	extra := max(faults-usualFaults, 0)
	shown := chosen
	for rank := aside; rank >= vital && len(shown) > comfortableSteps; rank-- {
		enough := comfortableSteps
		if rank < rounding {
			enough = maxSteps + extra
		}
		spare := slices.DeleteFunc(slices.Clone(chosen), func(i int) bool {
			return steps[i].rank != rank || steps[i].essential
		})
		for len(spare) > 0 {
			drop := len(chosen) - enough
			if rank == aside {
				drop = len(spare) // half a hold is worse than none
			} else if rank == vital { // a longer story is better than one without these
				drop = len(spare) - maxSteps
			} else if drop <= 0 && len(shown) > enough {
				drop = 1
			}
			if drop = min(drop, len(spare)); drop <= 0 {
				break
			}
			first := (len(spare) - drop + 1) / 2
			chosen = slices.DeleteFunc(slices.Clone(chosen), func(i int) bool {
				_, gone := slices.BinarySearch(spare[first:first+drop], i)
				return gone
			})
			spare = slices.Delete(spare, first, first+drop)
			shown = withDependencies(steps, writes, chosen)
		}
	}
	kept := make([]ranked, len(shown))
	for k, i := range shown {
		kept[k] = steps[i]
	}
	return kept
}

// withDependencies adds the writes without which the chosen steps would not add up: the one whose data a step finds,
// the one that set a TTL which runs out, and the removal of a key that a later step finds gone or written anew. What
// an added write has found itself is not followed, or every hold would lead to the one before.
func withDependencies(steps []ranked, writes map[int]int, chosen []int) []int {
	shown, in := slices.Clone(chosen), map[int]bool{}
	for _, i := range chosen {
		in[i] = true
	}
	need := func(e *ledger.Entry) {
		if i, isStep := writes[e.Number]; isStep && !in[i] {
			shown, in[i] = append(shown, i), true
		}
	}
	for before := 0; before < len(shown); {
		before = len(shown)
		latest := map[ledger.Slot]*ledger.Version{} // as the steps so far have left it
		for _, i := range slices.Sorted(slices.Values(shown)) {
			s := &steps[i]
			_, wanted := slices.BinarySearch(chosen, i)
			for _, v := range s.found {
				expires := s.entries[0].Kind == evidence.Expired
				if v.Exists() && (wanted || expires) {
					need(v.Writer)
				}
				if v.Exists() && expires {
					need(ttlSet(v).By)
				}
				if old := latest[v.Slot]; old.Exists() && (!v.Exists() || v.Created != old.Created) && old.End() != nil {
					need(old.End().By)
				}
			}
			for _, e := range s.entries {
				for _, v := range e.Versions {
					latest[v.Slot] = v
				}
			}
		}
	}
	slices.Sort(shown)
	return shown
}

// ttlSet is the version that set the TTL which v has.
func ttlSet(v *ledger.Version) *ledger.Version {
	for v.Previous.Exists() && v.Previous.Value.Deadline == v.Value.Deadline {
		v = v.Previous
	}
	return v
}

// finder follows the servers' data from entry to entry.
type finder struct {
	d       *dataLog
	latest  map[ledger.Slot]*ledger.Version
	removed map[ledger.Slot]bool // at some time
}

func newFinder(d *dataLog) *finder {
	f := &finder{d, map[ledger.Slot]*ledger.Version{}, map[ledger.Slot]bool{}}
	for _, e := range d.Entries {
		for _, v := range e.Versions {
			f.removed[v.Slot] = f.removed[v.Slot] || !v.Exists()
		}
	}
	return f
}

// next lists what the next entry found in the keys and nodes that it names, announces or changes.
func (f *finder) next(e *ledger.Entry) (found []*ledger.Version) {
	add := func(v *ledger.Version) {
		if v != nil && !f.isFixture(v) && !slices.Contains(found, v) {
			found = append(found, v)
		}
	}
	names := e.Topics
	for _, c := range e.Commands() {
		names = slices.Concat(names, c.Args)
	}
	for _, name := range names {
		if e.Kind != evidence.Unanswered {
			add(cmp.Or(f.latest[ledger.Slot{Store: e.Server, Key: name}], f.latest[ledger.Slot{Key: name}]))
		}
	}
	for _, v := range e.Versions {
		add(v.Previous)
		f.latest[v.Slot] = v
	}
	return found
}

// isFixture reports whether a version is of a directory, or of a counter that every hold writes and nothing removes.
func (f *finder) isFixture(v *ledger.Version) bool {
	c := f.d.t.c
	return f.d.Directories[v.Key] || v.Store != "" && !f.removed[v.Slot] && v.Value.Deadline == 0 && v.Key != c.Key &&
		!f.d.Index.IsLock(v.Key)
}
