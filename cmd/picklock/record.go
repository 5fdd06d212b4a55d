package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// recordVariable is the default of --record, as it is of the option in a test.
const recordVariable = "PICKLOCK_RECORD"

// readRecords reads the file of passing cases beside the test of --in, and checks that --record can replace it.
func (r *reporter) readRecords(cmd *cobra.Command) (err error) {
	if text := os.Getenv(recordVariable); text != "" && !cmd.Flags().Changed("record") {
		if r.recording, err = strconv.ParseBool(text); err != nil {
			return cli.Usage("%s %s: want true or false", recordVariable, text)
		}
	}
	switch {
	case r.recording && (r.in.Pkg == nil || r.baselineFile != "" || r.newBaseline != ""):
		return cli.Usage("--record needs --in and no baseline; --write-baseline puts the record into the baseline")
	case r.recording && !r.shard.Whole():
		return cli.Usage(`--record needs all shards: give it to "picklock merge"`)
	case r.in.Pkg == nil:
		return nil
	}
	file := r.in.Pkg.RecordFile()
	if r.records, err = passing.ReadFile(file); err != nil || !r.recording {
		return err
	}
	r.records = nil
	if err := disk.CheckFolder(filepath.Dir(file)); err != nil {
		return cli.Usage("--record: %w", err)
	}
	return nil
}

// recorded has the cases that must pass. A baseline's record replaces the one beside the test.
func (r *reporter) recorded() passing.Records {
	if r.baseline == nil {
		return r.records
	}
	return r.records.With(r.baseline.Passing)
}

// writeRecord implements --record.
func (r *reporter) writeRecord(errOut io.Writer, rows []*campaign.Row, decided decide.Result) error {
	if !r.recording {
		return nil
	}
	line, err := defects.Record(r.in.Pkg.RecordFile(), r.deciding().Passing(rows...), decided)
	if errors.Is(err, defects.ErrIncomplete) {
		return cli.Usage("--record: %w", err)
	} else if err != nil {
		return cli.Internal(fmt.Errorf("--record: %w", err))
	}
	fmt.Fprintln(errOut, line)
	return nil
}

func (r *reporter) recordNotes(decided decide.Result) []string {
	switch {
	case r.recording:
		return nil
	case r.baseline != nil:
		return defects.RecordNotes(decided, visible.Shell("--write-baseline", r.baseline.Source))
	}
	return defects.RecordNotes(decided, "--record")
}
