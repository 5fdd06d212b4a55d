// Package effort counts simulations, requests and events for the benchmarks. Unlike times, these counts repeat.
package effort

import (
	"fmt"
	"os"
	"strings"
)

// Variable names a file to which every process appends a line for each simulation: its requests, events and scenario.
const Variable = "PICKLOCK_EFFORT_LOG"

// The file is opened at the start, since a worker that has confined itself could not do so.
var log, errOpen = open(os.Getenv(Variable))

func open(path string) (*os.File, error) {
	if path == "" {
		return nil, nil
	}
	return os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
}

// Note counts a simulation, if Variable is set.
func Note(scenario string, requests int, events uint64) error {
	if log == nil {
		return errOpen
	}
	_, err := fmt.Fprintln(log, requests, events, scenario)
	return err
}

// Total is the effort of several simulations.
type Total struct{ Simulations, Requests, Events int }

// Sum adds up the lines of such a file.
func Sum(file string) (total Total, err error) {
	text, err := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		var requests, events int
		if _, err := fmt.Sscan(line, &requests, &events); err != nil {
			return Total{}, fmt.Errorf("%s:%d: %w", file, total.Simulations+1, err)
		}
		total = Total{total.Simulations + 1, total.Requests + requests, total.Events + events}
	}
	return total, err
}
