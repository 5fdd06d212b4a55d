package picklock

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var strictFlag = setting("strict", "the warnings that fail the test: all, or names with commas")

// strictWarnings are those that the lock or the option turns into failures.
func strictWarnings(lock Lock) ([]scenarios.Warning, error) {
	strict, err := scenarios.ParseWarnings(strings.Join(lock.Strict, ",") + "," + *strictFlag)
	if err != nil {
		return nil, fmt.Errorf("Lock.Strict or -picklock.strict: %w", err)
	}
	return strict, nil
}

// strictFailures reports the warnings that fail the test.
func (tr *trial) strictFailures(rows []*campaign.Row) (failures []string) {
	for _, w := range campaign.Warnings(rows) {
		if slices.Contains(tr.strict, w.Name) {
			failures = append(failures, fmt.Sprintf("%s\n%s -picklock.strict=%s", w, tr.footer(w.Row.Scenario, w.Seed), w.Name))
		}
	}
	return failures
}

// warningLines are the warnings in the summary of a pass.
func warningLines(rows []*campaign.Row) (lines []string) {
	for _, w := range campaign.Warnings(rows) {
		lines = append(lines, fmt.Sprintf("%s (-picklock.strict=%s makes this a failure)", w, w.Name))
	}
	return lines
}
