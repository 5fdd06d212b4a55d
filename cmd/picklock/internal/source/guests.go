package source

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// guestFlags are the flags for a file of --in that is not Go.
type guestFlags struct{ guest.File }

func (f *guestFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Runtime, "runtime", "", "with --in FILE, the `program` that runs it, if not the one in PATH")
	cmd.Flags().StringVar(&f.Classpath, "classpath", "",
		"with --in FILE.java, the class `path` of its libraries (default CLASSPATH, or else from pom.xml)")
	cmd.Flags().StringSliceVar(&f.Shared, "shared", nil,
		"with --in FILE, `packages` to load once for all simulated machines")
	for _, name := range []string{"runtime", "classpath", "shared"} {
		cmd.Flags().Lookup(name).Hidden = cmd.Name() == "debug" // it is for Go only
	}
}

// words repeats the flags that were given.
func (f *guestFlags) words() (words []string) {
	for _, flag := range [][]string{
		{"--runtime", f.Runtime}, {"--classpath", f.Classpath}, {"--shared", strings.Join(f.Shared, ",")},
	} {
		if flag[1] != "" {
			words = append(words, flag...)
		}
	}
	return words
}

// check refuses flags that would have no effect on what --in names.
func (f *guestFlags) check(p *locktest.Package) error {
	switch words, isGuest := f.words(), guest.Handles(p.Name); {
	case !isGuest && len(words) > 0:
		return cli.Usage("%s needs --in and a file that is not Go", words[0])
	case isGuest && !p.Clocks:
		return cli.Usage("--machine-clocks is for Go packages; other languages always have simulated clocks")
	}
	return nil
}

// open registers the locks of --in, in whichever language they are.
func (f *guestFlags) open(ctx context.Context, p *locktest.Package, messages io.Writer) error {
	if !guest.Handles(p.Name) {
		err := p.Open(ctx, messages)
		confined := slices.ContainsFunc(p.Locks, func(d campaign.Description) bool { return d.Confined })
		if confined && confine.Available() != nil {
			cli.WriteLine(messages, "note: ", confine.Warning(confine.Available()))
		}
		return err
	}
	f.Path, p.Flags, p.Clocks = p.Name, f.words(), true
	err := p.OpenForeign(func(directory string) (locktest.Foreign, error) { return f.load(ctx, directory, messages) })
	if failure, is := errors.AsType[*guest.LoadError](err); is && ctx.Err() == nil {
		for line := range strings.Lines(strings.ReplaceAll(failure.Detail, "\t", "    ")) {
			fmt.Fprintln(messages, visible.Line(strings.TrimSuffix(line, "\n")))
		}
	}
	return err
}

func (f *guestFlags) load(
	ctx context.Context, directory string, messages io.Writer,
) (foreign locktest.Foreign, err error) {
	program, err := os.Executable()
	if err != nil {
		return foreign, err
	}
	launch, err := f.Prepare(ctx, directory)
	if err != nil {
		return foreign, err
	}
	g, err := guest.Start(ctx, launch)
	if err != nil {
		return foreign, err
	}
	if launch = g.Launch(); launch.Confinement.Warning != "" {
		cli.WriteLine(messages, "note: ", launch.Confinement.Warning)
	}
	err = g.Rehearse()
	if g.Close(); err != nil {
		return foreign, err
	}
	if g.HasUnclearInvariants() {
		uses := askWorker[map[string]guest.InvariantUse](ctx, program, launch, "--invariants")
		if err := g.SettleInvariants(uses); err != nil {
			return foreign, err
		}
		launch = g.Launch()
	}
	for _, warning := range g.Warnings {
		fmt.Fprintln(messages, visible.Line(warning))
	}
	for _, lock := range g.Locks {
		foreign.Locks = append(foreign.Locks, lock.Description)
	}
	launch = checkSharing(ctx, program, launch, messages)
	launch = launch.WithLoadedFrameworks(g.Sources, func(l guest.Launch) guest.Sample { return sampleOf(ctx, program, l) })
	foreign.Worker = func(ctx context.Context) *exec.Cmd { return guestWorker(ctx, program, launch) }
	// Resumed campaigns and queues compare builds. Paths stay out, because they differ between computers.
	var sums []string
	for _, file := range append(g.Sources, program) {
		sums = append(sums, campaign.BuildOf("", file).Sum)
	}
	slices.Sort(sums)
	foreign.Build = filepath.Join(directory, "build")
	return foreign, os.WriteFile(foreign.Build, fmt.Append(nil, sums, f.Shared), 0o600)
}

// checkSharing returns a launch that does not share the packages of --shared, if sharing them changes a run.
func checkSharing(ctx context.Context, program string, launch guest.Launch, messages io.Writer) guest.Launch {
	unshared, exists := launch.Unshared()
	if !exists {
		return launch
	}
	switch own, shared := sampleOf(ctx, program, unshared), sampleOf(ctx, program, launch); {
	case own.Replaces(shared):
		fmt.Fprintln(messages, "the lock behaves differently if the packages of --shared are loaded only once, "+
			"so each machine loads them itself")
		return unshared
	case !own.Covers(shared):
		fmt.Fprintln(messages, "a short run did not finish without sharing the packages of --shared, "+
			"so it was not checked that they keep no state between machines")
	}
	return launch
}

func guestWorker(ctx context.Context, program string, launch guest.Launch, flags ...string) *exec.Cmd {
	argument, _ := json.Marshal(launch) // it has only plain values
	c := exec.CommandContext(ctx, program, append([]string{"worker", "guest", string(argument)}, flags...)...)
	c.Args[0], c.Env = os.Args[0], campaign.WorkerEnvironment()
	return c
}

// sampleOf has a worker take the sample. If that fails, no run is complete.
func sampleOf(ctx context.Context, program string, launch guest.Launch) guest.Sample {
	return askWorker[guest.Sample](ctx, program, launch, "--sample")
}

// askWorker returns what a worker prints for a flag; zero if it fails.
func askWorker[T any](ctx context.Context, program string, launch guest.Launch, flag string) (none T) {
	var printed T
	output, err := guestWorker(ctx, program, launch, flag).Output()
	if err != nil || json.Unmarshal(output, &printed) != nil {
		return none
	}
	return printed
}

func printAnswer[T any](out io.Writer, find func() (T, error)) error {
	found, err := find()
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(found)
}

// newGuestWorker is the worker for the locks of a guest.
func newGuestWorker() *cobra.Command {
	var samples, invariants bool
	cmd := &cobra.Command{
		Use:    "guest LAUNCH",
		Hidden: true,
		Args:   cli.OneArgument("the command of a guest"),
		RunE: func(cmd *cobra.Command, args []string) error {
			signal.Ignore(os.Interrupt) // the parent decides
			var launch guest.Launch
			if err := json.Unmarshal([]byte(args[0]), &launch); err != nil || len(launch.Args) == 0 {
				return cli.Usage("only picklock itself starts this command")
			}
			g, err := guest.Start(cmd.Context(), launch)
			if err != nil {
				return err
			}
			defer g.Close()
			g.ShareProcessor()
			if samples {
				return printAnswer(cmd.OutOrStdout(), g.Sample)
			} else if invariants {
				return printAnswer(cmd.OutOrStdout(), g.ObserveInvariants)
			}
			worker := campaign.NewWorker(cmd.InOrStdin(), cmd.OutOrStdout())
			worker.Afresh = func(run func()) error { return g.Afresh(cmd.Context(), run) }
			for _, lock := range g.Locks {
				worker.Locks = worker.Locks.With(lock.Entry)
			}
			_, err = worker.Serve("")
			return err
		},
	}
	cmd.Flags().BoolVar(&samples, "sample", false, "print the hash of a short run of each lock, and exit")
	cmd.Flags().BoolVar(&invariants, "invariants", false, "print how each job uses its member invariant, and exit")
	return cmd
}
