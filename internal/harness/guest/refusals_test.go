package guest

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// It refuses for three seconds, by its clock or until a timer fires.
const refusing = `import threading, time
class Lock:
  def __init__(self, m): self.key, self.end = m.key, None
  def unlock(self): pass
  def lock(self, call):
    if self.end is None:
      self.end = time.monotonic() + (3 if self.key == "clock" else 99)
      if self.key == "timer": threading.Timer(3, lambda: setattr(self, "end", 0)).start()
    return time.monotonic() >= self.end`

func TestRefusalsWithoutARequestTakeFewSteps(t *testing.T) {
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.py", refusing)}))
	for key, delay := range map[string]time.Duration{"timer": 2 * time.Millisecond, "clock": 66 * time.Millisecond} {
		before := s.process.steps.Load()
		var granted time.Duration
		for _, e := range s.run(t, key, "lock", "", 1).Timeline.Events {
			if e.F == history.Acquire && e.Type == history.OK {
				granted = e.Time
			}
		}
		steps, late := (s.process.steps.Load()-before)/2, granted-3*time.Second
		if steps > 1000 || late < 0 || late > delay {
			t.Errorf("%s: acquired %v late, with %d steps for 6,000 attempts", key, late, steps)
		}
	}
}
