package guest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// In each of these, one pooled thread sends the requests of all threads of its machine.
var pooled = map[string]string{
	"pooled.py": `import socket, time
from concurrent.futures import ThreadPoolExecutor
pool = ThreadPoolExecutor(1)
class Lock:
  def __init__(self, m): self.m = m
  def send(self, words):
    with socket.create_connection((self.m.host, self.m.port)) as s:
      s.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
      return s.recv(99)
  def lock(self, call):
    while pool.submit(self.send, ["SETNX", "job", "x"]).result() != b":1\r\n": time.sleep(0.05)
    return True
  def unlock(self): pool.submit(self.send, ["DEL", "job"]).result()`,
	"Pooled.java": `import java.util.concurrent.*;
public class Pooled implements picklock.Lock {
  static final ExecutorService POOL = Executors.newFixedThreadPool(1);
  final picklock.Machine m;
  public Pooled(picklock.Machine m) { this.m = m; }
  byte send(String request) throws Exception {
    return POOL.submit(() -> { try (var s = new java.net.Socket(m.host(), m.port())) {
      s.getOutputStream().write(request.getBytes());
      return s.getInputStream().readNBytes(4)[1];
    } }).get();
  }
  public boolean lock(long wait, Runnable lost) throws Exception {
    while (send("*3\r\n$5\r\nSETNX\r\n$3\r\njob\r\n$1\r\nx\r\n") != '1') Thread.sleep(50);
    return true;
  }
  public void unlock() throws Exception { send("*2\r\n$3\r\nDEL\r\n$3\r\njob\r\n"); }
}`,
}

// The second thread holds while the first waits, so its release is not the machine's only open call.
const twoThreads = `name: case
clients: 1
program:
  c1: [wait 1.1s, lock, unlock]
  c1/2: [wait 1s, lock, work 300ms, unlock]
until: 3s
`

func TestRequestsKeepTheirCalls(t *testing.T) {
	for file, text := range pooled {
		t.Run(file, func(t *testing.T) {
			checkReleases(t, start(t, prepare(t, File{Path: writeFile(t, file, text)})).Locks[0], twoThreads, "DEL")
		})
	}
	for _, file := range []string{"latch.py", "Latch.java", "callbacks.py", "Callbacks.java"} {
		t.Run(file, func(t *testing.T) {
			needLibraries(t)
			lock := start(t, prepare(t, File{Path: filepath.Join("testdata", file)})).named("Lock")
			checkReleases(t, lock, twoThreads+"server: zookeeper\nlock: {name: /job, lease: 4s}\n", "delete")
		})
	}
}

// Its release waits in the queue of a client that is still connecting.
const queuedRelease = `const Redis = require('ioredis');
const { setTimeout: sleep } = require('node:timers/promises');
class Lock {
  constructor(m) { this.connect = () => new Redis(m.server); this.redis = this.connect(); }
  async lock() { while (!(await this.redis.setnx('job', 'x'))) await sleep(50); }
  async unlock() { await this.connect().del('job'); }
}
exports.lock = (m) => new Lock(m);`

func TestQueuedCommandsKeepTheirCalls(t *testing.T) {
	libraries, file := filepath.Join(needLibraries(t), "node", "node_modules"), writeFile(t, "queued.js", queuedRelease)
	if err := os.Symlink(libraries, filepath.Join(filepath.Dir(file), "node_modules")); err != nil {
		t.Fatal(err)
	}
	checkReleases(t, start(t, prepare(t, File{Path: file})).Locks[0], twoThreads, "del")
}

// In the first two, the release sends DEL from the callback of a reply. All threads share one connection, on which the
// waiter's requests and a heartbeat come in between. In the last, one socket connects again for each request.
const callbackRelease = `const net = require('node:net');
const { promisify } = require('node:util');
const { setTimeout: sleep } = require('node:timers/promises');
const wire = (words) => '*' + words.length + '\r\n' + words.map((w) => '$' + w.length + '\r\n' + w + '\r\n').join('');
let shared;
function connect({ host, port }) {
  const waiting = [];
  const socket = net.connect(port, host).on('data', (data) => {
    for (const line of String(data).split('\r\n')) if (/^[:+*]/.test(line)) waiting.shift()(null, line);
  });
  const send = (words, back) => waiting.push(back) && socket.write(wire(words));
  setInterval(() => send(['MGET', 'job', 'none'], () => send(['EXISTS', 'job'], () => {})), 100);
  return send;
}
const lockWith = (send, release) => ({
  async lock() { while ((await promisify(send)(['SETNX', 'job', 'x'])) !== ':1') await sleep(1); },
  unlock: () => promisify(release)(),
});
const calling = (later) => (m) => {
  const send = (shared ??= connect(m));
  return lockWith(send, (back) => send(['MGET', 'job', 'none'], () => later(() => send(['DEL', 'job'], back))));
};
exports.lockAtOnce = calling((f) => f());
exports.lockLater = calling(setImmediate);
exports.lockReconnects = (m) => {
  const socket = new net.Socket();
  const send = (words, back) => socket.connect(m.port, m.host, () => socket.write(wire(words)))
    .once('data', (data) => socket.once('close', () => back(null, String(data).trim())).end());
  return lockWith(send, (back) => send(['DEL', 'job'], back));
};`

func TestCallbacksKeepTheirCalls(t *testing.T) {
	locks := start(t, prepare(t, File{Path: writeFile(t, "callbacks.js", callbackRelease)})).Locks
	if len(locks) != 3 {
		t.Fatalf("%d locks, want 3", len(locks))
	}
	for _, lock := range locks {
		t.Run(lock.Entry.Name, func(t *testing.T) { checkReleases(t, lock, twoThreads, "DEL") })
	}
}

// checkReleases wants each release of twoThreads to have sent one request with a command, from a line of the lock.
func checkReleases(t *testing.T, lock Lock, text, command string) {
	scenario, err := scenarios.Parse("case.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	setup := setupOf((*runner.Locks)(nil).With(lock.Entry), lock, scenario, 1)
	setup.Trace, setup.WorkloadOnly = sim.Full, true
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	sent, releases := map[int64]int{}, 0
	for _, e := range outcome.Evidence.Entries {
		if len(e.Args) > 0 && e.Args[0] == command && len(e.Stack) > 0 {
			sent[e.Call]++
		}
	}
	for _, e := range outcome.Timeline.Events {
		if e.F == history.Release && e.Type == history.Invoke {
			if releases++; sent[e.Index] != 1 {
				t.Errorf("the release at %v has %d requests, want 1", e.Time, sent[e.Index])
			}
		}
	}
	if releases != 2 {
		t.Errorf("%d releases, want 2:\n%s", releases, transcript(outcome))
	}
}
