package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// errBudget says that no lock was known when the budget ended.
var errBudget = &guest.LoadError{Message: "the budget ended while the file was loading: raise it"}

// open registers the locks of --in, in whichever language they are, and says so if that takes a while.
func (in *LockSource) open(cmd *cobra.Command, guests *guestFlags) (err error) {
	var messages bytes.Buffer // they would get into the line of progress
	if err := refuseGuestDirectory(in.Pkg.Name); err != nil {
		return err
	}
	if p := save.NewProgress(cmd.ErrOrStderr(), ""); guest.Handles(in.Pkg.Name) {
		p.While("loading "+in.Pkg.Name, func() { err = in.openGuest(cmd, guests, &messages) })
	} else {
		p.While(pace.Building, func() { err = in.openPackage(cmd.Context(), &messages) })
	}
	_, _ = messages.WriteTo(cmd.ErrOrStderr())
	return err
}

func (in *LockSource) openPackage(ctx context.Context, messages io.Writer) error {
	err := in.Pkg.Open(ctx, messages)
	in.compiled = time.Now()
	confined := slices.ContainsFunc(in.Pkg.Locks, func(d campaign.Description) bool { return d.Confined })
	if confined && confine.Available() != nil {
		cli.WriteLine(messages, "note: ", confine.Warning(confine.Available()))
	}
	return err
}

func (in *LockSource) openGuest(cmd *cobra.Command, f *guestFlags, messages io.Writer) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	p, ctx := in.Pkg, cmd.Context()
	f.Path, p.Flags, p.Clocks = p.Name, f.words(), true
	err = p.OpenForeign(func(directory string, runs *campaign.TestBinary) (locktest.Foreign, error) {
		launch, err := f.Prepare(ctx, directory)
		if err != nil {
			return locktest.Foreign{}, err
		}
		in.compiled = time.Now()
		ctx, cancel := in.withinBudget(ctx)
		defer cancel()
		return (&guestLoader{program: program, runs: runs, messages: messages}).load(ctx, launch, f.Shared)
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return errBudget
	} else if ctx.Err() == nil {
		PrintLoadDetail(messages, err)
	}
	return err
}

// PrintLoadDetail prints what a runtime or a compiler has said about a file that could not be loaded.
func PrintLoadDetail(messages io.Writer, err error) {
	if failure, is := errors.AsType[*guest.LoadError](err); is {
		for line := range strings.Lines(strings.ReplaceAll(failure.Detail, "\t", "    ")) {
			fmt.Fprintln(messages, visible.Line(strings.TrimSuffix(line, "\n")))
		}
	}
}

// withinBudget ends a context with the budget, if the command has one. That does not count the time of a compiler, so
// an empty build cache does not change a result.
func (in *LockSource) withinBudget(ctx context.Context) (context.Context, context.CancelFunc) {
	if in.budget == nil || *in.budget <= 0 {
		return context.WithCancel(ctx)
	}
	if in.compiled.IsZero() {
		in.compiled = time.Now()
	}
	return context.WithDeadline(ctx, in.compiled.Add(*in.budget))
}
