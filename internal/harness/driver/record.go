package driver

import (
	"fmt"
	"os"
	"testing"

	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const recordOption = "-picklock.record"

// recordFile is beside the test, also if the test has changed its directory.
func recordFile() string {
	if here, err := os.Getwd(); err == nil && here == locktest.StartFolder {
		return passing.FileOfPackage(".")
	}
	return passing.FileOfPackage(locktest.StartFolder)
}

// readRecords reads the cases that must pass. A test that replaces them only checks that it can read the file.
func (tr *trial) readRecords() (err error) {
	if tr.recording, err = truth("record", recordFlag); err != nil {
		return err
	} else if tr.recording && testing.Short() {
		return fmt.Errorf("%s with -short: %w", recordOption, defects.ErrIncomplete)
	}
	if tr.records, err = passing.ReadFile(recordFile()); tr.recording {
		tr.records = nil
	}
	return err
}

// record writes the passing cases if it was asked to, and otherwise says when that is due.
func (tr *trial) record(rows []*campaign.Row, result decide.Result) error {
	var lines []string
	if tr.recording {
		line, err := defects.Record(recordFile(), tr.deciding().Passing(rows...), result)
		if err != nil {
			return fmt.Errorf("%s: %w", recordOption, err)
		}
		lines = append(lines, line)
	} else if result.Conclusion == campaign.AsExpected && !testing.Short() {
		lines = defects.RecordNotes(result, recordOption)
	}
	for _, line := range lines {
		fmt.Fprintln(os.Stderr, "picklock:", line) // seen without -v too
	}
	return nil
}
