package locktest_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	_ "github.com/picklock-dev/picklock" // so that go test keeps no result from before a change of it
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// module is a user's module with the locks of testdata.
type module struct {
	*testing.T
	folder string
	env    []string
	input  string
	// supervised runs commands under a guard that allows everything.
	supervised bool
}

func newModule(t *testing.T) *module {
	long.ForChange(t)
	long.SkipUnderRace(t)
	repository, err := filepath.Abs("../../..")
	m := &module{T: t, folder: t.TempDir()}
	m.check(err)
	m.check(os.CopyFS(m.folder, os.DirFS("testdata/locks")))
	for _, name := range []string{"go.mod", "go.sum"} {
		m.write(name, m.read(filepath.Join(repository, name)))
	}
	const path = "github.com/picklock-dev/picklock"
	m.run("go", "mod", "edit", "-module=locks", "-require="+path+"@v0.0.0", "-replace="+path+"="+repository)
	return m
}

func (m *module) check(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *module) read(path string) string {
	text, err := os.ReadFile(path)
	m.check(err)
	return string(text)
}

func (m *module) write(name, text string) {
	path := filepath.Join(m.folder, name)
	m.check(os.MkdirAll(filepath.Dir(path), 0o777))
	m.check(os.WriteFile(path, []byte(text), 0o666))
}

// run returns what a command prints; the callers look for PASS or FAIL in it.
func (m *module) run(words ...string) string {
	c := exec.CommandContext(m.Context(), words[0], words[1:]...)
	c.Dir, c.Stdin = m.folder, strings.NewReader(m.input)
	c.Env = append(append(c.Environ(), "GOWORK=off", "PICKLOCK_BUILD=", "PICKLOCK_FAILFAST=true"), m.env...)
	if !m.supervised {
		out, _ := c.CombinedOutput()
		return string(out)
	}
	var out strings.Builder
	c.Stdout, c.Stderr = &out, &out
	guard, err := confine.Start(c)
	m.check(err)
	defer guard.Close()
	_ = c.Wait()
	return out.String()
}

// expect runs the named tests, and matches what each prints against its pattern.
func (m *module) expect(patterns map[string]string, flags ...string) {
	m.Helper()
	var names []string
	for name := range patterns {
		names = append(names, "^Test"+name+"$")
	}
	out := m.run(append([]string{"go", "test", "-v", "-count=1", "-run", strings.Join(names, "|")}, flags...)...)
	for name, pattern := range patterns {
		_, own, ran := strings.Cut(out, "=== RUN   Test"+name+"\n")
		if !ran {
			m.Fatalf("Test%s did not run:\n%s", name, out)
		}
		own, _, _ = strings.Cut(own, "=== RUN")
		m.match(own, pattern)
		if name != "Exported" && strings.Contains(own, "nondeterministic: look") {
			m.Errorf("Test%s is nondeterministic:\n%s", name, own)
		}
	}
}

func (m *module) match(text, pattern string) {
	m.Helper()
	if !regexp.MustCompile("(?is)" + pattern).MatchString(text) {
		m.Errorf("want %s in:\n%s", pattern, text)
	}
}

const (
	passes     = `no guarantee broken.*--- PASS`
	replays    = `.*run it again: go test .*-picklock.scenario=\S+ -picklock.seed=\d+.*--- FAIL`
	withStack  = `.*/habits_test.go:\d+` + replays
	twoHolders = `Two holders at once` + replays
)

func TestInstrumented(t *testing.T) {
	newModule(t).expect(map[string]string{
		"Correct":     passes,
		"AfterCrash":  passes,
		"GlobalMutex": passes,
		"Panic":       `panic on c\d.*my words` + withStack,
		"GoPanic":     `panic on c\d.*my words` + withStack,
		"Exit":        `os.Exit\(0\)` + withStack,
		"LogFatal":    `os.Exit\(1\).*my words` + withStack,
		"Fatal":       `assertion on c\d.*my words` + withStack,
		"Errorf":      `assertion on c\d.*my words.*c\d .*INFO my log` + replays,
		"FatalError":  `fatal error: sync: unlock of unlocked mutex` + withStack,
		"Deadlock":    `local.deadlock on c\d.*sync.Mutex.Lock` + withStack,
		"TwoLocks":    `no guarantee broken.*` + twoHolders,

		"Counter":            twoHolders,
		"GoroutineID":        twoHolders,
		"PerProcess":         twoHolders,
		"Exported":           `processes share.*Exported \(process_test.go:\d+\).*PerProcess`,
		"ProcessID":          passes,
		"Hostname":           passes,
		"PID":                passes,
		"PerProcessLifetime": passes,
	})
}

func TestNoBlameForTheHarness(t *testing.T) {
	const remedy = `: comment its declaration with //picklock:per-process.*--- FAIL`
	m := newModule(t)
	servers := m.startRealServers()
	patterns := servers.patterns()
	maps.Copy(patterns, map[string]string{
		"StackHeader":        passes,
		"CleanupVariables":   passes,
		"AfterFuncVariables": passes,
		"CachedPerProcess":   passes,
		"CachedClient":       `incomplete: [^\n]*run through the package variable locks.clients` + remedy,
		"CachedChannel":      `incomplete: [^\n]*earlier run through the package variable locks.lastChannel` + remedy,

		"CachedDespiteComment": `incomplete: [^\n]*locks.commentedClients, which picklock cannot make again.*--- FAIL`,
		"FedChannel":           `no verdict in seed.*unknown: [^\n]*channel owners \(harness_test.go:\d+\).*--- FAIL`,
		"DrainedChannel":       passes,
	})
	m.expect(patterns)
	servers.checkUnharmed(m)
}

// One package that cannot be rewritten must not cost the others their variables, and an old go line is no obstacle.
func TestReplacedModules(t *testing.T) {
	m := newModule(t)
	const accessors = "\nvar v string\nfunc Set(s string) { v = s }\nfunc Get() string { return v }\n"
	m.write("old/go.mod", "module example.com/old\ngo 1.12\n")
	m.write("old/a.go", `package old; import "runtime"`+accessors+
		`func Line() (n int) { _, _, n, _ = runtime.Caller(0); return }`)
	m.write("old/tagged/a.go", "//go:build !never\n// +build !never\n\npackage tagged"+accessors)
	m.write("old/odd/a.go", "package odd\nvar a [2]int\nfunc Set() { const n = len(a); a[n-1]++ }\n")
	m.write("old_test.go", `package locks
import ("testing"; "example.com/old"; "example.com/old/odd"; "example.com/old/tagged")
import ("github.com/picklock-dev/picklock")
func TestOld(t *testing.T) {
	in(t, "contention")
	test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) {
		first := m.Key() == "job" // the count of leaks makes further locks in the same process
		if first && (old.Get() != "" || tagged.Get() != "") || old.Line() != 5 {
			m.Failf("%q, %q, line %d", old.Get(), tagged.Get(), old.Line())
		}
		old.Set(m.Name()); tagged.Set(m.Name()); odd.Set()
	})
}`)
	m.run("go", "mod", "edit", "-require=example.com/old@v0.0.0", "-replace=example.com/old=./old")
	m.expect(map[string]string{
		"Old": `no guarantee broken.*share.*a \(a.go:2\) \(its rewritten package does not compile.*--- PASS`,
	})
}

func TestPreemption(t *testing.T) {
	newModule(t).expect(map[string]string{
		"CheckThenAct":   `two threads passed the gate.*stall[^\n]* process_test.go:\d+` + replays,
		"CompareAndSwap": passes,
		"WatchdogRaces":  `stall[^\n]* watchdog_test.go:\d+` + replays,
		"WatchdogWaits":  passes,
	})
}

func TestSpinLoop(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.expect(map[string]string{"TimerSpin": `spin-loop on c\d` + withStack}, "-picklock.seed=1", "-picklock.shrink=0s")
	// The seeds after a spin run too. Only the first may take the watchdog's 20 s, or the timeout ends the run.
	m.env = []string{"GOMAXPROCS=1"}
	m.expect(map[string]string{
		"Spin": `spin loop` + strings.TrimSuffix(withStack, "--- FAIL") +
			`1 defect in 10 seeds\s+1. code/spin-loop/no-wait.*in 10 seeds, such as.*--- FAIL`,
	}, "-picklock.seeds=10", "-picklock.failfast=false", "-timeout=150s")
}

func TestPlain(t *testing.T) {
	newModule(t).expect(map[string]string{
		"Correct":     `plain build; not covered: .*--- PASS`,
		"Panic":       `my words` + withStack,
		"GoPanic":     `panic: my words` + withStack,
		"Exit":        `os.Exit\(0\)` + withStack,
		"LogFatal":    `exit status 1.*my words` + replays,
		"Fatal":       `failed the test.*habits_test.go:\d+: my words` + replays,
		"Errorf":      `failed the test.*habits_test.go:\d+: my words` + replays,
		"Deadlock":    `incomplete: .*waits for a mutex` + replays,
		"GlobalMutex": `incomplete: .*waits for a mutex` + replays,
	}, "-picklock.build=plain")
}

func TestRace(t *testing.T) {
	m := newModule(t)
	if strings.TrimSpace(m.run("go", "env", "CGO_ENABLED")) != "1" {
		long.Missing(t, "the race detector needs cgo")
	}
	m.expect(map[string]string{
		"Race": `DATA RACE.*/habits_test.go:\d+.*go test -race .*--- FAIL`, "WholeSuite": passes,
	}, "-race", "-picklock.seeds=1")
}

func TestCoverage(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.expect(map[string]string{"Correct": passes}, "-short", "-coverprofile=profile", "-coverpkg=./...")
	m.match(m.run("go", "tool", "cover", "-func=profile"), `pause\s+100.0%`)
	// A package variable outside the tests takes a second binary.
	m.expect(map[string]string{"Correct": passes, "TaggedCounter": twoHolders}, "-tags=counter", "-coverprofile=profile")
	m.match(m.run("go", "tool", "cover", "-func=profile"), `pause\s+100.0%`)
	m.env = []string{"GOFLAGS=-cover -tags=counter"}
	m.expect(map[string]string{"TaggedCounter": twoHolders})
}

// The go command lists only those covered packages that it tests, and writes no list if they have no code.
func TestCoverageFromAnotherPackage(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.check(os.MkdirAll(filepath.Join(m.folder, "cover", "gate"), 0o777))
	m.write("cover/lock.go", m.read("../../../examples/textbook/lock.go"))
	m.write("cover/gate/gate_test.go", strings.NewReplacer(
		"package textbook", "package gate\nimport \"locks/cover\"", "&Mutex", "&textbook.Mutex",
	).Replace(m.read("../../../examples/textbook/lock_test.go")))
	out := m.run("go", "test", "-coverpkg=./cover/...", "./cover/gate", "-picklock.scenario=contention")
	m.match(out, `coverage: [1-9][\d.]+% of statements`)
	m.write("cover/gate/unused.go", "package gate\n\nfunc unused() int { return 1 }\n")
	out = m.run("go", "test", "-coverpkg=./cover/...", "./cover/gate", "-picklock.scenario=contention")
	m.match(out, `coverage: [1-9][\d.]+% of statements`)
}

// Some CI systems keep caches only inside the checkout.
func TestCoverageWithTheCacheInTheModule(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.env = []string{
		"GOCACHE=" + strings.TrimSpace(m.run("go", "env", "GOCACHE")), "XDG_CACHE_HOME=" + filepath.Join(m.folder, ".cache"),
	}
	// The pattern covers this package, although go list leaves it out.
	m.write("_linked/linked.go", "package linked\n\nfunc One() int { return 1 }\n")
	m.write("linked_test.go", "package locks\n\nimport \"locks/_linked\"\n\nvar _ = linked.One()\n")
	m.expect(map[string]string{"Correct": passes}, "-short", "-coverprofile=profile", "-coverpkg=./...")
	m.match(m.run("go", "tool", "cover", "-func=profile"), `pause\s+100.0%`)
}

func TestUsersOverlayWithALinkToAParent(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.write("ci/mutant.txt", strings.Replace(m.read("testdata/locks/lock.go"), "won ||", "won || true ||", 1))
	m.write("ci/overlay.json", `{"Replace": {"src/lock.go": "mutant.txt"}}`)
	m.folder = filepath.Join(m.folder, "ci")
	m.check(os.Symlink("..", filepath.Join(m.folder, "src")))
	m.env = []string{"GOWORK=" + filepath.Join(m.folder, "go.work")}
	m.run("go", "work", "init", "./src")
	m.expect(map[string]string{"Correct": twoHolders}, "-overlay=overlay.json", "./src")
}

func TestUsersOverlay(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.write("mutant.txt", strings.Replace(m.read("testdata/locks/lock.go"), "won ||", "won || true ||", 1))
	m.write("overlay.json", `{"Replace": {"lock.go": "mutant.txt"}}`)
	m.env = []string{"GOFLAGS=-overlay=overlay.json"}
	m.expect(map[string]string{"Correct": twoHolders})
}

func TestDelve(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	long.Program(t, "dlv")
	program := filepath.Join(m.folder, "picklock.exe")
	m.run("go", "build", "-o", program, "github.com/picklock-dev/picklock/cmd/picklock")
	out := m.run(program, "hunt", "late-release", "--in", ".", "--impl", "TestSaved", "--out", "found")
	steps := regexp.MustCompile(`(?m)^ *(\d+)\..* (c\d) +(lock.go:\d+) .*SET job`).FindAllStringSubmatch(out, -1)
	if len(steps) < 2 {
		t.Fatalf("want two steps that set the key:\n%s", out)
	}
	// A machine's first request has to connect, and so passes its line in an earlier instant than it is sent.
	first, retry := steps[0], steps[len(steps)-1]
	m.input = "stack 60\nprint l.Key\ngoroutine\ncontinue\nquit\n"
	for _, stop := range []struct {
		step []string
		want string
	}{{first, `> \[write\] .*` + first[3]}, {retry, `> \[line\] [^\n]*` + retry[3] + `.*"job"`}} {
		out = m.run(program, "debug", "found/shrunk", "--in", ".", "--step", stop.step[1])
		if strings.Contains(out, "delve.txt") {
			t.Errorf("Delve rejects a command:\n%s", out)
		}
		if strings.Contains(out, "PASS") || strings.Contains(out, "worker: seed") || !strings.Contains(out, "has exited") {
			t.Errorf("want the run to end without the worker's own output:\n%s", out)
		}
		m.match(out, stop.want+`.*"machine":"`+stop.step[2])
	}
}

func TestOutputOfOneSeed(t *testing.T) {
	newModule(t).expect(map[string]string{"Correct": `\d\.\d+ ?s  c1  released.*--- PASS`}, "-picklock.seed=1")
}

func TestBinaryOlderThanItsSources(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	program := filepath.Join(m.folder, "locks.exe")
	m.run("go", "test", "-c", "-o", program)
	command := []string{program, "-test.run=Correct", "-test.short"}
	m.match(m.run(command...), `(?m)^PASS$`)
	m.write("later_test.go", "package locks\n\nfunc init() { panic(1) }\n")
	m.match(m.run(command...), `FAIL.*unknown: .*do not give this test binary`)
}

func TestWithoutToolchain(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	program := filepath.Join(m.folder, "locks.exe")
	m.run("go", "test", "-c", "-o", program)
	m.env = []string{"PATH="}
	m.match(m.run(program, "-test.run=Correct", "-picklock.build=plain"), `FAIL.*unknown: .*build it with -tags picklock`)
	m.env = nil
	m.run("go", "test", "-c", "-tags=picklock", "-o", program)
	m.env = []string{"PATH="}
	m.match(m.run(program, "-test.run=Correct"), `FAIL.*unknown: .*go command is not in PATH; -picklock.build=plain`)
	m.env = append(m.env, "PICKLOCK_BUILD=plain")
	m.match(m.run(program, "-test.run=Correct", "-test.timeout=8s", "-picklock.seeds=100000000"),
		`FAIL.*incomplete: -timeout ended the suite after \d+ of 100000000 seeds`)
	// However small, a budget does not replace the default seeds.
	m.match(m.run(program, "-test.run=Correct", "-test.v", "-test.short", "-picklock.budget=1ns"), ` 2 seeds .*PASS`)

	m.match(m.run(program, "-test.run=Saved"), `FAIL.*copy shrunk.txt`)
	saved, err := filepath.Glob(filepath.Join(m.folder, "picklock-out/*/TestSaved/*/shrunk.txt"))
	if err != nil || len(saved) != 1 {
		t.Fatal(saved, err)
	}
	m.write("testdata/picklock/shrunk.txt", m.read(saved[0]))
	m.match(m.run(program, "-test.run=Saved"), `FAIL.*regression case testdata.picklock.shrunk.txt`)
	m.env = append(m.env, "FIXED=1")
	m.match(m.run(program, "-test.run=Saved", "-test.v", "-picklock.seeds=1"), `1 regression case replayed.*PASS`)
	m.write("testdata/picklock/shrunk.txt", "damaged")
	m.match(m.run(program, "-test.run=Saved"), `FAIL.*shrunk.txt names no lock`)
	m.check(os.RemoveAll(filepath.Join(m.folder, "testdata", "picklock")))
	m.write("testdata/picklock", m.read(saved[0]))
	m.match(m.run(program, "-test.run=Saved"), `FAIL.*testdata/picklock is a file`)
}
