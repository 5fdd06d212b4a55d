package driver_test

import (
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// nothing is a lock that keeps nobody out.
func nothing(*picklock.Machine) (picklock.Mutex, error) {
	granted := func(context.Context) error { return nil }
	return picklock.Mutex{Lock: granted, Unlock: granted}, nil
}

// TestRunAgain breaks a lock in a scenario from a file, and then by the line that the failure names.
func TestRunAgain(t *testing.T) {
	if os.Getenv(chosen) != "" {
		picklock.Test(t, picklock.Lock{New: nothing})
		return
	}
	flags := twoClients(t)
	for range 2 {
		out := fail(t, flags)
		line := regexp.MustCompile(`run it again: go test (?:-race )?-run '\^TestRunAgain\$' \S+/harness/driver (.+)`).
			FindStringSubmatch(out)
		if line == nil || !strings.Contains(out, "Two holders at once") {
			t.Fatalf("with %s:\n%s", flags, out)
		}
		flags = line[1]
	}
}

// TestRunAgainByChance has a lock break when its seed is run for the first time, and not for the next two times. It is
// told how it came to that all the same.
func TestRunAgainByChance(t *testing.T) {
	if os.Getenv(chosen) != "" {
		lock, made, reruns := soundLock(), 0, false
		sound := lock.New
		lock.Writable = []string{flag.Lookup("picklock.out").Value.String()}
		lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
			const soundRuns = 2
			if m.Lease() != twoClientsLease { // a run that learns the lock keys
				return sound(m)
			}
			if made++; made == 1 { // the first worker searches, the second runs the seed again
				reruns = os.Mkdir(filepath.Join(lock.Writable[0], "searched"), 0o777) != nil
			}
			if reruns && made <= 2*soundRuns {
				return sound(m)
			}
			return nothing(m)
		}
		picklock.Test(t, lock)
		return
	}
	out := fail(t, twoClients(t))
	if !strings.Contains(out, "Two holders at once") || !strings.Contains(out, "does not always run like this") {
		t.Error(out)
	}
}

// TestChanceIsToldOnce has a sound lock wait as long as chance will have it, in each scenario of the suite.
func TestChanceIsToldOnce(t *testing.T) {
	long.ForChange(t)
	if os.Getenv(chosen) != "" {
		lock := soundLock()
		sound := lock.New
		lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
			mutex, err := sound(m)
			lock := mutex.Lock
			mutex.Lock = func(ctx context.Context) error {
				time.Sleep(rand.N(10 * time.Millisecond))
				return lock(ctx)
			}
			return mutex, err
		}
		picklock.Test(t, lock)
		return
	}
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-picklock.seeds=2",
		"-picklock.out="+t.TempDir())
	c.Env = append(os.Environ(), chosen+"=1")
	out, err := c.CombinedOutput()
	if n := strings.Count(string(out), "ran differently"); err != nil || n != 1 {
		t.Errorf("told %d times, %v:\n%s", n, err, out)
	}
}

// chosen is set in the environment of a process that is to test a lock, and to fail.
const chosen = "AGAIN"

// fail runs the present test in such a process and returns what that says.
func fail(t *testing.T, flags string) string {
	c := exec.CommandContext(t.Context(), os.Args[0], append(strings.Fields(flags), "-test.run=^"+t.Name()+"$",
		"-picklock.out="+t.TempDir())...)
	c.Env = append(os.Environ(), chosen+"=1")
	out, err := c.CombinedOutput()
	if err == nil {
		t.Fatalf("the test passed:\n%s", out)
	}
	return string(out)
}

// twoClients returns the flags that run a seed of a scenario for two clients.
func twoClients(t *testing.T) string {
	return "-picklock.seeds=1 -picklock.scenario=" + scenarioFile(t, "")
}

// scenarioFile writes a scenario for two clients, with some more keys.
func scenarioFile(t *testing.T, keys string) string {
	file := filepath.Join(t.TempDir(), "mine.yaml")
	scenario := "name: both\nlock: {lease: 7s}\nclients: 2\nprogram:\n  others: [lock, work 5ms, unlock]\nuntil: 1s\n" +
		keys
	if err := os.WriteFile(file, []byte(scenario), 0o666); err != nil {
		t.Fatal(err)
	}
	return file
}

// twoClientsLease is that of the scenario of twoClients.
const twoClientsLease = 7 * time.Second
