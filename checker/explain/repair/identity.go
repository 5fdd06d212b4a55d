package repair

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/cause"
)

// Identity tells one bug of [Split] from the others of its name, whether or not those occur. It has no source line,
// since edits move that. It is taken from the run that needs least, whose facts are least likely to be an accident.
func Identity(bug Defect) string {
	mark := func(r Run) string {
		if r.isLocated() && isFixedInPlace(bug.Name) || cause.IsLeakSignature(r.Signature) {
			return r.Signature
		}
		return string(r.mistake())
	}
	marked := slices.DeleteFunc(slices.Clone(bug.Runs), func(r Run) bool { return mark(r) == "" })
	if len(marked) == 0 {
		return ""
	}
	return mark(slices.MinFunc(marked, func(a, b Run) int {
		return cmp.Or(a.Needs.Compare(b.Needs), cmp.Compare(mark(a), mark(b)))
	}))
}
