package gates

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/internal/defects"
	"github.com/picklock-dev/picklock/examples/libraries"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// recording has the entries that one release printed. It is never updated: users do not update theirs.
type recording struct {
	Go     map[string]counts // by SUBJECT/BUG of package defects, or "go-zookeeper"
	Guests []struct {
		File, Lock string // in examples/guests
		Known      counts
	}
}

// counts gives the number of default seeds that show each defect.
type counts map[string]int

func (c counts) entries() (known []picklock.Defect) {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		known = append(known, picklock.Defect{Name: name, Seeds: c[name], Reason: "printed by the release"})
	}
	return known
}

func recorded(t *testing.T) (r recording) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "0f9f2e40.json"))
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil || len(r.Go) == 0 || len(r.Guests) == 0 {
		t.Fatalf("read %d gates of Go locks and %d of guests: %v", len(r.Go), len(r.Guests), err)
	}
	return r
}

// TestGates runs the default suite on each Go lock with its recorded entries. A gate fails on a name that it does not
// list, and on an entry that has gone or become more frequent. One lock takes 7 to 35 CPU seconds. In examples:
//
//	go test ./internal/gates -run TestGates/plain/owner -picklock.shrink=0s    # one lock; the recording lists them
//	go test ./internal/gates -run TestGates/plain -short                       # fewer seeds: checks names, not counts
//	go test ./internal/gates -run TestGates/go-zookeeper -picklock.ignoreknown=true -picklock.shrink=0s # today's entries
func TestGates(t *testing.T) {
	gates := recorded(t).Go
	for _, name := range slices.Sorted(maps.Keys(gates)) {
		t.Run(name, func(t *testing.T) {
			if name != "plain/owner" {
				long.ForRelease(t)
			}
			lock := lockNamed(t, name)
			lock.Known = gates[name].entries()
			picklock.Test(t, lock)
		})
	}
}

// TestSignedEntries is TestGates for the entries of 136acdfb. They have signatures, so their runs are brief.
func TestSignedEntries(t *testing.T) { runGates(t, "136acdfb") }

// TestExactEntries is TestGates for the entries of 2dcf3828, which also say which fault a defect needs. 09924f68
// printed the same entries for these locks.
func TestExactEntries(t *testing.T) { runGates(t, "2dcf3828") }

func runGates(t *testing.T, release string) {
	long.ForRelease(t)
	var gates map[string][]picklock.Defect
	text, err := os.ReadFile(filepath.Join("testdata", release+".json"))
	if err = errors.Join(err, json.Unmarshal(text, &gates)); err != nil || len(gates) == 0 {
		t.Fatalf("read %d gates: %v", len(gates), err)
	}
	for _, name := range slices.Sorted(maps.Keys(gates)) {
		t.Run(name, func(t *testing.T) {
			lock := lockNamed(t, name)
			for _, entry := range gates[name] {
				entry.Reason = "printed by the release"
				lock.Known = append(lock.Known, entry)
			}
			picklock.Test(t, lock)
		})
	}
}

func lockNamed(t *testing.T, name string) picklock.Lock {
	t.Helper()
	if name == "go-zookeeper" {
		return picklock.Lock{New: libraries.ZooKeeper, ZooKeeper: true, Lease: time.Second}
	}
	subject, bug, _ := strings.Cut(name, "/")
	for _, s := range defects.Subjects {
		if s.Name == subject && slices.Contains(s.Bugs, bug) {
			return s.With(bug)
		}
	}
	t.Fatalf("package defects has no lock %q with the bug %q", subject, bug)
	return picklock.Lock{}
}

// TestGuestGates does the same for a Python, a Node and a Java lock, with the command and a baseline file. Each takes
// about 40 CPU seconds. It needs javac, a python3 with redis-py, and the packages of guests/node:
//
//	npm ci --prefix guests/node
//	PICKLOCK_GUEST_EXAMPLES=$PWD/guests go test ./internal/gates -run TestGuestGates/python
func TestGuestGates(t *testing.T) {
	long.ForRelease(t)
	examples := os.Getenv("PICKLOCK_GUEST_EXAMPLES")
	if examples == "" {
		long.Missing(t, "PICKLOCK_GUEST_EXAMPLES does not name examples/guests with its libraries")
	}
	command := filepath.Join(t.TempDir(), "picklock")
	run(t, "../../..", "go", "build", "-o", command, "./cmd/picklock")
	for _, gate := range recorded(t).Guests {
		t.Run(gate.Lock, func(t *testing.T) {
			var baseline campaign.Baseline
			for _, entry := range gate.Known.entries() {
				known := impl.KnownDefect{Name: entry.Name, Seeds: entry.Seeds, Reason: entry.Reason}
				baseline.Defects = append(baseline.Defects, campaign.KnownDefect{KnownDefect: known, Implementation: gate.Lock})
			}
			directory := t.TempDir()
			if err := os.WriteFile(filepath.Join(directory, "known.yaml"), []byte(baseline.String()), 0o600); err != nil {
				t.Fatal(err)
			}
			run(t, directory, command, "run", "--in", filepath.Join(examples, gate.File), "--impl", gate.Lock,
				"--baseline", "known.yaml", "--shrink-budget", "0s")
		})
	}
}

// run fails the test unless the program exits with 0, and returns its output.
func run(t *testing.T, directory, program string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir = directory
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
	return string(output)
}
