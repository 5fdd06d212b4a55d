package compare

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
)

const nothingFinished = "no cell was finished, and nothing was written"

// writeFinishedCells ends a command that was interrupted before its table was complete.
func writeFinishedCells(cmd *cobra.Command, t *table, stage *outdir.Stage) error {
	planned := len(t.applicable())
	isLastRowPartial := t.dropUnfinishedCells()
	if len(t.rows) == 0 {
		return interrupted(cmd, nil, nothingFinished)
	}
	out := terminalOf(cmd)
	if isLastRowPartial {
		out.writeRow(t, len(t.rows)-1)
	}
	out.writeServers(t)
	out.writeResult(t)
	draft, err := stage.Draft()
	if err != nil {
		return cli.Internal(err)
	}
	folder := tableKind.Destination(stage.Dir, false)
	err = t.publish(draft, folder, nil)
	if err != nil {
		return err
	}
	return interrupted(cmd, nil, fmt.Sprintf("%s has %d of %d cells", filepath.Join(folder, pageFile),
		len(t.applicable()), planned))
}

// dropUnfinishedCells also drops the rows that have no other. Rows finish in order, so only the last can be partial.
func (t *table) dropUnfinishedCells() (isLastRowPartial bool) {
	t.rows = slices.DeleteFunc(t.rows, func(r row) bool {
		return !slices.ContainsFunc(r.applicable(), func(c *cell) bool { return c.finished })
	})
	if len(t.rows) == 0 {
		return false
	}
	last := t.rows[len(t.rows)-1]
	for i, c := range last.cells {
		if c != nil && !c.finished {
			last.cells[i] = newCell(c.lock, c.fault)
			last.cells[i].interrupted, isLastRowPartial = true, true
		}
	}
	if isLastRowPartial {
		t.creditControls(last)
	}
	return isLastRowPartial
}
