package textfile

import (
	"fmt"
	"os"
	"strconv"
)

// Size limits, in bytes as stored. See docs/reference/limits.md.
const (
	MaxScenario = 1 << 20  // scenarios, fault files and other hand-written files
	MaxReplay   = 16 << 20 // replay files and scripts, which have a line per message or event
)

// EventLimitVariable is the environment variable that raises the limits on runs and histories.
const EventLimitVariable = "PICKLOCK_MAX_EVENTS"

// MaxEvents limits the events of a history file. Short lines take far more memory than their bytes.
func MaxEvents() int {
	raised, _ := strconv.ParseInt(os.Getenv(EventLimitVariable), 10, 32) // an invalid value raises nothing
	return max(1<<20, int(raised))
}

// MaxHistory limits the bytes of a history, verdict or trace file.
func MaxHistory() int64 { return 256 * int64(MaxEvents()) }

// TooManyEvents is the error for a history beyond MaxEvents.
func TooManyEvents() error {
	return fmt.Errorf("more than the limit of %d events; split the history or raise %s", MaxEvents(), EventLimitVariable)
}
