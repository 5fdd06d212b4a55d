package guest

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Each attempt of this lock writes, so the engine can skip none.
const instantRefusal = `import socket
class Lock:
  lease = 60
  def __init__(self, m): self.s = socket.create_connection(("redis", 6379))
  def ask(self, text): self.s.send(text.encode()); return self.s.recv(64)
  def lock(self, call): self.ask("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n"); return self.ask("@SET") == b"+OK\r\n"
  def unlock(self): self.ask("@DEL")
class OnlyFails(Lock):
  def lock(self, call): raise OSError("in use")`

func startInstantRefusal(t *testing.T) subject {
	t.Helper()
	return start(t, prepare(t, File{Path: writeFile(t, "lock.py", requestsOfPollers.Replace(instantRefusal))}))
}

func TestPausesAfterInstantRefusalsGrow(t *testing.T) {
	setup := afterCrash(t, startInstantRefusal(t), "job", "2m")
	paced := runner.Oversleep{After: 2}
	for _, c := range []struct {
		oversleep  runner.Oversleep
		mostEvents int
		latest     time.Duration
	}{{paced, 40, 68 * time.Second}, {paced.Sparing(), 250, 62 * time.Second}} {
		setup.Oversleep = c.oversleep
		o, at := takeover(t, setup)
		if events := len(o.Timeline.Events); events > c.mostEvents || at < time.Minute || at > c.latest {
			t.Errorf("%v: c2 acquires at %v, after %d events", c.oversleep, at, events)
		}
		setup.Oversleep = o.Oversleep
		if again, _ := takeover(t, setup); again.Hash != o.Hash {
			t.Errorf("%v does not repeat the run of %v", o.Oversleep, c.oversleep)
		}
	}
	setup.Oversleep = runner.Oversleep{}
	if o, _ := takeover(t, setup); len(o.Timeline.Events) < 3000 {
		t.Errorf("a run that is not paced has only %d events", len(o.Timeline.Events))
	}
}

func TestClientThatOnlyFailsGetsAVerdict(t *testing.T) {
	lock := startInstantRefusal(t).named("OnlyFails")
	entry, scenario := lock.Entry, lock.scenario("late-clean-up")
	o, err := runner.Finish(t, runner.Setup{
		Scenario: scenario, Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry), Seed: 1,
		Oversleep: runner.OversleepOf(scenario, 1),
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, violated := o.Find(runner.Wanted{Property: checker.Recovery}); !violated {
		t.Errorf("recovery is not violated: %v", o.Verdicts)
	}
}
