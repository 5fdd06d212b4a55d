package gates

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestJobGates runs the default suite on the jobs and leader loops that passed with 136acdfb. It needs a python3 with
// redis-py, and installs the ioredis that they were recorded with.
func TestJobGates(t *testing.T) {
	directory, command := unpack(t, "136acdfb")
	files := []string{"job.py", "known_job.py", "known_long_job.py", "job.js", "leader.js", "known_leader.js"}
	for _, file := range files {
		t.Run(file, func(t *testing.T) { run(t, directory, command, "run", "--in", file, "--shrink-budget", "0s") })
	}
	t.Run("stored", func(t *testing.T) {
		expectReplays(t, directory, command, map[string]string{
			"node-leader": "same run: hash 54aa342dc605ba27", "node-leader/shrunk.txt": "mutual-exclusion",
		}, "--in", "node-leader/leader.js")
	})
}

// TestHandlerGates is TestJobGates for 4511a4a1. It also installs the redis-py that they were recorded with.
func TestHandlerGates(t *testing.T) {
	directory, command := unpack(t, "4511a4a1")
	python := installRedisPy(t, directory)
	t.Run("known_handler.py", func(t *testing.T) {
		run(t, directory, command, "run", "--in", "known_handler.py", "--runtime", python, "--shrink-budget", "0s")
	})
	t.Run("known_job.js", func(t *testing.T) {
		run(t, directory, command, "run", "--in", "known_job.js", "--shrink-budget", "0s")
	})
	t.Run("stored", func(t *testing.T) {
		expectReplays(t, directory, command, map[string]string{
			"python-handler":            "same run: hash ddb6d5881ed87ffb",
			"python-handler/case":       "same run: hash f4bef184ca0cbb3b",
			"python-handler/shrunk.txt": "the run is as python-handler/shrunk.txt says",
		}, "--in", "python-handler/job.py", "--runtime", python)
	})
}

// TestExactJobGates is TestHandlerGates for 2dcf3828, whose entries say which fault a defect needs.
func TestExactJobGates(t *testing.T) {
	directory, command := unpack(t, "2dcf3828")
	python := installRedisPy(t, directory)
	for _, arguments := range [][]string{
		{"handler.py", "--runtime", python, "--baseline", "baseline.yaml"},
		{"known_handler.py", "--runtime", python},
		{"draft/job.py", "--runtime", python},
		{"known_job.js"},
	} {
		t.Run(arguments[0], func(t *testing.T) {
			run(t, directory, command, append([]string{"run", "--shrink-budget", "0s", "--in"}, arguments...)...)
		})
	}
	t.Run("last failures", func(t *testing.T) {
		// The record is named after the absolute path of its program.
		name := fmt.Sprintf("%08x.json", crc32.ChecksumIEEE([]byte(filepath.Join(directory, "handler.py")+"\npython/Job")))
		records := filepath.Join(directory, "again", ".last-failures")
		if err := cmp.Or(os.MkdirAll(records, 0o700),
			os.Rename(filepath.Join(directory, "last-failures", "74048d77.json"), filepath.Join(records, name))); err != nil {
			t.Fatal(err)
		}
		expectFailure(t, directory, "the last run's data/stale/unlocked-read still fails",
			command, "run", "--in", "handler.py", "--runtime", python, "--out", "again", "--shrink-budget", "0s")
	})
}

// TestRecordedGates is TestHandlerGates for 09924f68, whose gates have records of their passing cases.
func TestRecordedGates(t *testing.T) {
	directory, command := unpack(t, "09924f68")
	python := installRedisPy(t, directory)
	directory = filepath.Join(directory, "gates")
	for _, arguments := range [][]string{{"handler.py", "--baseline", "baseline.yaml"}, {"known_handler.py"}} {
		t.Run(arguments[0], func(t *testing.T) {
			output := run(t, directory, command,
				append([]string{"run", "--shrink-budget", "0s", "--runtime", python, "--in"}, arguments...)...)
			for _, unused := range []string{"has no record", "regressions were not checked"} {
				if strings.Contains(output, unused) {
					t.Errorf("the record was not used:\n%s", output)
				}
			}
		})
	}
}

// TestLeaderGate runs a leader loop that passed with 821d2c2b. Its entry has signatures that name a mistake.
func TestLeaderGate(t *testing.T) {
	directory, command := unpack(t, "821d2c2b")
	python := install(t, directory, "kazoo==2.11.0")
	run(t, directory, command, "run", "--in", "gates/known_leader.py", "--runtime", python, "--shrink-budget", "0s")
}

// TestPeriodicJobAndLeaderBaseline runs two gates that passed with ca5355ba: a correct hourly job, and a leader loop
// whose baseline accepts two defects of one name and records its passing cases.
func TestPeriodicJobAndLeaderBaseline(t *testing.T) {
	directory, command := unpack(t, "ca5355ba")
	installRedisPy(t, directory)
	python := install(t, directory, "kazoo==2.11.0")
	for _, arguments := range [][]string{{"hourly.py"}, {"leader.py", "--baseline", "baseline.yaml"}} {
		t.Run(arguments[0], func(t *testing.T) {
			run(t, filepath.Join(directory, "gates"), command,
				append([]string{"run", "--shrink-budget", "0s", "--runtime", python, "--in"}, arguments...)...)
		})
	}
}

// TestCorrectedDefects runs gates that passed with 51a622b8, whose defects have since got other names or signatures.
func TestCorrectedDefects(t *testing.T) {
	directory, command := unpack(t, "51a622b8")
	python := installRedisPy(t, directory)
	for _, file := range []string{"remembered_hold.py", "generated_key.py", "two_exits.js", "refresh_behind.js"} {
		t.Run(file, func(t *testing.T) {
			baseline := strings.TrimSuffix(file, filepath.Ext(file)) + ".yaml"
			run(t, directory, command, append(gateOf(file, python), "--baseline", baseline)...)
		})
	}
}

// TestCorrectedHeadlines runs gates that passed with 7f16eeb2, which gave their defects headlines that claimed too
// much. It also replays the daily job of that release, whose idle rounds were skipped.
func TestCorrectedHeadlines(t *testing.T) {
	directory, command := unpack(t, "7f16eeb2")
	python := installRedisPy(t, directory)
	for name, scenarios := range map[string][]string{
		"stale_deadline": {"long-queue", "contention"}, "silent_release": {"uncontended", "contention"},
		"late_start": {"swarm"}, "wrong_comparison": {"heedless"},
	} {
		t.Run(name, func(t *testing.T) {
			arguments := append(gateOf(name+".py", python), "--impl", "python/Lock", "--baseline", name+".yaml")
			run(t, directory, command, append(arguments, scenarios...)...)
		})
	}
	replay := exec.CommandContext(t.Context(), command, "replay", ".", "--in", "day_lease.py", "--runtime", python)
	replay.Dir = filepath.Join(directory, "daily-job")
	output, err := replay.CombinedOutput()
	if err != nil || !strings.Contains(string(output), "the same run: hash b65725a92dc8c10c") {
		t.Errorf("the daily job: %v\n%s", err, output)
	}
}

// TestCorrectedActivities runs gates that passed with 3066aaff. That release guessed what a stuck client was doing, and
// asked a lock that refuses at once again every 10 ms.
func TestCorrectedActivities(t *testing.T) {
	directory, command := unpack(t, "3066aaff")
	installRedisPy(t, directory)
	python := install(t, directory, "kazoo==2.11.0")
	for lock, scenarios := range map[string][]string{
		"InstantRefusal": nil, "OwnTimeout": {"late-clean-up", "swarm"}, "OneShot": {"crash", "lost-release"},
		"FailsOpen": {"server-away", "error-replies"}, "RefusalRenews": {"crash"}, "ParentExists": {"stampede"},
		"DeadConnection": {"lost-acquire", "server-away"},
	} {
		t.Run(lock, func(t *testing.T) {
			arguments := append(gateOf("locks.py", python), "--impl", "python/"+lock, "--baseline", lock+".yaml")
			run(t, directory, command, append(arguments, scenarios...)...)
		})
	}
}

// TestTimestampGates runs gates that passed with 006e92f2, in which only compare corrected the cause of an overlap.
func TestTimestampGates(t *testing.T) {
	directory, command := unpack(t, "006e92f2")
	python := installRedisPy(t, directory)
	for _, lock := range []string{"Lock", "Timestamp"} {
		t.Run(lock, func(t *testing.T) {
			arguments := append(gateOf("locks.py", python), "--impl", "python/"+lock, "--baseline", lock+".yaml")
			run(t, directory, command, arguments...)
		})
	}
}

// TestOpenCallGates runs gates that passed with 70aa7684, which named every open call as a defect. Only the call
// of waiter_forgotten never returns. It also replays two runs of that release, one of which was cut short.
func TestOpenCallGates(t *testing.T) {
	directory, command := unpack(t, "70aa7684")
	python := installRedisPy(t, directory)
	for name, scenarios := range map[string][]string{
		"waiter_forgotten": {"job-steps"}, "bounded_wait": {"job-fails"},
		"first_run_waits": {"job-contention", "--seeds", "1"},
	} {
		t.Run(name, func(t *testing.T) {
			arguments := append(gateOf(name+".py", python), "--impl", "python/Job", "--baseline", name+".yaml")
			run(t, directory, command, append(arguments, scenarios...)...)
		})
	}
	expectReplays(t, directory, command, map[string]string{"flood": "the same run: hash f5544a910a11d66b"},
		"--in", "snowball.py", "--runtime", python)
	expectReplays(t, directory, command, map[string]string{"open": "the same run: hash cb53d9d7a7b39c82"},
		"--in", "waiter_forgotten.py", "--runtime", python)
}

// gateOf is the arguments that run the default suite on a file in Python or Node.
func gateOf(file, python string) []string {
	arguments := []string{"run", "--shrink-budget", "0s", "--in", file}
	if filepath.Ext(file) == ".py" {
		arguments = append(arguments, "--runtime", python)
	}
	return arguments
}

// installRedisPy returns a Python with the redis-py that the gates were recorded with.
func installRedisPy(t *testing.T, directory string) string {
	t.Helper()
	return install(t, directory, "redis==8.2.1")
}

// install returns a Python that has one package.
func install(t *testing.T, directory, requirement string) string {
	t.Helper()
	python := filepath.Join(directory, "venv", "bin", "python")
	run(t, directory, long.Program(t, "python3"), "-m", "venv", "venv")
	run(t, directory, python, "-m", "pip", "install", "--quiet", requirement)
	return python
}

// unpack copies the gates and the stored files of a release into a directory with their npm packages, and builds the
// command.
func unpack(t *testing.T, release string) (directory, command string) {
	t.Helper()
	long.ForRelease(t)
	if os.Getenv("PICKLOCK_GUEST_EXAMPLES") == "" {
		long.Missing(t, "PICKLOCK_GUEST_EXAMPLES is not set, so the guests' runtimes may be missing")
	}
	directory = t.TempDir()
	if err := os.CopyFS(directory, os.DirFS("../../../cmd/picklock/testdata/stored/"+release)); err != nil {
		t.Fatal(err)
	}
	command = filepath.Join(directory, "picklock")
	run(t, "../../..", "go", "build", "-o", command, "./cmd/picklock")
	if _, err := os.Stat("testdata/" + release); err == nil {
		if err := os.CopyFS(directory, os.DirFS("testdata/"+release)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat("testdata/" + release + "/package.json"); err == nil {
		run(t, directory, long.Program(t, "npm"), "ci", "--ignore-scripts", "--no-audit", "--prefer-offline")
	}
	return directory, command
}

// expectReplays expects each saved failure to occur again, with a text in its output.
func expectReplays(t *testing.T, directory, command string, wanted map[string]string, flags ...string) {
	t.Helper()
	for path, want := range wanted {
		expectFailure(t, directory, want, command, append([]string{"replay", path}, flags...)...)
	}
}

// expectFailure expects the program to exit with 1, and to print a text.
func expectFailure(t *testing.T, directory, want, program string, args ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir = directory
	output, err := command.CombinedOutput()
	if command.ProcessState.ExitCode() != 1 || !strings.Contains(string(output), want) {
		t.Errorf("%s: %v, want exit code 1 and %q\n%s", command, err, want, output)
	}
}
