package source

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// guestLoader finds out what a file declares, and how its guests are started. It asks workers, the last of which stays
// for the runs.
type guestLoader struct {
	program  string
	runs     *campaign.TestBinary
	messages io.Writer
	// serving is the launch of the worker that runs has.
	serving guest.Launch
}

func (l *guestLoader) load(ctx context.Context, launch guest.Launch, shared []string) (f locktest.Foreign, err error) {
	// Resumed campaigns and queues compare builds. Paths stay out, because they differ between computers.
	sums := []string{campaign.BuildOf("", l.program).Sum}
	cache := launch.FrameworkCache(sums[0])
	launch, sources := cache.Recall()
	file, err := l.introduce(ctx, launch)
	if err != nil {
		return f, err
	}
	if launch = file.Launch; sources == nil {
		sources = file.Sources
		sample := func(of guest.Launch) guest.Sample { return l.sample(ctx, of) }
		launch = l.checkSharing(ctx, launch).WithLoadedFrameworks(sources, sample)
		cache.Keep(launch, sources)
	}
	if !reflect.DeepEqual(launch, l.serving) {
		l.runs.Close()
	}
	for _, source := range sources {
		sums = append(sums, campaign.BuildOf("", source).Sum)
	}
	slices.Sort(sums)
	f.Locks, f.Worker, f.Build = file.Locks, guestWorker(l.program, launch), filepath.Join(launch.Scratch, "build")
	return f, cmp.Or(ctx.Err(), os.WriteFile(f.Build, fmt.Append(nil, sums, shared), 0o600))
}

func (l *guestLoader) greet(ctx context.Context, launch guest.Launch, flag string) (hello guest.Greeting, err error) {
	if err = l.runs.Start(ctx, guestWorker(l.program, launch, flag), &hello); !hello.Serves {
		l.runs.Close()
	}
	return hello, err
}

func (l *guestLoader) introduce(ctx context.Context, launch guest.Launch) (guest.Introduction, error) {
	hello, err := l.greet(ctx, launch, "--introduce")
	file := hello.Introduction
	if c := file.Launch.Confinement; c != nil && c.Warning != "" {
		cli.WriteLine(l.messages, "note: ", c.Warning)
	}
	if err = cmp.Or(err, file.Err()); err != nil {
		return file, err
	}
	for _, warning := range file.Warnings {
		fmt.Fprintln(l.messages, visible.Line(warning))
	}
	l.serving = file.Launch
	return file, nil
}

func (l *guestLoader) sample(ctx context.Context, launch guest.Launch) guest.Sample {
	hello, _ := l.greet(ctx, launch, "--sample") // if that fails, no run is complete
	l.serving = launch
	return hello.Sample
}

// checkSharing returns a launch that does not share the packages of --shared, if sharing them changes a run.
func (l *guestLoader) checkSharing(ctx context.Context, launch guest.Launch) guest.Launch {
	unshared, exists := launch.Unshared()
	if !exists {
		return launch
	}
	switch own, shared := l.sample(ctx, unshared), l.sample(ctx, launch); {
	case ctx.Err() != nil:
	case own.Replaces(shared):
		fmt.Fprintln(l.messages, "the lock behaves differently if the packages of --shared are loaded only once, "+
			"so each machine loads them itself")
		return unshared
	case !own.Covers(shared):
		fmt.Fprintln(l.messages, "a short run did not finish without sharing the packages of --shared, "+
			"so it was not checked that they keep no state between machines")
	}
	return launch
}
