// Package effort counts simulations and requests for the benchmarks. Unlike times, these counts repeat.
package effort

import (
	"fmt"
	"os"
	"strings"
)

// Variable names a file to which every process appends a line for each simulation: its requests and its scenario.
const Variable = "PICKLOCK_EFFORT_LOG"

var path = os.Getenv(Variable)

// Note counts a simulation, if Variable is set.
func Note(scenario string, requests int) error {
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		defer file.Close()
		_, err = fmt.Fprintln(file, requests, scenario)
	}
	return err
}

// Sum adds up the lines of such a file.
func Sum(file string) (simulations, requests int, err error) {
	text, err := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		var n int
		if _, err := fmt.Sscan(line, &n); err != nil {
			return 0, 0, fmt.Errorf("%s:%d: %w", file, simulations+1, err)
		}
		simulations, requests = simulations+1, requests+n
	}
	return simulations, requests, err
}
