package histories

import (
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
)

// outputFormat is the value of --to. Without that flag, an --out that ends in .csv or .edn chooses the format.
func outputFormat(cmd *cobra.Command, to, out string) string {
	extension := strings.ToLower(filepath.Ext(out))
	if !cmd.Flags().Changed("to") && (extension == ".csv" || extension == ".edn") {
		return extension[1:]
	}
	return strings.ToLower(to)
}

// writeOutput writes to the file of --out, or to standard output if there is none. An interrupt leaves the file as it
// was.
func writeOutput(cmd *cobra.Command, out string, write func(io.Writer) error) error {
	interruptible := func(w io.Writer) error {
		return cli.DoUntilInterrupted(cmd.Context(), func() error { return write(w) })
	}
	if out == "" {
		return interruptible(cmd.OutOrStdout())
	}
	return disk.ReplaceFile(out, interruptible)
}
