package compare

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
)

const nothingFinished = "no cell was finished, and nothing was written"

// writeFinishedCells ends a command that was interrupted before its table was complete.
func writeFinishedCells(cmd *cobra.Command, t *comparison, stage *outdir.Stage) error {
	planned := len(t.Applicable())
	isLastRowPartial := t.DropUnfinishedCells()
	if len(t.Rows) == 0 {
		return interrupted(cmd, nil, nothingFinished)
	}
	out := terminalOf(cmd)
	if isLastRowPartial {
		out.writeRow(t, len(t.Rows)-1)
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
		len(t.Applicable()), planned))
}
