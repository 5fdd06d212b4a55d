package guest

import (
	"regexp"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Each of these is a reentrant mutex of its process, which only its owner may release. Its token counts the acquires.
var localMutexes = map[string]string{
	"lock.py": `import threading
class Lock:
  shared_handle = reentrant = True
  def __init__(self, m): self.mutex, self.n = threading.RLock(), 0
  def lock(self, call): self.mutex.acquire(); self.n += 1; call.token(self.n); return True
  def unlock(self): self.mutex.release()`,
	"asynchronous.py": `import asyncio
class Lock:
  shared_handle = True
  def __init__(self, m): self.mutex, self.n = asyncio.Lock(), 0
  async def lock(self, call):
    await self.mutex.acquire(); self.n += 1; call.token(self.n); self.owner = asyncio.current_task(); return True
  async def unlock(self): assert self.owner is asyncio.current_task(); self.mutex.release()`,
	"lock.js": `exports.options = { sharedHandle: true };
exports.lock = () => {
  let n = 0, tail, release;
  return { unlock: () => release(), async lock({ token }) {
    const ahead = tail; let own; tail = new Promise((r) => (own = r)); await ahead; release = own; token(++n);
  } };
};`,
	"Local.java": `@picklock.Options(sharedHandle = true, reentrant = true)
public class Local implements picklock.Lock {
  final java.util.concurrent.locks.Lock mutex = new java.util.concurrent.locks.ReentrantLock();
  final picklock.Machine m; int n;
  public Local(picklock.Machine m) { this.m = m; }
  public boolean lock(long wait, Runnable lost) { mutex.lock(); m.token(++n); return true; }
  public void unlock() { mutex.unlock(); }
}`,
}

func TestSharedHandles(t *testing.T) {
	scenario, err := scenarios.Parse("case.yaml", []byte("name: case\nclients: 1\nthreads: handle\nlock: {lease: 1s}\n"+
		"program:\n  c1, c1/2, c1/3: [lock, work 10ms, unlock, lock, unlock]\nheal: 1s\nuntil: 2s\n"))
	if err != nil {
		t.Fatal(err)
	}
	for file, text := range localMutexes {
		t.Run(file, func(t *testing.T) {
			entry := start(t, prepare(t, File{Path: writeFile(t, file, text)})).Locks[0].Entry
			outcome, err := runner.Run(t, runner.Setup{
				Scenario: scenario, Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry), Seed: 1,
				Trace: sim.Full, WorkloadOnly: true,
			})
			if err != nil || outcome.Err != nil || !entry.Guarantees.SharedHandle {
				t.Fatal(err, outcome.Err, entry.Guarantees)
			}
			var tokens []int64
			released := 0
			for _, e := range outcome.Timeline.Events {
				if e.Type == history.OK && e.F == history.Acquire {
					tokens = append(tokens, e.Token)
				} else if e.Type == history.OK && e.F == history.Release {
					released++
				}
			}
			if !slices.Equal(tokens, []int64{1, 2, 3, 4, 5, 6}) || released != 6 {
				t.Errorf("the tokens are %v, and %d are released:\n%s", tokens, released, transcript(outcome))
			}
		})
	}
}

// Each of these prints the time server's clock in hours.
var timeClients = map[string]string{
	"lock.py": `import socket
class Lock:
  def __init__(self, m): self.s = socket.create_connection(m.time_server)
  def lock(self, call): self.s.send(b"time"); print(int(self.s.recv(64)) // 3600000 % 24); return True
  def unlock(self): pass`,
	"lock.js": `exports.lock = (m) => ({ unlock() {}, async lock() {
  const s = require('net').connect(m.timeServer); s.write('time');
  console.log(Math.floor(Number((await require('events').once(s, 'data'))[0]) / 3600000) % 24);
} });`,
	"Timed.java": `public class Timed implements picklock.Lock {
  final java.net.Socket s = new java.net.Socket();
  public Timed(picklock.Machine m) throws Exception { s.connect(m.timeServer()); }
  public boolean lock(long wait, Runnable lost) throws Exception {
    byte[] b = new byte[64]; s.getOutputStream().write("time".getBytes());
    System.out.println(Long.parseLong(new String(b, 0, s.getInputStream().read(b))) / 3600000 % 24); return true;
  }
  public void unlock() {}
}`,
}

func TestTimeServer(t *testing.T) {
	for file, text := range timeClients {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: writeFile(t, file, text)}))
			got := transcript(s.run(t, "job", "wait 1ms, lock", "clock timeserver offset +2h", 1))
			if !regexp.MustCompile(`^3\n--\n.*acquire ok`).MatchString(got) { // a run begins at 01:00
				t.Error(got)
			}
		})
	}
}
