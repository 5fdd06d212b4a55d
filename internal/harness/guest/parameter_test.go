package guest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Each lock reports retry, in milliseconds, times tries as its token.
var parameterLocks = map[string]string{
	"lock.py": `class Lock:
  def __init__(self, m): self.n = round(m.parameter("retry", 0.01) * 1000) * len(range(m.parameter("tries", 2)))
  def lock(self, call): call.token(self.n); return True
  def unlock(self): pass`,
	"lock.js": `exports.lock = (m) => {
  const n = m.parameter('retry', 10) * m.parameter('tries', 2);
  return { lock({ token }) { token(n); }, unlock() {} };
};`,
	"Tuned.java": `public class Tuned implements picklock.Lock {
  final picklock.Machine m; final long n;
  public Tuned(picklock.Machine m) { this.m = m; n = (long) m.parameter("retry", 10.0) * m.parameter("tries", 2); }
  public boolean lock(long wait, Runnable lost) { m.token(n); return true; }
  public void unlock() {}
}`,
}

func TestParameters(t *testing.T) {
	for file, text := range parameterLocks {
		t.Run(file, func(t *testing.T) {
			checkParameters(t, start(t, prepare(t, File{Path: writeFile(t, file, text)})).Locks[0].Entry)
		})
	}
	entry, err := picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		retry, tries := picklock.Parameter(m, "retry", 10*time.Millisecond), picklock.Parameter(m, "tries", 2)
		mutex, err := textbook(m)
		mutex.Token = func() int64 { return retry.Milliseconds() * int64(tries) }
		return mutex, err
	}}.Entry("tuned")
	if err != nil {
		t.Fatal(err)
	}
	checkParameters(t, entry)
}

func checkParameters(t *testing.T, entry impl.Entry) {
	locks := (*runner.Locks)(nil).With(entry)
	for knobs, want := range map[string]int64{
		"": 20, "retry: 1.5s": 3000, "retry: 7ms, tries: 3": 21, "rerty: 7ms": 0, "retry: soon": 0, "tries: NaN": 0,
	} {
		scenario, err := scenarios.Parse("case.yaml", fmt.Appendf(nil, "name: case\nclients: 1\nlock: {lease: 1s}\n"+
			"program: {c1: [lock, unlock]}\nuntil: 1s\nimplementations: {%s: {knobs: {%s}}}", entry.Name, knobs))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := runner.Run(t, runner.Setup{
			Scenario: scenario, Implementation: entry.Name, Locks: locks, Seed: 1, WorkloadOnly: true,
		})
		if outcome != nil {
			err = errors.Join(err, outcome.Err)
		}
		if err != nil || want == 0 {
			if want != 0 || !strings.Contains(fmt.Sprint(err), declared.BadParameter) {
				t.Errorf("{%s}: the error is %v", knobs, err)
			}
			continue
		}
		var tokens []int64
		for _, claim := range checker.Claims(outcome.Timeline) {
			tokens = append(tokens, claim.Token)
		}
		if !slices.Equal(tokens, []int64{want}) {
			t.Errorf("{%s}: the tokens are %v, want %d", knobs, tokens, want)
		}
	}
}
