package guest

import (
	"strconv"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// parameter answers that action with a number, or "-" if none was given. on is nil before any run.
func parameter(on *picklock.Machine, name string, unit time.Duration) string {
	if on == nil {
		return "-"
	}
	text := picklock.Parameter(on, name, "")
	if text == "" {
		return "-"
	} else if d, err := quantity.ParseDuration(text); err == nil {
		return strconv.FormatFloat(float64(d)/float64(unit), 'f', -1, 64)
	}
	return strconv.FormatFloat(picklock.Parameter(on, name, 0.0), 'f', -1, 64)
}
