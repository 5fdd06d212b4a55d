package guest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// conformanceFiles have one lock each, which needs no library. Its key selects a case, and it prints what it sees.
var conformanceFiles = []string{"conformance.py", "conformance.mjs", "Conformance.java"}

// subject is a shim under test.
type subject struct {
	*Guest
	launch Launch
}

// needRuntime marks a test that starts a guest as slow. A plain go test starts them only in TestConformance.
func needRuntime(t testing.TB, file string) {
	t.Helper()
	long.ForChange(t)
	if languageOf(file).name == "java" {
		long.SkipUnderRace(t)
	}
	needInstalled(t, file)
}

func needInstalled(t testing.TB, file string) {
	t.Helper()
	l := languageOf(file)
	program := l.runtime
	if l.name == "java" {
		program = "javac"
	}
	if os.PathSeparator != '/' {
		t.Skip("guests need a Unix system")
	}
	long.Program(t, program)
}

func prepare(t testing.TB, file File) Launch {
	t.Helper()
	needRuntime(t, file.Path)
	return launchOf(t, file)
}

func launchOf(t testing.TB, file File) Launch {
	t.Helper()
	launch, err := file.Prepare(t.Context(), t.TempDir())
	skipOtherVersion(t, err)
	if err != nil {
		t.Fatalf("%#v", err)
	}
	return launch
}

func skipOtherVersion(t testing.TB, err error) {
	if text := fmt.Sprintf("%#v", err); strings.Contains(text, "picklock needs") {
		long.Missing(t, "%s", text)
	}
}

func start(t testing.TB, launch Launch) subject {
	t.Helper()
	g, err := Start(t.Context(), launch)
	skipOtherVersion(t, err)
	if err != nil {
		t.Fatalf("%#v", err)
	}
	t.Cleanup(func() { g.Close() })
	return subject{g, launch}
}

// run has two machines play a case. more are further lines of its scenario.
func (s subject) run(t *testing.T, key, program, fault string, seed uint64, more ...string) *runner.Outcome {
	t.Helper()
	text := fmt.Sprintf("name: case\nclients: 2\nlock: {name: %s, lease: 1s}\nprogram:\n  others: [%s, unlock]\n"+
		"heal: 1s\nuntil: 5s\ngrace: 5s\nfaults: %q\n", key, program, fault)
	scenario, err := scenarios.Parse("case.yaml", []byte(text+strings.Join(more, "\n")))
	if err != nil {
		t.Fatal(err)
	}
	entry := s.Locks[0].Entry
	runner.Register(entry)
	outcome, err := runner.Run(t, runner.Setup{
		Scenario: scenario, Implementation: entry.Name, Seed: seed, Trace: sim.Full, WorkloadOnly: true, // a case is no lock
	})
	if err != nil {
		t.Fatal(err)
	}
	return outcome
}

func printed(outcome *runner.Outcome, machine string) (lines []string) {
	for _, line := range outcome.Output {
		if line.Machine == machine {
			lines = append(lines, line.Text)
		}
	}
	return lines
}

// transcript is what c1 printed, and then its part of the history.
func transcript(outcome *runner.Outcome) string {
	text := strings.Join(printed(outcome, "c1"), "\n") + "\n--\n"
	if outcome.Err != nil {
		return text + outcome.Err.Error()
	}
	for _, e := range outcome.Timeline.Events {
		if e.Node == "c1" && e.Type != history.Invoke || e.F == history.Unsupported {
			text += fmt.Sprintf("%.1fs %s %s token=%d until=%.1fs %s %s %s\n", e.Time.Seconds(), e.F, e.Type, e.Token,
				e.Deadline.Seconds(), e.Command, e.Error, e.Value)
		}
	}
	return text
}

const ownLine = `[cC]onformance\w*\.\w+:\d+`

var conformanceCases = []struct{ key, program, fault, want string }{
	{"elapsed", "lock", "", `^(2000\n){2,}--`},
	{"wall", "wait 1ms, lock", "clock c1 offset +1h", `^(7200\n){4,}--`}, // a run begins at 01:00
	{"timers", "lock", "", `^first\nsecond\nthird\n--\n0.3s acquire ok`},
	{"globals", "lock, unlock, lock", "", `^1 1\n2 2\n--`},
	{"globals", "lock, wait 1s", "restart c1 at 100ms", `^1 1\n1 1\n--`},
	{"processors", "lock", "", `^(2\n)+--`},
	{"ping", "lock", "", `^\+PONG\n--\n0.0s acquire ok`},
	{"ping", "lock", "lose reply of c1>redis on c1 before PING", `^reset\n`},
	{"ping", "wait 1ms, lock", "crash redis at 0s", `^refused\n`},
	// The run waits for this timeout, which comes after its grace period.
	{"ping", "lock", "lose reply of c1>redis silent on c1 before PING", `^timeout\n(?s:.*)\n30.0s acquire`},
	{"report", "lock, work 1s", "", `0.0s acquire ok token=7 until=0.5s.*\n0.2s lost`},
	{"kinds", "read lock, unlock, lock, extend", "", `^rlock kinds 1\nrunlock\nextend\n--`},
	{"patient", "lock for 300ms", "", `^300\n--\n0.3s \S+ fail`},
	{"cancellable", "lock", "cancel call of c1 at 200ms", `\n0.2s acquire info`},
	{"error", "lock", "", `acquire info .*no luck`},
	{"defect", "lock", "", `abort info .* panic (?s:.*)` + ownLine},
	{"background", "lock, wait 1s", "", `0.1s abort info .* panic (?s:.*)` + ownLine},
	{"exit", "lock", "", `abort info .* exit .*3(?s:.*)` + ownLine},
	{"poll", "lock", "", `abort info .* spin-loop .*polled the clock(?s:.*)` + ownLine},
	{"tls", "lock", "", `unsupported .*TLS is not simulated.* \(` + ownLine},
	{"subprocess", "lock", "", `unsupported .*a subprocess.* is not simulated \(` + ownLine},
	{"stubborn", "lock", "restart c1 at 100ms", `^began\nbegan\n--`},
}

func TestConformance(t *testing.T) {
	for _, file := range conformanceFiles {
		t.Run(file, func(t *testing.T) {
			needInstalled(t, file)
			s := start(t, launchOf(t, File{Path: filepath.Join("testdata", file)}))
			if d := s.Locks[0].Description; d.Lease != 2500*time.Millisecond || !d.Guarantees.CleansUp || d.Guarantees.Fair {
				t.Errorf("declared %+v", d)
			}
			t.Run("idle", s.testKeepAlive)
			for _, c := range conformanceCases {
				t.Run(c.key, func(t *testing.T) {
					if got := transcript(s.run(t, c.key, c.program, c.fault, 1)); !regexp.MustCompile(c.want).MatchString(got) {
						t.Errorf("want %s, got:\n%s", c.want, got)
					}
				})
			}
			t.Run("source", s.testSource)
			if long.IsQuick() {
				return
			}
			t.Run("containers", s.testContainers)
			t.Run("network", s.testNetwork)
			other := start(t, s.launch)
			t.Run("random", func(t *testing.T) { s.testRandom(t, other) })
			t.Run("hang", other.testHang)
			t.Run("death", s.testDeath)
		})
	}
}

func (s subject) testSource(t *testing.T) {
	evidence, err := json.Marshal(s.run(t, "store", "lock", "", 1).Evidence)
	if err != nil || !regexp.MustCompile(`testdata/[cC]onformance\w*\.\w+`).Match(evidence) {
		t.Errorf("no source line in %s: %v", evidence, err)
	}
}

// Containers share the process ID and the host name, and keep their addresses.
func (s subject) testContainers(t *testing.T) {
	outcome := s.run(t, "identity", "lock", "", 1, "conditions: same-pid, same-hostname")
	c1, c2 := printed(outcome, "c1"), printed(outcome, "c2")
	if len(c1) < 2 || len(c1) != len(c2) || c1[0] != "1" || c1[1] != "app" {
		t.Fatalf("c1 printed %q, and c2 %q", c1, c2)
	}
	for i, line := range c1 {
		if named := line == "1" || strings.HasSuffix(line, "app"); named != (line == c2[i]) {
			t.Errorf("c1 printed %q, and c2 %q", line, c2[i])
		}
	}
}

func (s subject) testNetwork(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Skip(err)
	}
	defer listener.Close()
	for _, way := range []string{"socket", "http", "native"} {
		outcome := s.run(t, fmt.Sprintf("%s-%d", way, listener.Addr().(*net.TCPAddr).Port), "lock", "", 1)
		if got := transcript(outcome); !regexp.MustCompile(`unsupported .* is not simulated`).MatchString(got) {
			t.Errorf("%s: %s", way, got)
		}
	}
	// Connections are accepted in order, so one of the guest would come before this one.
	own, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	first, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	if first.RemoteAddr().String() != own.LocalAddr().String() {
		t.Error("the guest has reached a real socket")
	}
}

func (s subject) testRandom(t *testing.T, fresh subject) {
	for _, key := range []string{"random", "identity"} {
		otherSeed := printed(s.run(t, key, "lock", "", 2), "c1")
		used, unused := s.run(t, key, "lock", "", 1), fresh.run(t, key, "lock", "", 1)
		c1, c2 := printed(used, "c1"), printed(used, "c2")
		if len(c1) < 2 || len(c1) != len(c2) || !slices.Equal(used.Output, unused.Output) || used.Hash != unused.Hash {
			t.Fatalf("%s differs between guests:\n%s\n%s", key, transcript(used), transcript(unused))
		}
		for i := range c1 {
			if c1[i] == c2[i] || key == "random" && c1[i] == otherSeed[i] {
				t.Errorf("%s %d is %s on c1, %s on c2 and %s with another seed", key, i, c1[i], c2[i], otherSeed[i])
			}
		}
	}
}

func (s subject) testHang(t *testing.T) {
	s.process.timeout.Store(int64(time.Second))
	s.wantCrash(t, "spin", `^the code hangs(?s:.*)`+ownLine)
}

func (s subject) testDeath(t *testing.T) {
	kill(s.process.command)
	s.wantCrash(t, "ping", `^the process died \(signal: killed\)`)
}

func (s subject) wantCrash(t *testing.T, key, want string) {
	outcome := s.run(t, key, "lock", "", 1)
	if crash, is := errors.AsType[*lockcode.Crash](outcome.Err); !is ||
		!regexp.MustCompile(want).MatchString(crash.Report) {
		t.Errorf("want %s, got %v", want, outcome.Err)
	}
	if s.process.command.ProcessState == nil {
		t.Error("the guest is still running")
	}
}
