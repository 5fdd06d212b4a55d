package main

import (
	"bytes"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// directoryWriters are quick command lines for all commands whose --out is a directory. INPUT has a run, a sweep and a
// campaign.
var directoryWriters = []string{
	"hunt dead-record --impl redis/getset --find R1 --seeds 5-5 --strategy uniform --shrink-runs 2 --jobs 1",
	"replay INPUT/run",
	"replay INPUT/run --shrink --shrink-runs 2",
	"run dead-on-arrival --impl redis/getset-classic --seeds 1-2 --shrink-budget 0s --jobs 1",
	"merge INPUT/campaign --shrink-budget 0s",
	"compare pause/write/first --impl redis/redlock --seeds 1 --jobs 1",
	"sweep dead-record --impl redis/getset --find R1 --vary latency=1ms --seeds 5-5 --width 85mm --jobs 1",
	"envelope envelope-clock --impl redis/getset --vary skew_timeserver=0s,20s --step 20s --seeds 1 --jobs 1",
	"plot INPUT/run --kind holders --width 85mm",
	"plot INPUT/sweep --kind violated",
	"strategies dead-record --impl redis/getset --strategy uniform --ranges 1 --range-size 5",
	"calibrate --budget 200ms --redis REDIS",
}

func TestEveryDirectoryWriterIsListed(t *testing.T) {
	for _, cmd := range newRoot(streams{}).Commands() {
		isListed := slices.ContainsFunc(directoryWriters, func(line string) bool {
			return strings.HasPrefix(line, cmd.Name()+" ")
		})
		if writesDirectory(cmd) && !isListed {
			t.Errorf("%s is not among directoryWriters", cmd.Name())
		}
	}
}

func writesDirectory(cmd *cobra.Command) bool {
	out := cmd.Flags().Lookup("out")
	return out != nil && strings.Contains(out.Usage, "`directory`")
}

// inProcess runs a command line, in which an underscore stands for a space.
func inProcess(ctx context.Context, line, out string) (stdout, stderr string, code int) {
	args := strings.Fields(line)
	for i, arg := range args {
		if !filepath.IsAbs(arg) {
			args[i] = strings.ReplaceAll(arg, "_", " ")
		}
	}
	var printed, complained bytes.Buffer
	code = execute(ctx, append(args, "--out", out), streams{out: &printed, err: &complained})
	return printed.String(), complained.String(), code
}

func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := listing(t, dir)
	for name, path := range all {
		text, _ := os.ReadFile(path) // a link to a directory has none
		all[name] = string(text)
	}
	return all
}

func plant(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777)
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, name), "mine\n")
	}
}

// TestUsersFilesAreKept gives each command a directory with a user's file under each name that the command writes.
func TestUsersFilesAreKept(t *testing.T) {
	long.ForChange(t)
	input := t.TempDir()
	for name, i := range map[string]int{"run": 0, "campaign": 3, "sweep": 6} {
		inProcess(t.Context(), directoryWriters[i], filepath.Join(input, name))
	}
	for _, line := range directoryWriters {
		t.Run(strings.Fields(line)[0], func(t *testing.T) {
			line = strings.ReplaceAll(line, "INPUT", input)
			if strings.Contains(line, "REDIS") {
				line = strings.ReplaceAll(line, "REDIS", realserver.NewNetwork(t).Redis().Direct)
			}
			out := t.TempDir()
			_, complaint, usual := inProcess(t.Context(), line, out)
			written := slices.Sorted(maps.Keys(listing(t, out)))
			if usual >= cli.ExitUsage || len(written) < 2 {
				t.Fatalf("it exits %d, and writes %q: %s", usual, written, complaint)
			}
			checkFilesInTheWay(t, line, usual, written)

			// The same command replaces its own result, also if that has no records, as those of earlier releases.
			for _, name := range written {
				if filepath.Base(name) == ".sha256" {
					_ = os.Remove(filepath.Join(out, name))
				}
			}
			beside := []string{"notes.txt", "data/mine.csv", "plots/mine.svg", "campaign/notes.txt"}
			if strings.HasPrefix(line, "hunt") || strings.HasPrefix(line, "replay") {
				beside = beside[:3] // or it would be a directory of many runs
			}
			plant(t, out, beside...)
			_, complaint, code := inProcess(t.Context(), line, out)
			again := slices.Sorted(maps.Keys(listing(t, out)))
			isCopy := func(name string) bool { return strings.Contains(name, ".previous/") }
			result := slices.DeleteFunc(slices.Clone(again), isCopy)
			if diff := cmp.Diff(slices.Sorted(slices.Values(append(beside, written...))), result); code != usual || diff != "" {
				t.Errorf("the second time it exits %d: %s\n%s", code, complaint, diff)
			}
			if len(result) == len(again) {
				t.Error("it has kept no copy of the files without a record")
			}
		})
	}
}

// checkFilesInTheWay wants a refusal before the work for each file. Only where the name depends on a seed that is
// found, the run goes beside it instead.
func checkFilesInTheWay(t *testing.T, line string, usual int, written []string) {
	t.Helper()
	var unforeseen []string
	for _, name := range written {
		if name == cli.LatestLink || strings.Contains(name, "/seed-") || strings.HasPrefix(name, "runs/") {
			unforeseen = append(unforeseen, name)
			continue
		}
		out := t.TempDir()
		plant(t, out, name)
		printed, complaint, code := inProcess(t.Context(), line, out)
		if code != cli.ExitUsage || printed != "" || strings.Count(complaint, "\n") != 1 ||
			!strings.Contains(complaint, filepath.Join(out, name)) {
			t.Errorf("with %s it exits %d, and prints %q and %q", name, code, printed, complaint)
		}
		if diff := cmp.Diff(map[string]string{name: "mine\n"}, contents(t, out)); diff != "" {
			t.Errorf("with %s: %s", name, diff)
		}
	}
	if len(unforeseen) == 0 {
		return
	}
	out := t.TempDir()
	plant(t, out, unforeseen...)
	_, complaint, code := inProcess(t.Context(), line, out)
	after := contents(t, out)
	for _, name := range unforeseen {
		if after[name] != "mine\n" {
			t.Errorf("%s is lost", name)
		}
	}
	if code != usual || len(after) < len(written)+len(unforeseen)-1 { // there is no second link
		t.Errorf("it exits %d with %d files: %s", code, len(after), complaint)
	}
}

func TestInterruptedSweepKeepsTheCompleteOne(t *testing.T) {
	long.ForChange(t)
	out := t.TempDir()
	inProcess(t.Context(), directoryWriters[6], out)
	complete := contents(t, out)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	time.AfterFunc(time.Second, interrupt)
	endless := "sweep dead-record --impl redis/getset --vary latency=1ms --seeds 1-100000000 --jobs 1"
	_, complaint, code := inProcess(ctx, endless, out)
	after := contents(t, out)
	_, isWritten := after["interrupted/sweep.csv"] // unless the machine was too busy for a single run
	maps.DeleteFunc(after, func(name, _ string) bool { return strings.HasPrefix(name, "interrupted/") })
	if code != cli.ExitUnknown || isWritten == strings.Contains(complaint, "nothing was written") {
		t.Errorf("it exits %d: %s", code, complaint)
	}
	if !maps.Equal(complete, after) {
		t.Error("the complete sweep has changed")
	}
}
