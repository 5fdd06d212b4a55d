package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// parsed is a flag whose text is read, and refused if it is wrong, with the command line.
type parsed[T any] struct {
	name, text string
	into       *T
	read       func(text string) (T, error)
}

func (p *parsed[T]) String() string { return p.text }

func (p *parsed[T]) Type() string { return "string" }

func (p *parsed[T]) Set(text string) error {
	value, err := p.read(text)
	if errors.As(err, new(UsageError)) {
		return err
	} else if err != nil {
		return Usage("--%s: %w", p.name, err)
	}
	*p.into, p.text = value, text
	return nil
}

// Parse adds a flag that is read by a function.
func Parse[T any](cmd *cobra.Command, into *T, name, usage string, read func(string) (T, error)) {
	cmd.Flags().Var(&parsed[T]{name: name, into: into, read: read}, name, usage)
}

// OutFolder is the folder of --out, or another one without the flag, if it can be written.
func OutFolder(cmd *cobra.Command, otherwise string) (string, error) {
	folder := otherwise
	if flag := cmd.Flags().Lookup("out"); flag.Changed {
		if folder = flag.Value.String(); folder == "" {
			return "", Usage("--out: want a directory name")
		}
	}
	if err := disk.CheckFolder(folder); err != nil {
		return "", folderError(cmd, err)
	}
	return folder, nil
}

// folderError names --out as the cause only if the user gave it.
func folderError(cmd *cobra.Command, err error) error {
	if cmd.Flags().Changed("out") {
		return Usage("--out: %w", err)
	}
	if _, hasAdvice := errors.AsType[*outdir.ConflictError](err); hasAdvice {
		return err
	}
	return fmt.Errorf("%w; name another directory with --out", err)
}

// FreeFolder is OutFolder for a result that check must allow. With --out, a conflict is refused. Without it, the
// result gets the next free name.
func FreeFolder(cmd *cobra.Command, otherwise string, check func(dir string) error) (string, error) {
	if !cmd.Flags().Changed("out") {
		otherwise = outdir.Free(otherwise, check)
	}
	folder, err := OutFolder(cmd, otherwise)
	if err != nil {
		return "", err
	}
	err = check(folder)
	if err != nil {
		return "", folderError(cmd, err)
	}
	return folder, nil
}

// ResultFolder is FreeFolder for a result that the command owns while it runs.
func ResultFolder(cmd *cobra.Command, otherwise string, check func(dir string) error) (string, error) {
	return FreeFolder(cmd, otherwise, claiming(cmd, cmd.Name(), check))
}

// NoArguments refuses arguments.
func NoArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return Usage("%q: this command takes no arguments%s", args[0], listAdvice(cmd))
	}
	return nil
}

// OneArgument wants one argument and says which.
func OneArgument(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return Usage("want %s, not 0", what)
		}
		return OptionalArgument(what)(cmd, args)
	}
}

// OptionalArgument is OneArgument that also accepts none.
func OptionalArgument(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > 1 {
			return Usage("want %s, not %d%s", what, len(args), listAdvice(cmd))
		}
		return nil
	}
}

// listAdvice explains surplus arguments if a flag takes a list, as in --vary clients=2 4 8.
func listAdvice(cmd *cobra.Command) string {
	var lists []string
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if strings.HasSuffix(f.Value.Type(), "Slice") || f.Name == "vary" || f.Name == "seeds" {
			lists = append(lists, "--"+f.Name)
		}
	})
	if len(lists) == 0 {
		return ""
	}
	return "; the values of " + quantity.List(lists) + " are separated by commas, without spaces"
}
