package lockcode

import (
	"fmt"
	"os"
	"strconv"
)

// MemoryVariable sets, in MiB, by how much the code under test may grow its process without waiting for anything.
const MemoryVariable = "PICKLOCK_MAX_GROWTH"

const defaultGrowth = 1024

// MaxGrowth is that limit in bytes. With an error it is the default.
func MaxGrowth() (uint64, error) {
	text := os.Getenv(MemoryVariable)
	if text == "" {
		return defaultGrowth << 20, nil
	}
	limit, err := strconv.ParseUint(text, 10, 32)
	if err != nil || limit == 0 {
		return defaultGrowth << 20, fmt.Errorf("%s=%q: want a number of MiB, such as 4096", MemoryVariable, text)
	}
	return limit << 20, nil
}

// Outgrown says how a process has exceeded the limit between two of its sizes; "" if it has not.
func Outgrown(before, now uint64) string {
	limit, _ := MaxGrowth() // no run starts with an invalid one
	if now <= before+limit {
		return ""
	}
	return fmt.Sprintf("the code took over %d MiB of memory without waiting for anything simulated (%s sets this limit)",
		limit>>20, MemoryVariable)
}
