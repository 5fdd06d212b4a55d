package generated

import (
	"fmt"

	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

// Score sums up the mistakes of many programs.
type Score struct {
	Correct, Broken              int
	FalseAlarms, Misses, Unknown int
	WrongKeys, MissingKeys       int
	// Found counts the broken programs that fail while their twins pass. Fitting are those of them whose causes name
	// the bug and cite nothing harmless.
	Found, Fitting int
	Differing      int
}

// Add counts one program.
func (s *Score) Add(p point.Point, mistakes Mistakes) {
	count := func(n *int, is bool) {
		if is {
			*n++
		}
	}
	broken := len(p.Bugs()) > 0
	found := broken && !mistakes.Has(Miss, NoVerdict, TwinFails)
	count(&s.Correct, !broken)
	count(&s.Broken, broken)
	count(&s.FalseAlarms, mistakes.Has(FalseAlarm))
	count(&s.Misses, mistakes.Has(Miss))
	count(&s.Unknown, mistakes.Has(NoVerdict))
	count(&s.WrongKeys, mistakes.Has(WrongKey))
	count(&s.MissingKeys, mistakes.Has(MissingKey))
	count(&s.Found, found)
	count(&s.Fitting, found && !mistakes.Has(WrongName, WrongBlame, FalseCause))
	count(&s.Differing, mistakes.Has(Differs))
}

func (s Score) String() string {
	return fmt.Sprintf(`programs        %d correct, %d broken
wrong verdicts  %d (%d false alarms, %d misses, %d unknown)
wrong keys      %d, and %d correct programs with a lock that was not found
found           %d of %d bugs
fitting causes  %d of %d bugs (%d %%)
unlike Go       %d`,
		s.Correct, s.Broken, s.FalseAlarms+s.Misses+s.Unknown, s.FalseAlarms, s.Misses, s.Unknown,
		s.WrongKeys, s.MissingKeys, s.Found, s.Broken, s.Fitting, s.Broken, 100*s.Fitting/max(s.Broken, 1), s.Differing)
}
