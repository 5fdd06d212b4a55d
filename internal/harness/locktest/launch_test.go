package locktest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/ci"
)

func TestPlainBuildHasNoEngine(t *testing.T) {
	imports := newModule(t).run("go", "list", "-deps", "-test")
	if !strings.Contains(imports, "picklock/internal/harness/launch\n") {
		t.Fatalf("the launcher is missing:\n%s", imports)
	}
	for _, name := range []string{"sim", "checker", "scenarios", "reports", "faults", "impl/redislock"} {
		if strings.Contains(imports, "picklock-dev/picklock/"+name) {
			t.Errorf("the plain build of a user's test compiles %s", name)
		}
	}
}

func TestLauncherJoinsTheResultsOfLocks(t *testing.T) {
	m := newModule(t)
	m.write("misnamed_test.go", `package locks
import ("testing"; "github.com/picklock-dev/picklock")
func TestMisnamed(t *testing.T) {
	New := func(*picklock.Machine) (picklock.Mutex, error) { return picklock.Mutex{}, nil }
	picklock.Test(t, picklock.Lock{New: New, Strict: []string{"slow"}})
}`)
	m.write("config/config.go", `package config
import ("os"; "strings")
func init() {
	os.Stdout.WriteString("{configuration loaded")
	if !strings.Contains(strings.Join(os.Args, " "), " -test.") { panic("the settings of production are missing") }
}`)
	m.write("config_test.go", "package locks\nimport _ \"locks/config\"")
	m.expect(map[string]string{
		"Correct": `habits_test.go:\d+: \d+ seeds of 1 scenario: ` + passes, "Panic": `my words.*::error .*--- FAIL`,
		"Misnamed": `misnamed_test.go:5: picklock: the Lock's Strict: no warning is named "slow".*--- FAIL`,
	}, "-picklock.result-format=github,json=result.json", "-picklock.failfast", "-picklock.seeds=20",
		"-picklock.shrink=0s")
	file := filepath.Join(m.folder, "result.json")
	result, err := ci.ReadJSON(strings.NewReader(m.read(file)))
	m.check(err)
	if result.Passed != 1 || result.Failed != 2 {
		t.Errorf("got %d passed and %d failed, want 1 and 2", result.Passed, result.Failed)
	}

	m.expect(map[string]string{"Correct": `want instrumented or plain`}, "-picklock.build=none",
		"-picklock.result-format=json=result.json")
	if _, err := os.Stat(file); err == nil {
		t.Error("the result of an earlier run is still there")
	}
}

// The go command knows only what the launcher has read.
func TestCachedPassDependsOnTheEngine(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	old := time.Now().Add(-time.Hour) // the go command caches no test that reads a fresh file
	m.check(os.Chtimes(filepath.Join(m.folder, "go.mod"), old, old))
	run := func() string { return m.run("go", "test", "-short", "-run=Correct", ".") }
	m.match(run(), `ok\s+locks\s+\d`)
	m.match(run(), `\(cached\)`)

	// A cached pass would not write the results.
	results := filepath.Join(m.folder, "reports", "junit.xml")
	for i, name := range []string{"first.md", "first.md", "second.md"} {
		summary := filepath.Join(filepath.Dir(m.folder), name)
		m.env = []string{"PICKLOCK_RESULT_FORMAT=github,junit=" + results, "GITHUB_STEP_SUMMARY=" + summary}
		m.match(run(), `ok\s+locks\s+\d`)
		m.match(m.read(results)+m.read(summary), `<testsuite.*TestCorrect`)
		if i == 0 {
			m.check(os.Remove(results))
		}
	}

	m.env = []string{"GODEBUG=gocachehash=1"}
	if !regexp.MustCompile(`HASH\[testInputs\]: "open \S+/checker/history `).MatchString(run()) {
		t.Error("a pass would be reused after a change of the engine")
	}
}

// The gate reads the regression cases in another process.
func TestCachedPassDependsOnRegressionCases(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.write("whole_test.go", `package locks
import ("flag"; "testing"; "github.com/picklock-dev/picklock")
func TestWhole(t *testing.T) {
	flag.Set("picklock.seeds", "1")
	test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) {})
}`)
	m.write("testdata/picklock/README.md", "")
	old := time.Now().Add(-time.Hour) // the go command caches no test that reads a fresh file
	for _, name := range []string{"go.mod", "testdata/picklock/README.md", "testdata/picklock", "testdata", "."} {
		m.check(os.Chtimes(filepath.Join(m.folder, name), old, old))
	}
	run := func() string { return m.run("go", "test", "-short", "-run=Whole", ".") }
	m.match(run(), `ok\s+locks\s+\d`)
	m.match(run(), `\(cached\)`)
	m.write("testdata/picklock/new.txt", "no regression case")
	m.match(run(), `new\.txt.*FAIL`)
}

// The second process does not inherit the pipe for its answers.
func TestWorkerThatStartsItselfAgain(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.write("main_test.go", `package locks
import ("os"; "os/exec"; "testing")
func TestMain(m *testing.M) {
	if os.Getenv("PICKLOCK_WORKER") == "" || os.Getenv("AGAIN") != "" { os.Exit(m.Run()) }
	again := exec.Command(os.Args[0], os.Args[1:]...)
	again.Env, again.Stdin, again.Stdout, again.Stderr = append(os.Environ(), "AGAIN=1"), os.Stdin, os.Stdout, os.Stderr
	again.Run()
	os.Exit(again.ProcessState.ExitCode())
}`)
	m.expect(map[string]string{"Correct": `has started itself again.*call m.Run in TestMain.*--- FAIL`}, "-timeout=5m")
}
