package main

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/ci"
)

// storedCode has the value of --in for the stored directories whose lock is not built in.
var storedCode = map[string]string{
	"f77446a/user-lock":            textbookLocks,
	"54cd2670/semaphore":           "semaphore/lock.py",
	"0f9f2e40/python-lock":         "python-lock/lock.py",
	"136acdfb/node-leader":         "node-leader/leader.js",
	"136acdfb/user-lock/extremes":  "./user-lock",
	"4511a4a1/python-handler":      "python-handler/job.py",
	"4511a4a1/python-handler/case": "python-handler/job.py",
	"7f16eeb2/daily-job":           "daily-job/day_lease.py",
	"3066aaff/held":                "plain.py",
	"70aa7684/flood":               "snowball.py",
	"f047e30a/job/campaign":        "report_job.py",
}

const textbookLocks = "examples/textbook"

// storedRelease is a copy of the files of one release, in which commands run.
type storedRelease struct {
	t   *testing.T
	dir string
}

func copyRelease(t *testing.T, release string) storedRelease {
	t.Helper()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(filepath.Join(storedDir, release))))
	return storedRelease{t, dir}
}

// expect runs the command, and returns its standard output.
func (r storedRelease) expect(code int, pattern string, args ...string) string {
	r.t.Helper()
	program, err := os.Executable()
	check(r.t, err)
	command := exec.CommandContext(r.t.Context(), program)
	command.Args, command.Dir = append([]string{"picklock"}, args...), r.dir
	// BROKEN selects the faulty locks of the textbook.
	command.Env = append(os.Environ(), "GOMAXPROCS=1", "GOPROXY=off", "BROKEN=1", shrinkVariable+"=0s")
	var stdout, stderr strings.Builder
	command.Stdout, command.Stderr = &stdout, &stderr
	err = command.Run()
	if !errors.As(err, new(*exec.ExitError)) {
		check(r.t, err)
	}
	output, got := stdout.String()+stderr.String(), command.ProcessState.ExitCode()
	wrongCode := got != code && (code != anyResult || got >= cli.ExitUsage)
	if wrongCode || !regexp.MustCompile("(?m)"+pattern).MatchString(output) {
		r.t.Fatalf("%q exits with %d, want %d and %s in\n%s", args, got, code, pattern, output)
	}
	return stdout.String()
}

// anyResult is any exit code but that of an error.
const anyResult = -1

// in prepares the code of a user-supplied lock, and returns the flags that name it.
func (r storedRelease) in(code string) []string {
	r.t.Helper()
	if code == "" {
		return nil
	}
	long.ForRelease(r.t)
	repository, err := filepath.Abs(filepath.Join("..", ".."))
	check(r.t, err)
	switch {
	case code == textbookLocks:
		return []string{"--in", filepath.Join(repository, code), "--build", "plain"}
	case path.Ext(code) == ".py":
		needRedisPy(r.t)
		return []string{"--in", code}
	case path.Ext(code) == ".js":
		install := exec.Command(long.Program(r.t, "npm"), "ci", "--ignore-scripts", "--no-audit", "--prefer-offline")
		install.Dir, install.Stderr = filepath.Join(r.dir, path.Dir(code)), r.t.Output()
		check(r.t, install.Run())
		return []string{"--in", code}
	}
	writeModule(r.t, filepath.Join(r.dir, code))
	return []string{"--in", code}
}

// writeModule makes a directory a Go module that uses this checkout.
func writeModule(t *testing.T, dir string) {
	t.Helper()
	repository, err := filepath.Abs(filepath.Join("..", ".."))
	check(t, err)
	const module = "github.com/picklock-dev/picklock"
	goMod := strings.Replace(read(t, filepath.Join(repository, "go.mod")), module, "example.com/mylock", 1)
	write(t, filepath.Join(dir, "go.mod"), goMod+"require "+module+" v0.0.0\nreplace "+module+" => "+repository+"\n")
	write(t, filepath.Join(dir, "go.sum"), read(t, filepath.Join(repository, "go.sum")))
}

// needsExactRetransmission lost its overlap when seeds began to draw TCP's timers. Its history still shows it.
const needsExactRetransmission = "3066aaff/compare/catching-up/replay.txt"

// TestStoredRunsKeepTheirResults replays each stored run. Its trace may have changed.
func TestStoredRunsKeepTheirResults(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	for _, file := range storedFiles(t, `/(replay|shrunk)\.txt`) {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			release, name, _ := strings.Cut(file, "/")
			r, text := copyRelease(t, release), read(t, filepath.Join(storedDir, file))
			args := append([]string{"replay", name}, r.in(storedCode[path.Dir(file)])...)
			switch {
			case file == needsExactRetransmission:
				r.expect(cli.ExitExpected, "^violation not reproduced: mutual-exclusion", args...)
				r.expect(cli.ExitViolation, "", "check", path.Join(path.Dir(name), "history.jsonl"))
			case path.Base(file) == "shrunk.txt":
				r.expect(cli.ExitViolation, "^the (run|result) is as", args...)
			case strings.Contains(text, "\nholds ") && !strings.Contains(file, "/compare/"): // those of the table are bad runs
				r.expect(cli.ExitExpected, "as the file says: ", args...)
			default:
				r.expect(cli.ExitViolation, "^violation reproduced: ", args...)
			}
		})
	}
}

// TestStoredJournals wants the seeds and the defects of each journal in the result of merge. If the result of its own
// campaign lies beside it, that gives the hash.
func TestStoredJournals(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	journals := map[string][]string{}
	for _, file := range storedFiles(t, `/results\.jsonl`) {
		out, _, _ := strings.Cut(file, "/campaign/")
		journals[out] = append(journals[out], filepath.Join(storedDir, file))
	}
	for out, files := range journals {
		t.Run(out, func(t *testing.T) {
			t.Parallel()
			release, name, _ := strings.Cut(out, "/")
			r := copyRelease(t, release)
			args := []string{"merge", name, "--out", "merged", "--shrink-budget", "0s", "--result-format", "json"}
			merged := r.expect(anyResult, "", append(args, r.in(storedCode[out+"/campaign"])...)...)
			result, err := ci.ReadJSON(strings.NewReader(merged))
			check(t, err)
			seeds, defects := journalTotals(t, files)
			for _, row := range result.Rows {
				seeds -= int(row.Ran)
			}
			missing := slices.DeleteFunc(defects, func(name string) bool { return strings.Contains(merged, `"`+name+`"`) })
			if seeds != 0 || len(missing) > 0 {
				t.Errorf("the result lacks %d seeds, and the defects %q", seeds, missing)
			}
			own := filepath.Join(filepath.Dir(files[0]), "result.json")
			if installed(own) && release != "277a72d" { // that one summed the hashes of its seeds in another way
				stored, err := ci.ReadJSON(strings.NewReader(read(t, own)))
				check(t, err)
				expectKept(t, "hash", stored.Hash, result.Hash)
			}
		})
	}
}

func journalTotals(t *testing.T, files []string) (seeds int, defects []string) {
	t.Helper()
	for _, file := range files {
		for line := range strings.Lines(read(t, file)) {
			var block struct {
				Ran     int
				Again   bool
				Defects []struct{ Name string }
			}
			check(t, json.Unmarshal([]byte(line), &block))
			if !block.Again { // the first format has a line for each seed, and another for its repetition
				seeds += max(block.Ran, 1)
			}
			for _, d := range block.Defects {
				defects = append(defects, d.Name)
			}
		}
	}
	return seeds, defects
}

// storedCommands are the uses of stored files that the other tests do not make.
var storedCommands = []struct {
	release, command string
	code             int
	output           string
}{
	{"277a72d", "run gate.yaml --seeds 1-3 --pinned run", 0, `^5 passed`},
	{"277a72d", "merge out --baseline baseline.yaml", 0, `8 of 8 known violations occurred`},
	{"277a72d", "run --resume --out out --baseline baseline.yaml", 0, `^40 seeds, `},
	// The row violates the property errors, which its allow list does not name.
	{"277a72d", "run archive/shared-random.yaml --impl redis/setnx-px --shrink-budget 0s", 3, `^An unprovoked error`},
	{"277a72d", "plot run --kind wait --out plots", 0, `^wait: `},
	{"f77446a", "run --resume --out out", anyResult, `the results of 40 seeds are kept in out.campaign.previous-1$`},
	{"f77446a", "replay run --shrink --shrink-runs 5 --out small", 1, `^shrunk from `},
	{"54cd2670", "check semaphore", 1, `^violated +mutual-exclusion`},
	{"0f9f2e40", "check python-lock", 1, `^violated +mutual-exclusion`},
	{"136acdfb", "check user-lock/extremes", 1, `^violated +mutual-exclusion`},
	{"136acdfb", "check node-leader", 1, `^violated +one-leader`},
	{"136acdfb", "check job-history.jsonl", 1, `^violated +grant-exclusivity`},
	{"4511a4a1", "check python-handler", 1, `^violated +invariant`},
	{"821d2c2b", "compare column.yaml --impl redis/redlock --seeds 1-3 --plots=false", 0, `stale`},
	{"821d2c2b", "plot compare/overload --kind throughput", 0, `^throughput: `},
	{"ca5355ba", "compare column.yaml,case.yaml --impl redis/getset-classic --seeds 1 --plots=false", 0, `overlap`},
	{"51a622b8", "compare column.yaml,drawn.yaml --impl redis/getset-classic --seeds 1 --plots=false", 0, `overlap`},
	// The history does not say that it is of the table, so it is checked as a gate's is.
	{"7f16eeb2", "check compare/frozen --property mutual-exclusion", 0, `^excused +mutual-exclusion `},
	{"3066aaff", "plot sweep --kind throughput", 0, `may lack overlaps`},
	{"3066aaff", "export held --to csv --table holds", 0, `the test stopped c1`},
	// The history has no readings of the server's fast clock.
	{"006e92f2", "check drift/history.jsonl", 1, `^unknown +linearizability`},
	{"70aa7684", "check session/history.jsonl", 1, `^violated +mutual-exclusion`},
	{"f047e30a", "plot sweep --kind throughput", 0, `^throughput: `},
	{"139fed66", "check race/history.jsonl", 1, `^violated +mutual-exclusion`},
	{"139fed66", "plot sweep --kind throughput", 0, `^throughput: `},
}

func TestStoredFilesInCommands(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	for _, c := range storedCommands {
		t.Run(c.release+" "+c.command, func(t *testing.T) {
			t.Parallel()
			r := copyRelease(t, c.release)
			archive, err := txtar.ParseFile(filepath.Join(r.dir, "scenarios.txtar"))
			if !os.IsNotExist(err) {
				check(t, err)
				check(t, txtar.Write(archive, filepath.Join(r.dir, "archive")))
			}
			r.expect(c.code, c.output, strings.Fields(c.command)...)
		})
	}
}

// TestStoredChecksums wants a stored result replaced, unless its checksums show that a file was edited.
func TestStoredChecksums(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	again := strings.Fields("sweep sweep/scenario.yaml --impl redis/setnx-px --vary clients=2 --seeds 1 " +
		"--kind throughput --out sweep")
	copyRelease(t, "139fed66").expect(cli.ExitExpected, "", again...)
	edited := copyRelease(t, "139fed66")
	write(t, filepath.Join(edited.dir, "sweep", "summary.csv"), "edited\n")
	edited.expect(cli.ExitUsage, `summary\.csv`, again...)
}
