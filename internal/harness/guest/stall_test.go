package guest

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

// In each of these, two threads add one to a counter, in lines 6 and 7.
var counters = map[string]string{
	"counter lock.py": `import threading, time
class Lock:
  def __init__(self, m): self.n = 0
  def add(self):
    time.sleep(0.01)
    n = self.n
    self.n = n + 1
  def lock(self, call):
    other = threading.Thread(target=self.add); other.start(); self.add(); other.join()
    print(self.n); return True
  def unlock(self): pass`,
	"Counter.java": `public class Counter implements picklock.Lock {
  int n;
  public Counter(picklock.Machine m) {}
  void add() {
    java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);
    int old = n;
    n = old + 1;
  }
  public boolean lock(long wait, Runnable lost) throws Exception {
    Thread other = new Thread(this::add); other.start(); add(); other.join();
    System.out.println(n); return true;
  }
  public void unlock() {}
}`,
}

func TestStalls(t *testing.T) {
	for file, text := range counters {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: writeFile(t, file, text)}))
			stall := "stall c1 before " + strings.ReplaceAll(file, " ", "_")
			for _, c := range []struct{ fault, want string }{
				{stall + ":7 for 100ms", `^1\n--\n(?s:.*)0.1s acquire ok`},
				{stall + ":7 for 100ms at 5ms", `^1\n`}, // the threads are in the function by then
				{stall + ":6 for 100ms", `^2\n--\n(?s:.*)0.1s acquire ok`},
				{stall + ":7 for 100ms at 50ms", `^2\n--\n0.0s acquire ok`},
				{"", `^2\n--\n0.0s acquire ok`},
			} {
				outcome := s.run(t, "job", "lock", c.fault, 1)
				if got := transcript(outcome); !regexp.MustCompile(c.want).MatchString(got) {
					t.Errorf("%s: want %s, got:\n%s", c.fault, c.want, got)
				}
				if got := printed(outcome, "c2"); !slices.Equal(got, []string{"2"}) {
					t.Errorf("%s: c2 has counted %v", c.fault, got)
				}
			}
		})
	}
}

// The second thread would wait for the map's real monitor, and the guest would hang.
func TestNoStallInsideAMonitorOfTheJDK(t *testing.T) {
	text := strings.Replace(counters["Counter.java"], "n = old + 1;\n  }",
		"map.compute(0, (k, v) ->\n n++); } final java.util.Map<Integer, Integer> map = "+
			"new java.util.concurrent.ConcurrentHashMap<>(java.util.Map.of(0, 0));", 1)
	s := start(t, prepare(t, File{Path: writeFile(t, "Counter.java", text)}))
	got := transcript(s.run(t, "job", "lock", "stall c1 before Counter.java:8 for 100ms", 1))
	if !strings.HasPrefix(got, "2\n--\n0.0s acquire ok") {
		t.Error(got)
	}
}

func TestSuiteFindsALostWakeUp(t *testing.T) {
	needLibraries(t)
	for _, file := range []string{"latch.py", "Latch.java"} {
		t.Run(file, func(t *testing.T) {
			path := filepath.Join("testdata", file)
			s := start(t, prepare(t, File{Path: path}))
			broken, correct := s.named("Broken"), s.named("Lock")
			scenario, playBroken := broken.scenario("preempted-threads"), player(t, broken)
			seed, hash, violated := uint64(0), uint64(0), ""
			for violated == "" && seed < uint64(scenario.Seeds) {
				seed++
				hash, violated = playBroken(scenario, seed)
			}
			if _, alarm := play(t, correct, scenario, seed); violated != string(checker.LostWakeUp) || alarm != "" {
				t.Fatalf("seed %d: the broken lock violates %q, the correct one %q", seed, violated, alarm)
			}
			if again, _ := playBroken(scenario, seed); again != hash {
				t.Error("the run is nondeterministic")
			}
			if got := defectOf(t, broken, scenario, seed); got != "stuck/asleep/notified" {
				t.Errorf("seed %d has the defect %s", seed, got)
			}
		})
	}
}
