package foreign

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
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

// SetTimeUnit converts the times and durations of the events, which were read as nanoseconds. With a unit of zero it
// notes that assumption and the resulting span, by which a wrong unit shows.
func (r *Recording) SetTimeUnit(unit time.Duration) error {
	unknown := r.Format != Picklock && !r.Assumed.Has(NoTimes)
	switch {
	case unit == 0 && unknown:
		span := r.Events[len(r.Events)-1].Time - r.Events[0].Time
		r.remark(fmt.Sprintf("times are nanoseconds, so the history spans %v; --time-unit changes that", span))
		return nil
	case unit == 0:
		return nil
	case r.Format == Picklock:
		return errors.New("picklock's format is always in nanoseconds")
	case !unknown:
		return errors.New(`no operation has the key "time"`)
	}
	r.timeUnit = unit
	for i := range r.Events {
		for _, field := range reflect.ValueOf(&r.Events[i]).Elem().Fields() {
			if field.Type() != reflect.TypeFor[time.Duration]() {
				continue
			}
			if n, most := field.Int(), math.MaxInt64/int64(unit); n > most || n < -most {
				return fmt.Errorf("%d times %v is more than 292 years: want a smaller unit", n, unit)
			}
			field.SetInt(field.Int() * int64(unit))
		}
	}
	return nil
}
