package runner

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// ErrTooLong is wrapped by the error of a run that records more events than the limit allows.
var ErrTooLong = errors.New("the run is too long")

// defaultEventLimit bounds a run's history, which is kept in memory to be checked.
const defaultEventLimit = 500_000

const eventLimitVariable = textfile.EventLimitVariable

// eventLimit reads that limit, and checks the one on memory.
func eventLimit() (int, error) {
	if _, err := lockcode.MaxGrowth(); err != nil {
		return 0, err
	}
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
	n := len(r.recorder.history.Events)
	if n > r.eventLimit && r.recording.Outcome.Err == nil {
		r.fail(fmt.Errorf("%w: %d history events after %v of %v, and the limit is %d; lower until or clients, or "+
			"raise %s", ErrTooLong, n, r.world.Now().Round(time.Millisecond), r.scenario.Until, r.eventLimit,
			eventLimitVariable))
	}
}
