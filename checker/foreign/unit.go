package foreign

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// ParseTimeUnit reads the name of a unit of time.
func ParseTimeUnit(name string) (time.Duration, error) {
	units := map[string]time.Duration{
		"ns": time.Nanosecond, "us": time.Microsecond, "ms": time.Millisecond, "s": time.Second,
	}
	if unit, known := units[strings.ToLower(name)]; known {
		return unit, nil
	}
	return 0, fmt.Errorf("unknown unit %q: want ns, us, ms or s", name)
}

// NoteTimeUnit refuses a unit that cannot apply to the file. Without one, it notes the assumption of nanoseconds and
// the resulting span, by which a wrong unit shows.
func (r *Recording) NoteTimeUnit() error {
	switch {
	case r.assumesUnit():
		r.remark(fmt.Sprintf("times are nanoseconds, so the history spans %v; --time-unit changes that", r.span()))
	case r.timeUnit == 0, r.timeUnit == time.Nanosecond && r.Format == Picklock:
	case r.Format == Picklock:
		return errors.New("picklock's format is always in nanoseconds; pass the unit to convert, with the original file")
	case r.Assumed.Has(NoTimes):
		return errors.New(`no operation has the key "time"`)
	}
	return nil
}

// CheckScale refuses to compare an option's duration with times of an assumed unit, if the whole history is shorter
// than a thousandth of it. They probably have another unit, and the verdict would rest on the guess.
func (r *Recording) CheckScale(option string, d time.Duration) error {
	if !r.assumesUnit() || r.span() == 0 || r.span() >= d/1000 {
		return nil
	}
	return fmt.Errorf("as nanoseconds its times span only %v, beside %s %v: name their unit, as with --time-unit ms",
		r.span(), option, d)
}

func (r *Recording) assumesUnit() bool {
	return r.timeUnit == 0 && r.Format != Picklock && !r.Assumed.Has(NoTimes)
}

func (r *Recording) span() time.Duration { return r.Events[len(r.Events)-1].Time - r.Events[0].Time }

// duration reads a number in a unit, which can have a fraction unless it is nanoseconds. If v is no such number, it
// says what it should be.
func (v *value) duration(unit time.Duration) (d time.Duration, want string) {
	if unit <= time.Nanosecond {
		n, whole := v.integer()
		if !whole {
			return 0, "nanoseconds as a whole number, or --time-unit"
		}
		return time.Duration(n), ""
	}
	n, fits := quantity.Scaled(strings.TrimRight(v.text, "NM"), int64(unit))
	if v.kind != number {
		return 0, "a number"
	} else if !fits {
		return 0, "a smaller unit, or a time within 292 years"
	}
	return time.Duration(n), ""
}

// written is a time as the file has it.
func (m *importer) written(t time.Duration) string {
	unit := max(m.unit, time.Nanosecond)
	fraction := fmt.Sprintf(".%09d", (t%unit).Abs()*(time.Second/unit))
	return fmt.Sprintf("%d%s", t/unit, strings.TrimRight(strings.TrimRight(fraction, "0"), "."))
}
