package picklock

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Parameter returns a setting of your own, as given by "picklock sweep --vary retry=1ms,10ms" or a scenario's knobs,
// and otherwise the fallback. Call it in New: a parameter that is given and not read there is an error.
func Parameter[T time.Duration | int | float64 | string](m *Machine, name string, fallback T) T {
	text, given := m.settings.Knobs[name]
	if !given {
		return fallback
	}
	var value T
	var err error
	want := "a number"
	switch v := any(&value).(type) {
	case *time.Duration:
		want = "a duration such as 10ms"
		*v, err = quantity.ParseDuration(text)
	case *int:
		want = "a whole number"
		*v, err = strconv.Atoi(text)
	case *float64:
		if *v, err = strconv.ParseFloat(text, 64); math.IsNaN(*v) || math.IsInf(*v, 0) {
			err = strconv.ErrRange
		}
	case *string:
		*v = text
	}
	if err != nil {
		readParameters().Store(name, "want "+want)
		return fallback
	}
	readParameters().LoadOrStore(name, "")
	return value
}

// readParameters maps the parameters that the calling process has read to what is wrong with their values, or "".
func readParameters() *sync.Map {
	type key struct{}
	if read, onMachine := linked().Local(key{}, func() any { return new(sync.Map) }); onMachine {
		return read.(*sync.Map)
	}
	return new(sync.Map)
}

// checkingParameters has an entry's constructor fail if it ignores a parameter. A misspelled name would otherwise give
// a flat line, which looks like a result.
func checkingParameters(entry impl.Entry) impl.Entry {
	construct := entry.New
	entry.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		lock, err := construct(env, settings)
		if err != nil {
			return nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(settings.Knobs)) {
			problem, read := readParameters().Load(name)
			if !read && entry.Servers && name == declared.ServersParameter &&
				settings.Knobs[name] == strconv.Itoa(len(env.Servers)) {
				continue // it has set the number of servers
			}
			if !read {
				problem = "the constructor does not read it; see docs/reference/plots.md#your-own-parameters"
			}
			if !read && name == declared.LossParameter {
				problem = "the constructor does not read it; for packet loss, write percentages such as loss=0%,0.5%,5%"
			}
			if problem != "" {
				return nil, fmt.Errorf("%s%s=%s: %s", declared.BadParameter, name, settings.Knobs[name], problem)
			}
		}
		return lock, nil
	}
	return entry
}
