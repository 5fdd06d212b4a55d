package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
)

const (
	nothingFinished = "no cell was finished, and nothing was written"
	// partialFolder takes an unfinished table if the output directory has an earlier one.
	partialFolder = "interrupted"
)

// writeFinishedCells ends a command that was interrupted before its table was complete.
func writeFinishedCells(cmd *cobra.Command, t *table, folder string) error {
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
	if _, err := os.Stat(filepath.Join(folder, pageFile)); err == nil {
		folder = filepath.Join(folder, partialFolder)
	}
	if err := t.replaceFiles(folder); err != nil {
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
