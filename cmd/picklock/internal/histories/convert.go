package histories

import (
	"io"
	"reflect"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// convertCommand is "convert" with its flags.
type convertCommand struct {
	reader  cli.HistoryReader
	to, out string
}

var historyWriters = map[string]func(io.Writer, *history.History) error{
	"picklock": history.Encode, "edn": foreign.WriteEDN, "json": foreign.WriteJSON, "csv": foreign.WriteCSV,
}

// NewConvert makes the command convert.
func NewConvert() *cobra.Command {
	c := &convertCommand{}
	cmd := &cobra.Command{
		Use:   "convert FILE",
		Short: "Convert a history to or from Jepsen's formats",
		Long: `Convert reads a history as "picklock check" does, and writes it in picklock's
format, as Jepsen operations or as a table. Only picklock's format has a header;
convert lists the header fields that are lost. It writes times in nanoseconds.`,
		Example: `  picklock convert history.edn --time-unit ms --out history.jsonl
  picklock convert picklock-out/latest --to csv`,
		Args: cli.OneArgument("one history, or - for standard input"),
		RunE: c.run,
	}
	c.reader.Register(cmd)
	cmd.Flags().StringVar(&c.to, "to", "picklock",
		"`format` to write: picklock, edn, json or csv; an --out that ends in .edn or .csv sets it too")
	cmd.Flags().StringVar(&c.out, "out", "", "`file` to write (default standard output)")
	return cmd
}

func (c *convertCommand) run(cmd *cobra.Command, args []string) error {
	to := outputFormat(cmd, c.to, c.out)
	write := historyWriters[to]
	if write == nil {
		return cli.Usage("--to %q: want picklock, edn, json or csv", c.to)
	}
	r, err := cli.UntilInterrupted(cmd.Context(), func() (*foreign.Recording, error) {
		return c.reader.ReadWithNotes(cmd, args[0])
	})
	if err != nil {
		return err
	}
	if lost := headerFields(r.Header); len(lost) > 0 && to != string(foreign.Picklock) {
		cli.WriteLine(cmd.ErrOrStderr(), "lost: ", to+" has no header for "+strings.Join(lost, ", "))
	}
	return writeOutput(cmd, c.out, func(w io.Writer) error { return write(w, &r.History) })
}

// headerFields returns the JSON keys of the fields that are set.
func headerFields(h history.Header) (names []string) {
	h.Schema = 0
	for field, value := range reflect.ValueOf(h).Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); !value.IsZero() {
			names = append(names, name)
		}
	}
	return names
}
