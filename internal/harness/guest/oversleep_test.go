package guest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// Each of these polls every 50 ms, or without a pause for the key "spin". For the key "count" it deletes the key after
// 100 refusals. The asyncio lock has only the first way.
var pollers = map[string]string{
	"lock.py": `import itertools, socket, time
class Lock:
  def __init__(self, m): self.key, self.s = m.key, socket.create_connection(("redis", 6379))
  def ask(self, text): self.s.send(text.encode()); return self.s.recv(64)
  def lock(self, call):
    for n in itertools.count():
      if self.ask("@SET") == b"+OK\r\n": return True
      if self.key == "count" and n == 100: self.unlock()
      if self.key != "spin": time.sleep(0.05)
  def unlock(self): self.ask("@DEL")`,
	"asynchronous.py": `import asyncio
class Lock:
  def __init__(self, m): self.streams = None
  async def ask(self, text):
    reader, writer = self.streams = self.streams or await asyncio.open_connection("redis", 6379)
    writer.write(text.encode()); return await reader.readline()
  async def lock(self, call):
    while await self.ask("@SET") != b"+OK\r\n": await asyncio.sleep(0.05)
    return True
  async def unlock(self): await self.ask("@DEL")`,
	"lock.js": `exports.lock = (m) => {
  const s = require('net').connect(6379, 'redis');
  const ask = async (text) => { s.write(text); return String((await require('events').once(s, 'data'))[0]); };
  return { unlock: () => ask('@DEL'), async lock() {
    for (let n = 0; await ask('@SET') !== '+OK\r\n'; n++) {
      if (m.key === 'count' && n === 100) await ask('@DEL');
      if (m.key !== 'spin') await new Promise((r) => setTimeout(r, 50));
    }
  } };
};`,
	"Poller.java": `public class Poller implements picklock.Lock {
  final java.net.Socket s; final String key;
  public Poller(picklock.Machine m) throws Exception { key = m.key(); s = new java.net.Socket("redis", 6379); }
  char ask(String text) throws Exception {
    byte[] b = new byte[64]; s.getOutputStream().write(text.getBytes()); s.getInputStream().read(b);
    return (char) b[0];
  }
  public boolean lock(long wait, Runnable lost) throws Exception {
    for (int n = 0; ask("@SET") != '+'; n++) {
      if (key.equals("count") && n == 100) unlock();
      if (!key.equals("spin")) Thread.sleep(50);
    }
    return true;
  }
  public void unlock() throws Exception { ask("@DEL"); }
}`,
}

var requestsOfPollers = strings.NewReplacer(
	"@SET", `*6\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n$2\r\nNX\r\n$2\r\nEX\r\n$2\r\n60\r\n`,
	"@DEL", `*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n`)

func startPoller(t *testing.T, file string) subject {
	t.Helper()
	return start(t, prepare(t, File{Path: writeFile(t, file, requestsOfPollers.Replace(pollers[file]))}))
}

// afterCrash is a run in which c2 waits for the key of a crashed holder.
func afterCrash(t *testing.T, s subject, key, grace string) runner.Setup {
	t.Helper()
	scenario, err := scenarios.Parse("case.yaml", fmt.Appendf(nil, "name: case\nclients: 2\nlock: {name: %s, lease: 1m}\n"+
		"program:\n  c1: [lock, work 2s, unlock]\n  c2: [wait 100ms, lock, unlock]\nfaults: crash c1 at 1s\n"+
		"heal: 1100ms\nuntil: 2s\ngrace: %s\n", key, grace))
	if err != nil {
		t.Fatal(err)
	}
	entry := s.Locks[0].Entry
	return runner.Setup{
		Scenario: scenario, Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry), Seed: 1,
		WorkloadOnly: true, Oversleep: runner.Oversleep{After: 2},
	}
}

// takeover runs a setup, and returns when c2 got the lock.
func takeover(t *testing.T, setup runner.Setup) (*runner.Outcome, time.Duration) {
	t.Helper()
	o, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(o.Timeline.Events, func(e history.Event) bool {
		return e.Node == "c2" && e.F == history.Acquire && e.Type == history.OK
	})
	if i < 0 {
		t.Fatalf("c2 never acquires:\n%s", transcript(o))
	}
	return o, o.Timeline.Events[i].Time
}

func TestWaitersOversleep(t *testing.T) {
	for file := range pollers {
		t.Run(file, func(t *testing.T) {
			s := startPoller(t, file)
			for key, most := range map[string]int{"job": 40, "spin": 200} {
				setup := afterCrash(t, s, key, "2m")
				o, at := takeover(t, setup)
				if len(o.Requests) > most || at < time.Minute || at > time.Minute+70*time.Millisecond {
					t.Errorf("%s: c2 acquires at %v, after %d requests", key, at, len(o.Requests))
				}
				setup.Trace = sim.Full
				if traced, _ := takeover(t, setup); traced.Hash != o.Hash {
					t.Errorf("%s: the traced run is another one", key)
				}
			}
		})
	}
}

func TestOversleepIsNotBlamedOnALockThatCounts(t *testing.T) {
	s := startPoller(t, "lock.py")
	o, at := takeover(t, afterCrash(t, s, "count", "20s"))
	if _, violated := o.Find(runner.Wanted{}); violated || at > 7*time.Second || !o.Oversleep.UntilHeal {
		t.Errorf("c2 acquires at %v, oversleeping %q:\n%s", at, o.Oversleep, transcript(o))
	}
}

func TestAScriptSaysThatItOversleeps(t *testing.T) {
	s := startPoller(t, "lock.py")
	for _, oversleep := range []runner.Oversleep{{}, {After: 2}, {After: 2, UntilHeal: true}} {
		setup := afterCrash(t, s, "job", "2m")
		setup.Oversleep = oversleep
		o, _ := takeover(t, setup)
		name := filepath.Join(t.TempDir(), search.ScriptFile)
		if err := os.WriteFile(name, []byte(search.ScriptOf(setup, o, nil).String()), 0o600); err != nil {
			t.Fatal(err)
		}
		read, err := search.Files{Locks: setup.Locks}.ReadSetup(name)
		if err != nil {
			t.Fatal(err)
		}
		read.WorkloadOnly = true
		if again, _ := takeover(t, read); read.Oversleep != oversleep || again.Hash != o.Hash {
			t.Errorf("%q is read as %q, with hash %x for %x", oversleep, read.Oversleep, again.Hash, o.Hash)
		}
	}
}

func TestOnlyTheSuiteOversleeps(t *testing.T) {
	lock := startPoller(t, "lock.py").Locks[0]
	ofSuite := lock.scenario("overstay")
	own, err := scenarios.Parse("own.yaml", ofSuite.Text)
	if err != nil {
		t.Fatal(err)
	}
	hash := func(s *scenarios.Scenario, oversleep bool) uint64 {
		c := campaign.Campaign{
			Scenarios: []*scenarios.Scenario{s}, Implementations: []string{lock.Entry.Name}, Oversleep: oversleep,
			Locks: (*runner.Locks)(nil).With(lock.Entry), Seeds: scenarios.SeedsUpTo(2),
		}
		rows, err := c.Run(t.Context())
		if err != nil || rows[0].Ran != 2 || rows[0].Failures.Seeds > 0 {
			t.Fatal(err, rows)
		}
		return rows[0].Hash
	}
	former := hash(ofSuite, false)
	if suite, file := hash(ofSuite, true), hash(own, true); suite == former || file != former {
		t.Errorf("the suite gives %x and a file %x; without oversleeping it is %x", suite, file, former)
	}
}
