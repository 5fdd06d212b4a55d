package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// lenientDuration makes a duration flag accept what scenarios accept, such as 10min.
type lenientDuration struct{ pflag.Value }

func (l lenientDuration) Set(text string) error {
	d, err := quantity.ParseDuration(text)
	if err != nil {
		return err
	}
	return l.Value.Set(d.String())
}

// RelaxDurations applies lenientDuration to all flags of a command and its subcommands.
func RelaxDurations(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Value.Type() == "duration" {
			if flag.Value = (lenientDuration{flag.Value}); flag.DefValue == "0s" {
				flag.DefValue = "" // keeps "(default 0s)" out of the help
			}
		}
	})
	for _, sub := range cmd.Commands() {
		RelaxDurations(sub)
	}
}
