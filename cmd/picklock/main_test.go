package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode"

	"github.com/jonboulle/clockwork"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/servers"
	"github.com/picklock-dev/picklock/impl/timeserver"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// impatientVariable makes the command end as soon as nobody reads its progress.
const impatientVariable = "PICKLOCK_TEST_IMPATIENT"

// TestMain lets this test binary be the command as well, for the scripts and for the workers that the command starts.
func TestMain(m *testing.M) {
	if slices.Equal(os.Args[1:], []string{"worker"}) { // of a test that ran the command in its own process
		os.Exit(command())
	}
	if os.Getenv(impatientVariable) != "" {
		longestUnseen = 0
	}
	testscript.Main(m, map[string]func(){"picklock": main})
}

// TestScripts runs the scripts of testdata/script. Beside the commands of testscript they have
//
//	exits CODE COMMAND [ARG...]    run a command that must exit with this code
//	lines N FILE                   a file, or stdout or stderr, must have so many lines
//	truncated FILE N TO            copy N lines of a file and half of the next one
//	hostile VARIABLE               write a scenario full of hostile texts; the variable gets its hostile name
//	tame FOLDER                    no text in a folder may act on a terminal or in the log of a build
//	copydir FROM TO                copy a directory
//	freeport VARIABLE              set the variable to a free loopback port
//	await PORT [REQUEST REPLY]     wait for a server on loopback; send it a line and expect a reply with this prefix
//
// The conditions [change] and [release] hold from that tier on; see package long.
// The condition [exists:NAME] asks for a file or a program, and [python:MODULE] for a module that python3 can import.
// In CI both always hold, so a script fails if one is missing.
func TestScripts(t *testing.T) { runScripts(t, nil) }

// These scripts have a test of their own, so that the release checks need not repeat the others.
func TestScriptsWithReleaseSteps(t *testing.T) { runScripts(t, long.RunsReleaseTests) }

// runScripts takes the scripts that have the condition [release], or all others if isRelease is nil.
func runScripts(t *testing.T, isRelease func() bool) {
	t.Parallel()
	files, _ := filepath.Glob(filepath.Join("testdata", "script", "*.txtar"))
	condition := regexp.MustCompile(`\[!?release\]`)
	files = slices.DeleteFunc(files, func(file string) bool {
		return condition.MatchString(read(t, file)) != (isRelease != nil)
	})
	if len(files) == 0 {
		t.Fatal("there is no such script")
	}
	testscript.Run(t, testscript.Params{
		Files:               files,
		RequireExplicitExec: true,
		Condition: func(name string) (bool, error) {
			if name == "change" {
				return !long.IsQuick(), nil
			}
			if name == "release" {
				return isRelease(), nil
			}
			if path, exists := strings.CutPrefix(name, "exists:"); exists {
				return installed(path) || long.Required(), nil
			}
			if module, isModule := strings.CutPrefix(name, "python:"); isModule {
				return long.Required() || importPython(module) == nil, nil
			}
			return false, fmt.Errorf("there is no condition %q", name)
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"exits":     exits,
			"lines":     lines,
			"truncated": truncated,
			"hostile":   hostile,
			"copydir":   copyDir,
			"freeport":  freePort,
			"await":     await,
			"tame":      tame,
			"runpage":   runPage,
		},
		Setup: func(env *testscript.Env) error {
			// One worker, however many processors the machine has, unless a script says otherwise.
			env.Setenv("GOMAXPROCS", "1")
			env.Setenv(shrinkVariable, "0s")
			return letBuild(env)
		},
	})
}

// installed reports whether a file exists. A name without a directory is that of a program in PATH.
func installed(name string) bool {
	_, err := os.Stat(name)
	if !strings.Contains(name, "/") {
		_, err = exec.LookPath(name)
	}
	return err == nil
}

// importPython returns an error if python3 is missing or lacks the module.
func importPython(module string) error { return exec.Command("python3", "-c", "import "+module).Run() }

// needRedisPy ends a test if python3 does not have redis-py.
func needRedisPy(t *testing.T) {
	t.Helper()
	if err := importPython("redis"); err != nil {
		long.Missing(t, "the test needs python3 with redis: %v", err)
	}
}

// letBuild lets a script build modules of its own with this one, from what is in the caches.
func letBuild(env *testscript.Env) error {
	repository, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		return err
	}
	env.Vars = append(env.Vars, "REPOSITORY="+repository, "GOPROXY=off", "GOFLAGS=")
	env.Vars = append(env.Vars, caches()...)
	return nil
}

// caches says where the go command and overlays have their caches; a script has no home folder.
var caches = sync.OnceValue(func() []string {
	var variables []string
	if folder, err := os.UserCacheDir(); err == nil {
		variables = append(variables, "XDG_CACHE_HOME="+folder)
	}
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		if folder, err := exec.Command("go", "env", name).Output(); err == nil {
			variables = append(variables, name+"="+strings.TrimSpace(string(folder)))
		}
	}
	return variables
})

func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND [ARG...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// progressLine appears or not with the speed of the machine.
var progressLine = regexp.MustCompile(`(?m)^(preparing \(\w+\)|running|hunting|shrinking): .*\n`)

func lines(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: lines N FILE")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	if got := strings.Count(progressLine.ReplaceAllString(ts.ReadFile(args[1]), ""), "\n"); got != want {
		ts.Fatalf("%s has %d lines, want %d", args[1], got, want)
	}
}

func truncated(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: truncated FILE N TO")
	}
	number, err := strconv.Atoi(args[1])
	ts.Check(err)
	all := strings.SplitAfter(ts.ReadFile(args[0]), "\n")
	kept := strings.Join(all[:number], "") + all[number][:len(all[number])/2]
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(kept), 0o666))
}

// hostile writes a scenario with a lock that breaks and with texts that must stay texts.
func hostile(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: hostile VARIABLE")
	}
	name := filepath.Join("<script>alert(1)<", "script>\x1b[31m\"'\n::error::x%0A.yaml")
	text := `name: hostile
about: "<script>alert(1)</script>\x1b[31m"
lock: {name: "<script>alert(1)</script>\x1b[31m\n::error::x ::error::y ##[error]z\n../../x\"'", lease: 200ms}
clients: 3
program:
  c1: [lock, work 1s, unlock]
  others: [wait 160ms..204ms, lock for 2s, write, work 5ms..20ms, write, unlock]
faults: |
  crash c1 on c1 after SETNX
heal: 100ms
until: 1s
grace: 1s
`
	path := ts.MkAbs(name)
	ts.Check(os.MkdirAll(filepath.Dir(path), 0o755))
	ts.Check(os.WriteFile(path, []byte(text), 0o644))
	ts.Setenv(args[0], name)
}

// tame looks through all texts in a folder for control characters, and for lines that the log of a build would take for
// a command.
func tame(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: tame FOLDER")
	}
	acts := func(r rune) bool { return r != '\n' && r != '\t' && unicode.IsControl(r) }
	texts := 0
	ts.Check(filepath.WalkDir(ts.MkAbs(args[0]), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || filepath.Ext(path) == ".png" {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		texts++
		if at := strings.IndexFunc(string(text), acts); at >= 0 {
			return fmt.Errorf("%s has a control character: %q", path, text[max(at-40, 0):min(at+40, len(text))])
		}
		for line := range strings.Lines(string(text)) {
			if strings.HasPrefix(strings.TrimSpace(line), "::") {
				return fmt.Errorf("%s has a command for the log of a build: %q", path, line)
			}
		}
		return nil
	}))
	if texts == 0 {
		ts.Fatalf("there is no text in %s", args[0])
	}
}

// start starts the command as a process of its own.
func start(t *testing.T, args ...string) (process *exec.Cmd, stdout, stderr *bufio.Reader) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	process = exec.Command(program)
	process.Args = append([]string{"picklock"}, args...)
	process.Dir = t.TempDir()
	out, err := process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	errors, err := process.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { process.Process.Kill() })
	return process, bufio.NewReader(out), bufio.NewReader(errors)
}

// TestInterrupt checks that an interrupt ends a run with what was done.
func TestInterrupt(t *testing.T) {
	long.ForChange(t)
	process, stdout, stderr := start(t, "run", "dead-record", "--impl", "redis/getset-repaired,redis/setnx-px",
		"--seeds", "1-1500", "--jobs", "2", "-v")
	line, err := stderr.ReadString('\n')
	for err == nil && strings.HasPrefix(line, "running: ") { // on a slow machine
		line, err = stderr.ReadString('\n')
	}
	if want := "dead-record redis/getset-repaired: as expected after 1500 seeds in "; err != nil ||
		!strings.HasPrefix(line, want) {
		t.Fatalf("the first row ends with %q, %v, want %q", line, err, want)
	}
	if err := process.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	go io.Copy(io.Discard, stderr)
	text, err := io.ReadAll(stdout)
	if err != nil {
		t.Fatal(err)
	}
	process.Wait()
	if code := process.ProcessState.ExitCode(); code != cli.ExitUnknown {
		t.Errorf("the exit code is %d, want %d", code, cli.ExitUnknown)
	}
	want := regexp.MustCompile(`(?s)^RESULT[^\n]*\nas expected[^\n]*\n\n` +
		`interrupted after [12]\d\d\d of 3000 seeds, so the result is unknown; resume with: picklock run --resume\n$`)
	if !want.Match(text) {
		t.Errorf("it prints\n%s", text)
	}
}

// TestInterruptAtOnce checks that of a run that was interrupted before a row was done no format says that rows failed.
func TestInterruptAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var stdout, stderr strings.Builder
	code := execute(ctx, []string{
		"run", "dead-record", "--seeds", "1-20", "--result-format", "text,junit=junit.xml,json=result.json",
	}, streams{strings.NewReader(""), &stdout, &stderr})
	if code != cli.ExitUnknown || stderr.Len() > 0 {
		t.Errorf("the exit code is %d, want %d; it says %q", code, cli.ExitUnknown, stderr.String())
	}
	want := regexp.MustCompile(
		`^interrupted after 0 of \d+ seeds, so the result is unknown; resume with: \S+ run --resume\n$`)
	if !want.MatchString(stdout.String()) {
		t.Errorf("it prints\n%s", stdout.String())
	}
	for name, want := range map[string]string{
		"junit.xml": `failures="0" errors="1"`, "result.json": `"failed": 0,`,
	} {
		if text := read(t, name); !strings.Contains(text, want) {
			t.Errorf("%s does not say %q:\n%s", name, want, text)
		}
	}
}

// TestTimeServer checks that the time server tells the time and ends with an interrupt.
func TestTimeServer(t *testing.T) {
	process, stdout, stderr := start(t, "server", "time", "--port", "0")
	line, err := stdout.ReadString('\n')
	if err != nil {
		rest, _ := io.ReadAll(stderr)
		t.Fatalf("it says %q, %v: %s", line, err, rest)
	}
	address, found := strings.CutPrefix(strings.TrimSpace(line), "time server on ")
	if !found {
		t.Fatalf("it says %q", line)
	}
	askTime(t, address, false)
	askTime(t, address, true)
	if err := process.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := process.Wait(); err != nil {
		t.Errorf("after an interrupt it ends with %v", err)
	}
}

// askTime asks a time server once. The client's own clock shows 0, so that what the published client falls back on does
// not pass for an answer.
func askTime(t *testing.T, address string, published bool) {
	t.Helper()
	client := timeserver.NewClient(timeserver.ClientOptions{
		Address: address, Dial: new(net.Dialer).DialContext, Clock: clockwork.NewFakeClockAt(time.UnixMilli(0)),
		Published: published,
	})
	if millis, err := client.Millis(t.Context()); err != nil || millis <= 0 {
		t.Errorf("it says that it is %d, %v", millis, err)
	}
}

// TestPanic checks that a panic is one line and an exit code.
func TestPanic(t *testing.T) {
	long.ForChange(t)
	var stderr strings.Builder
	code := execute(t.Context(), []string{"list"}, streams{strings.NewReader(""), panicking{}, &stderr})
	if code != cli.ExitInternal {
		t.Errorf("the exit code is %d, want %d", code, cli.ExitInternal)
	}
	message := stderr.String()
	if strings.Count(message, "\n") != 1 || !strings.Contains(message, "the disk is on fire at ") ||
		!strings.Contains(message, "panicking.Write") {
		t.Errorf("it prints %q", message)
	}
}

type panicking struct{}

func (panicking) Write([]byte) (int, error) { panic("the disk\nis on fire") }

func TestExitCode(t *testing.T) {
	for conclusion, want := range map[campaign.Conclusion]int{
		campaign.AsExpected: 0, campaign.Violation: 1, campaign.Inconclusive: 2, campaign.Unexpected: 3,
		campaign.NothingRan: 4, campaign.NotDeterministic: 5, campaign.Broken: 70,
	} {
		if got := summary.ExitCode(conclusion); got != want {
			t.Errorf("%q has exit code %d, want %d", conclusion, got, want)
		}
	}
}

func TestCheckLoopback(t *testing.T) {
	for address, fine := range map[string]bool{
		"127.0.0.1:9999": true, "127.0.0.1:0": true, "127.8.8.8:1": true, "[::1]:9999": true,
		"0.0.0.0:9999": false, ":9999": false, "[::]:9999": false, "192.168.1.2:9999": false, "localhost:9999": false,
		"127.0.0.1": false, "127.0.0.1:x": false, "127.0.0.1:70000": false, "": false,
	} {
		if err := servers.CheckLoopback(address); (err == nil) != fine {
			t.Errorf("checkLoopback(%q) = %v", address, err)
		}
	}
}
