package runner

import (
	"errors"
	"fmt"
	"os"
	"strconv"
)

// ErrTooLong is wrapped by the error of a run that records more events than the limit allows.
var ErrTooLong = errors.New("the run is too long")

// defaultEventLimit bounds a run's history, which is kept in memory to be checked.
const defaultEventLimit = 500_000

const eventLimitVariable = "PICKLOCK_MAX_EVENTS"

func eventLimit() (int, error) {
	text := os.Getenv(eventLimitVariable)
	if text == "" {
		return defaultEventLimit, nil
	}
	limit, err := strconv.Atoi(text)
	if err != nil || limit < 1 {
		return 0, fmt.Errorf("%s=%q: want a number of events, such as %d", eventLimitVariable, text, 4*defaultEventLimit)
	}
	return limit, nil
}

// enforceEventLimit fails a run whose history has outgrown the limit.
func (r *run) enforceEventLimit() {
	if r.failure == nil && len(r.recorder.history.Events) > r.eventLimit {
		r.failure = fmt.Errorf("%w: it reached the limit of %d history events at %.0fs of %v; lower until or clients, "+
			"or raise %s", ErrTooLong, r.eventLimit, r.world.Now().Seconds(), r.scenario.Until, eventLimitVariable)
	}
}
