//go:build unix

package main

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/internal/harness/gate"
)

// writer is a quick command line that writes files. It runs in a copy of the directory that writerInputs makes.
type writer struct {
	line string
	// saves are some of the files that it writes, and code is its exit code.
	saves []string
	code  int
	// ontoInput are further arguments, each of which makes an input the output.
	ontoInput []string
}

const (
	quickHunt = " --impl redis/getset --find R1 --seeds 5-5 --strategy uniform --shrink-runs 2 --jobs 1"
	quickRun  = "run s.yaml --impl redis/getset --seeds 5-5 --shrink-budget 0s --jobs 1"
)

var writers = []writer{
	{"hunt run/shrunk/scenario.yaml" + quickHunt, []string{"picklock-out/latest/shrunk/shrunk.txt"}, 1, []string{
		"--out run", "--out run/shrunk",
	}},
	{"replay run/shrunk/replay.txt --out again", []string{"again/report.html"}, 1, []string{
		"--out run", "--out run/shrunk",
	}},
	{"replay run --shrink --shrink-runs 2 --out small", []string{"small/shrunk.txt"}, 1, []string{"--out run"}},
	{
		quickRun + " --baseline known.yaml --result-format text,junit=junit.xml",
		[]string{"junit.xml", "picklock-out/campaign/result.json"},
		0,
		[]string{
			"--result-format json=s.yaml", "--result-format json=link.yaml", "--result-format json=known.yaml",
			"--write-baseline s.yaml", "--pinned run --result-format json=run/replay.txt",
		},
	},
	{"merge night --shrink-budget 0s --result-format text,junit=junit.xml", []string{"junit.xml"}, 0, []string{
		"--result-format json=night/campaign/results.jsonl",
	}},
	{
		"compare case.yaml --impl redis/setnx-px --seeds 1 --plots=false --jobs 1",
		[]string{"picklock-out/compare/compare.csv"},
		0,
		[]string{"--out case.yaml"},
	},
	{
		"sweep sweep/found.yaml --impl redis/getset --vary clients=3 --seeds 5-5 --kind violated --jobs 1 --out swept",
		[]string{"swept/sweep.csv", "swept/sweep.json"},
		0,
		[]string{"--out sweep"},
	},
	{
		"envelope s.yaml --impl redis/getset --vary latency=1ms,2ms --step 1ms --seeds 1 --jobs 1 --out limits",
		[]string{"limits/envelope.csv"},
		0,
		[]string{"--out s.yaml"},
	},
	{"plot run --kind holders", []string{"picklock-out/plots/holders.svg"}, 0, []string{"--out run/history.jsonl"}},
	{
		"strategies s.yaml --impl redis/getset --strategy uniform --ranges 1 --range-size 5",
		[]string{"picklock-out/strategies/strategies.csv"},
		0,
		[]string{"--out s.yaml"},
	},
	{"calibrate --budget 200ms --redis REDIS", []string{"picklock-out/profile.yaml"}, 0, nil},
	{"check run --trim short.jsonl --page page.html", []string{"short.jsonl", "page.html"}, 1, []string{
		"--trim run/history.jsonl", "--page run/history.jsonl",
	}},
	{"convert run/history.jsonl --to csv --out h.csv", []string{"h.csv"}, 0, []string{"--out ./run/history.jsonl"}},
	{"export run --out trace.json", []string{"trace.json"}, 0, []string{
		"--out run/history.jsonl", "--out run/trace.jsonl", "--out run/verdict.json",
	}},
	{"server redis --port 0 --faults - --lock job --record h.jsonl", []string{"h.jsonl"}, 0, []string{
		"--faults faults.txt --record faults.txt",
	}},
	{"server zookeeper --port 0 --faults - --lock /job --record h.jsonl", []string{"h.jsonl"}, 0, []string{
		"--faults faults.txt --record faults.txt",
	}},
	{"init python", []string{"lock.py", "test_lock.py"}, 0, nil},
}

func TestEveryWriterIsListed(t *testing.T) {
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		name := strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")
		isListed := slices.ContainsFunc(writers, func(w writer) bool { return strings.HasPrefix(w.line, name+" ") })
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			if slices.Contains([]string{"out", "record", "result-format"}, flag.Name) && !isListed {
				t.Errorf("%s has --%s, and is not among the writers", name, flag.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRoot(streams{}))
}

func processIn(t *testing.T, dir, line string) *exec.Cmd {
	t.Helper()
	process := exec.CommandContext(t.Context(), "picklock", strings.Fields(line)...)
	process.Dir = dir
	return process
}

// finish runs a process to its end. It returns what that has written to the streams that it had not been given.
func finish(t *testing.T, process *exec.Cmd) (said string, code int) {
	t.Helper()
	var output bytes.Buffer
	if process.Stdout == nil {
		process.Stdout = &output
	}
	if process.Stderr == nil {
		process.Stderr = &output
	}
	err := process.Run()
	if process.ProcessState == nil {
		t.Fatal(err)
	}
	return output.String(), process.ProcessState.ExitCode()
}

func closedPipe(t *testing.T) *os.File {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	_ = r.Close()
	t.Cleanup(func() { _ = w.Close() })
	return w
}

func writerInputs(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for file, name := range map[string]string{"s.yaml": "dead-record", "case.yaml": "compare/pause/write/first"} {
		text, _ := finish(t, processIn(t, dir, "list "+name))
		write(t, filepath.Join(dir, file), text)
	}
	write(t, filepath.Join(dir, "faults.txt"), "# none yet\n")
	write(t, filepath.Join(dir, "known.yaml"), "defects: []\n")
	for _, line := range []string{
		"hunt s.yaml --out run" + quickHunt, quickRun + " --out night",
		"sweep s.yaml --impl redis/getset --find R1 --vary latency=1ms --seeds 1-9 --kind violated --jobs 1 --out sweep",
	} {
		said, code := finish(t, processIn(t, dir, line))
		if code >= cli.ExitUsage {
			t.Fatalf("%s exits %d: %s", line, code, said)
		}
	}
	err := os.Symlink("s.yaml", filepath.Join(dir, "link.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestWritersLoseNothing gives each command that writes its own input as its output, and then a closed pipe.
func TestWritersLoseNothing(t *testing.T) {
	long.ForChange(t)
	inputs := writerInputs(t)
	for _, w := range writers {
		t.Run(strings.Fields(w.line)[0], func(t *testing.T) {
			if strings.Contains(w.line, "REDIS") {
				w.line = strings.ReplaceAll(w.line, "REDIS", realserver.NewNetwork(t).Redis().Direct)
			}
			dir := t.TempDir()
			err := os.CopyFS(dir, os.DirFS(inputs))
			if err != nil {
				t.Fatal(err)
			}
			before := contents(t, dir)
			for _, more := range w.ontoInput {
				said, code := finish(t, processIn(t, dir, w.line+" "+more))
				isExplained := strings.Contains(said, "is this command's input") || strings.Contains(said, "not a directory")
				if code != cli.ExitUsage || !isExplained || !maps.Equal(before, contents(t, dir)) {
					t.Errorf("with %s it exits %d: %s\n%s", more, code, said, cmp.Diff(before, contents(t, dir)))
				}
			}
			process, pipe := processIn(t, dir, w.line), closedPipe(t)
			process.Stdout, process.Stderr = pipe, pipe
			_, code := finish(t, process)
			if code != w.code {
				t.Errorf("with a closed pipe it exits %d, want %d", code, w.code)
			}
			for _, name := range w.saves {
				if read(t, filepath.Join(dir, name)) == "" {
					t.Errorf("%s is empty", name)
				}
			}
		})
	}
}

func TestOutputsDoNotCollide(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "h.jsonl"), read(t, "testdata/run/history.jsonl"))
	before := contents(t, dir)
	const run = "run dead-record --impl redis/setnx-px --seeds 1 --out o "
	for line, want := range map[string]string{
		"check h.jsonl --trim t --page ./t":                                "--trim and --page both write ./t",
		run + "--write-baseline b.yaml --result-format json=b.yaml":        "json and --write-baseline both write b.yaml",
		run + "--result-format json=r,junit=./r":                           "both write ./r",
		run + "--result-format json=o/campaign/results.jsonl":              "picklock itself writes",
		run + "--write-baseline o/index.html":                              "picklock itself writes",
		run + "--result-format json=o/dead-record/x/seed-1/verdict.json":   "picklock itself writes",
		"merge o --result-format json=picklock-out/campaign/./result.json": "picklock itself writes",
	} {
		said, code := finish(t, processIn(t, dir, line))
		if code != cli.ExitUsage || !strings.Contains(said, want) || !maps.Equal(before, contents(t, dir)) {
			t.Errorf("%s exits %d: %s", line, code, said)
		}
	}
}

// The list of a gate's own files is kept by hand.
func TestEveryFileOfACampaignIsReserved(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	for _, more := range []string{"next --budget 1ns", "5-6 --shard 1/2", "5-5 --shrink-budget 1s"} {
		finish(t, processIn(t, dir, "run dead-on-arrival --impl redis/getset-classic --jobs 1 --seeds "+more))
	}
	out := filepath.Join(dir, cli.OutputFolder)
	written := listing(t, out)
	delete(written, cli.LatestLink) // it is a directory by now, and is refused as one
	if len(written) < 20 {
		t.Errorf("the campaigns have written only %v", written)
	}
	for name := range written {
		if gate.CheckOutputs(out, disk.Output{Path: filepath.Join(out, name)}) == nil {
			t.Errorf("an option can name %s", name)
		}
	}
	err := gate.CheckOutputs(out, disk.Output{Path: filepath.Join(out, "campaign", "junit.xml")})
	if err != nil {
		t.Error(err)
	}
}

func TestResultNamedAfterItsScenarioIsNoInput(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	for range 2 {
		said, code := finish(t, processIn(t, dir, "hunt dead-record --out dead-record"+quickHunt))
		if code != cli.ExitViolation {
			t.Fatalf("it exits %d: %s", code, said)
		}
	}
}

func TestPrintingEndsQuietly(t *testing.T) {
	for _, line := range []string{"list dead-record", "export testdata/run", "check testdata/run --result-format json"} {
		_, usual := finish(t, processIn(t, ".", line))
		process := processIn(t, ".", line)
		process.Stdout = closedPipe(t)
		said, code := finish(t, process)
		if code != usual || code >= cli.ExitUsage || strings.Contains(said, "pipe") {
			t.Errorf("%s exits %d in place of %d: %s", line, code, usual, said)
		}
	}
}

func TestStandardInputIsKept(t *testing.T) {
	file := filepath.Join(t.TempDir(), "h.jsonl")
	history := read(t, "testdata/run/history.jsonl")
	write(t, file, history)
	in, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = in.Close() }()
	process := processIn(t, filepath.Dir(file), "convert - --to csv --out h.jsonl")
	process.Stdin = in
	said, code := finish(t, process)
	if code != cli.ExitUsage || read(t, file) != history {
		t.Errorf("it exits %d: %s", code, said)
	}
}

const endlessRun = "run dead-record --impl redis/setnx-px --seeds 1-1000000000 --jobs 1"

// --resume makes the campaign write a line at once, and so find the pipe closed.
func TestUnseenCampaignEnds(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	process := processIn(t, dir, endlessRun+" --resume --result-format junit=junit.xml")
	process.Stderr, process.Env = closedPipe(t), append(os.Environ(), impatientVariable+"=1")
	said, code := finish(t, process)
	if code != cli.ExitUnknown || !strings.Contains(read(t, filepath.Join(dir, "junit.xml")), "interrupted") {
		t.Errorf("it exits %d: %s", code, said)
	}
}

func TestRunningCampaignOwnsItsResult(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	plant(t, dir, "picklock-out/last-seed")
	write(t, filepath.Join(dir, "picklock-out/last-seed"), "7000\n")
	owner := processIn(t, dir, endlessRun+" --shard 1/2")
	err := owner.Start()
	if err != nil {
		t.Fatal(err)
	}
	result := filepath.Join(dir, "picklock-out/campaign/shard-1-of-2/result.json")
	for _, err = os.Stat(result); err != nil; _, err = os.Stat(result) {
		time.Sleep(10 * time.Millisecond)
	}
	check := func(more string, wantCode int, want string) {
		t.Helper()
		said, code := finish(t, processIn(t, dir, "run dead-record --impl redis/setnx-px --seeds 1-2 --jobs 1 "+more))
		if code != wantCode || !strings.Contains(said, want) {
			t.Errorf("with %s it exits %d, want %d and %q: %s", more, code, wantCode, want, said)
		}
	}
	const inUse = "picklock-out/campaign/shard-1-of-2 is in use by another picklock command"
	check("--shard 1/2", 0, inUse+", so this goes to picklock-out-2")
	check("--shard 1/2 --out picklock-out", cli.ExitUsage, inUse)
	check("--shard 1/2 --seeds next --budget 1ns", cli.ExitNothingRan, "the next seeds are 7001-8000")
	check("--shard 2/2 --seeds next --budget 1ns", cli.ExitNothingRan, "the next seeds are 8001-9000")
	check("--shard 1/2 --resume", cli.ExitUsage, inUse)
	check("--shard 2/2 --out picklock-out", 0, "shard 2/2")
	_, _ = owner.Process.Kill(), owner.Wait()
	check("--shard 1/2 --out picklock-out", 0, "shard 1/2")
}

// A limit on the size of files fails a write as a full disk does, and needs no privileges.
func TestFullDisk(t *testing.T) {
	long.ForChange(t)
	history, err := filepath.Abs("testdata/run/history.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ blocks, line string }{
		{"0", "init python"},
		{"0", "convert " + history + " --out h.jsonl"},
		{"0", "list dead-record >../s.yaml"},
		{"0", endlessRun},
		{"64", endlessRun},
	} {
		dir := t.TempDir()
		process := exec.CommandContext(t.Context(), "sh", "-c", "ulimit -f "+c.blocks+"; exec picklock "+c.line)
		process.Dir = dir
		said, code := finish(t, process)
		if code != cli.ExitInternal || !strings.Contains(said, "file too large") || strings.Contains(said, "--help") {
			t.Errorf("%s exits %d: %s", c.line, code, said)
		}
		if left := listing(t, dir); c.blocks == "0" && len(left) > 0 {
			t.Errorf("%s leaves %v", c.line, left)
		}
	}
}

func TestCopyIsWholeOrAbsent(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	write(t, filepath.Join(dir, "h.jsonl"), read(t, "testdata/run/history.jsonl"))
	plot := func(blocks string) (said string, code int) {
		process := exec.CommandContext(t.Context(), "sh", "-c",
			"ulimit -f "+blocks+"; exec picklock plot h.jsonl --kind holders --out .")
		process.Dir = dir
		return finish(t, process)
	}
	plot("unlimited")
	figure := filepath.Join(dir, "holders.svg")
	edited := read(t, figure) + strings.Repeat("<!-- mine -->", 400_000)
	write(t, figure, edited)
	_ = os.Remove(filepath.Join(dir, ".sha256"))
	before := contents(t, dir)
	said, code := plot("4000")
	if code != cli.ExitInternal || !strings.Contains(said, "copying") || !maps.Equal(before, contents(t, dir)) {
		t.Errorf("with a full disk it exits %d, and leaves %v: %s", code, listing(t, dir), said)
	}
	said, _ = plot("unlimited")
	if !strings.Contains(said, "copied to .previous\n") || read(t, filepath.Join(dir, ".previous/holders.svg")) != edited {
		t.Errorf("the copy is not whole, or not named: %s", said)
	}
}

// Nobody can write in /proc, not even root.
func TestUnwritableDirectoryIsNamed(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	said, code := finish(t, processIn(t, "/proc", "run dead-record"))
	if code != cli.ExitUsage || !strings.HasPrefix(said, "picklock: cannot write in the current directory: ") {
		t.Errorf("it exits %d: %s", code, said)
	}
}
