package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/picklock-dev/picklock/internal/base/near"
)

// HelpWidth is how many columns the help takes at most.
const HelpWidth = 80

// NewHelp is the command "help", for those who type that.
func NewHelp(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:    "help [COMMAND]",
		Hidden: true,
		RunE: func(_ *cobra.Command, args []string) error {
			cmd, _, err := root.Find(args)
			if err == nil && cmd == root && len(args) > 0 {
				err = UnknownCommand(root, args[0])
			}
			if err != nil {
				return err
			}
			return cmd.Help()
		},
	}
}

// WriteHelp writes the help of a command. That of the program fits a terminal of 24 lines.
func WriteHelp(cmd *cobra.Command, _ []string) {
	out := cmd.OutOrStdout()
	if cmd.HasParent() {
		cmd.DisableFlagsInUseLine = true // they are listed
		fmt.Fprintf(out, "Usage: %s\n\n%s\n\n%s\n", cmd.UseLine(), cmd.Example, cmd.Long)
	} else {
		fmt.Fprintf(out, "%s\n%s\n", cmd.Long, cmd.Example)
	}
	list := func(title, group string) {
		fmt.Fprintf(out, "%s:\n", title)
		for _, c := range cmd.Commands() {
			if c.IsAvailableCommand() && c.GroupID == group {
				fmt.Fprintf(out, "  %-11s%s\n", c.Name(), c.Short)
			}
		}
	}
	for _, group := range cmd.Groups() {
		list(group.Title, group.ID)
	}
	if !cmd.HasParent() {
		return
	}
	if cmd.HasAvailableSubCommands() {
		list("\nCommands", "")
	}
	fmt.Fprintf(out, "\nFlags:\n%s", flagUsages(cmd))
}

// flagUsages lists the flags of a command. pflag appends "[=true|false]" to each value that has the method IsBoolFlag,
// so it gets copies without that method.
func flagUsages(cmd *cobra.Command) string {
	listed := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		shown := *f
		if f.Value.Type() == "bool" {
			shown.Value = struct{ pflag.Value }{f.Value}
		}
		listed.AddFlag(&shown)
	})
	return listed.FlagUsagesWrapped(HelpWidth)
}

// UnknownCommand words the error about a word that is no command.
func UnknownCommand(root *cobra.Command, word string) error {
	suggested := root.SuggestionsFor(word) // prefixes and synonyms
	if root.Flags().Lookup(word) != nil {
		suggested = []string{"--" + word}
	}
	if len(suggested) > 0 {
		return Usage("unknown command %q; did you mean %q?", word, suggested[0])
	}
	var names []string
	for _, c := range root.Commands() {
		if c.GroupID != "" {
			names = append(names, c.Name())
		}
	}
	if meant := near.Meant(word, names); meant != "" {
		return Usage("unknown command %q; %s", word, meant)
	}
	return Usage("unknown command %q: want one of %s", word, strings.Join(names, ", "))
}

// FlagError words an error about a flag, with the one that may have been meant.
func FlagError(cmd *cobra.Command, err error) error {
	if mistake := (UsageError{}); errors.As(err, &mistake) {
		return mistake
	}
	unknown := new(pflag.NotExistError)
	if !errors.As(err, &unknown) {
		return Usage("%w", err)
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	name := unknown.GetSpecifiedName()
	if letters := unknown.GetSpecifiedShortnames(); len(letters) > 1 { // -impl is read as -i -m -p -l
		name = wordOf(cmd, letters, names)
		err = fmt.Errorf("unknown flag: -%s; a long flag has two dashes", name)
	}
	if meant := near.Meant("--"+name, names); meant != "" && len(name) > 1 {
		return Usage("%w; %s", err, meant)
	}
	return Usage("%w", err)
}

// wordOf restores the name that was typed with one dash. The parser has dropped its first letters if they are short
// flags, as the v of -verbose is.
func wordOf(cmd *cobra.Command, rest string, names []string) string {
	word, _, _ := strings.Cut(rest, "=")
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Shorthand != "" && f.Changed && slices.Contains(names, "--"+f.Shorthand+word) {
			word = f.Shorthand + word
		}
	})
	return word
}
