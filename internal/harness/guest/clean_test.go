package guest

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func TestJavaMachinesStartClean(t *testing.T) {
	s := start(t, prepare(t, File{Path: "testdata/clean/Clean.java", Shared: []string{"lib"}}))
	for _, c := range []struct{ key, want string }{
		{"fields", `^1\n\[x\]\n1\n--`},
		{"reflection", `^5\ntrue\n--`},
		{"enums", `^(true\n){3}--`},
		{"constructed", `^true\n\[driver, pooled\]\n--`},
		{"named", `^true\n\[driver, pooled\]\n--`},
		{"slow", `^ready\nready\n--\n0.1s acquire ok`},
		{"broken", `^ExceptionInInitializerError\nNoClassDefFoundError\n--`},
		{"proxy", `^\n--\n.*acquire ok`},
		{"handle", `unsupported .*the static field lib.Library.count is not simulated`},
		{"wrapped", `unsupported .*NoSuchMethodError: lib.Library.gone: check --classpath`},
		{"swallowed", `^Exception in a task of an executor: java.lang.NumberFormatException: .*Clean.java:\d+`},
		{"spinning", `^null\n0\n100\n--`},
	} {
		t.Run(c.key, func(t *testing.T) { s.testTwice(t, c.key, c.want) })
	}
	outcome := s.run(t, "identity", "lock", "", 1)
	c1, c2 := printed(outcome, "c1"), printed(outcome, "c2")
	if len(c1) != 2 || len(c2) != 2 || c1[0] != "10.1.0.1" || c2[0] != "10.1.0.2" || c1[1] == c2[1] {
		t.Errorf("want an address and an ID of its own for each machine, got %v and %v", c1, c2)
	}
	if again := printed(s.run(t, "identity", "lock", "", 1), "c2"); !slices.Equal(again, c2) {
		t.Errorf("the second run has %v, the first %v", again, c2)
	}
}

// The finalizer of its lock object draws a number. The key "fails" cuts a run off.
const finalized = `import random
class Lock:
  def __init__(self, m): self.key = m.key
  def __del__(self): random.random()
  def lock(self, call): print(random.random()); assert self.key != "fails"; return True
  def unlock(self): pass`

func TestPythonFinalizersStayInTheirRun(t *testing.T) {
	launch := prepare(t, File{Path: writeFile(t, "lock.py", finalized)})
	want := printed(start(t, launch).run(t, "job", "lock", "", 1), "c1")
	s := start(t, launch)
	for _, before := range []string{"fails", "job"} {
		s.run(t, before, "lock", "", 2)
		if got := printed(s.run(t, "job", "lock", "", 1), "c1"); len(got) != 1 || !slices.Equal(got, want) {
			t.Errorf("after the run %q, the lock draws %v; in a new guest, %v", before, got, want)
		}
	}
}

func TestPythonRunsStartClean(t *testing.T) {
	root := writeTree(t, map[string]string{
		"lib/__init__.py": `import threading
count, held, busy, plugins = 0, {"ids": set()}, threading.Lock(), []
class Client:
  first = None
  def __init__(self):
    global count
    count += 1
    Client.first = Client.first or count
    held["ids"].add(count)
default = Client.__new__(Client)`,
		"lib/late.py": "import lib\nlib.plugins.append('late')",
		"lock.py": `import lib, logging
class Lock:
  def __init__(self, m): self.m = m
  def unlock(self): pass
  def lock(self, call):
    if self.m.name == "c1":
      print(lib.count, lib.Client.first, lib.held, vars(lib.default), lib.busy.acquire(False))
      lib.Client(); lib.default.used = True
      from lib import late
      print(lib.plugins, lib.late is late)
      log = logging.getLogger("lib"); log.addHandler(logging.NullHandler()); log.warning("lost")
    return True`,
	})
	start(t, prepare(t, File{Path: filepath.Join(root, "lock.py"), Shared: []string{"lib"}})).
		testTwice(t, "job", `^0 None {'ids': set\(\)} {} True\n\['late'\] True\nlost\n--`)
}

func TestNodeRunsStartClean(t *testing.T) {
	root := writeTree(t, map[string]string{
		"node_modules/lib/index.js": `exports.held = new Map(); exports.queue = [];
exports.Client = class { static count = 0; name() { return 'plain'; } };`,
		"lock.js": `const { held, queue, Client } = require('lib');
exports.lock = (m) => ({ unlock() {}, lock() {
  if (m.name !== 'c1') return;
  console.log(held.size, queue, Client.count++, new Client().name());
  held.set('id', 1); queue.push(1); Client.prototype.name = () => 'patched';
} });`,
	})
	start(t, prepare(t, File{Path: filepath.Join(root, "lock.js"), Shared: []string{"lib"}})).
		testTwice(t, "job", `^0 \[\] 0 plain\n--`)
}

// Each compiled copy of the module takes about 2 MB.
func TestNodeFreesTheESModulesOfFormerRuns(t *testing.T) {
	text := `import v8 from 'node:v8';
import vm from 'node:vm';
export const lock = (m) => ({ unlock() {}, lock() {
  if (m.key !== 'measure' || m.name !== 'c1') return;
  v8.setFlagsFromString('--expose-gc');
  vm.runInNewContext('gc')();
  console.log(v8.getHeapStatistics().used_heap_size);
} });
export const functions = [` + strings.Repeat("() => 0,", 10_000) + "];"
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.mjs", text)}))
	heapAfter := func(runs int) int {
		for range runs {
			s.run(t, "job", "lock", "", 1)
		}
		bytes, err := strconv.Atoi(strings.Join(printed(s.run(t, "measure", "lock", "", 1), "c1"), " "))
		if err != nil {
			t.Fatal(err)
		}
		return bytes
	}
	if before, after := heapAfter(1), heapAfter(8); after-before > 5<<20 {
		t.Errorf("the heap has grown from %d to %d bytes", before, after)
	}
}

func TestPythonWaitsOfZeroLengthYield(t *testing.T) {
	const text = `import threading
class Lock:
  def __init__(self, m): pass
  def unlock(self): pass
  def lock(self, call):
    done = threading.Event()
    threading.Timer(0.2, done.set).start()
    while not done.wait(0): pass
    return True`
	start(t, prepare(t, File{Path: writeFile(t, "lock.py", text)})).testTwice(t, "job", `0.2s acquire ok`)
}

func TestPythonPackagesOfPipTarget(t *testing.T) {
	root := writeTree(t, map[string]string{
		"locker/lock.py": "def take(): return None.x", "locker-1.0.dist-info/RECORD": "locker/lock.py,,\n",
		"app/lock.py": "import locker.lock\ndef take(): return locker.lock.take()",
		"lock.py": "import app.lock\nclass Lock:\n  def __init__(self, m): pass\n  def unlock(self): pass\n" +
			"  def lock(self, call): return app.lock.take()",
	})
	s := start(t, prepare(t, File{Path: filepath.Join(root, "lock.py")}))
	var sites []string
	for _, frame := range lockcode.Parse(transcript(s.run(t, "job", "lock", "", 1))) {
		sites = append(sites, lockcode.Site(frame))
	}
	if want := []string{"locker/lock.py:1", "lock.py:2", "lock.py:5"}; !slices.Equal(sites, want) {
		t.Errorf("the stack is %v, want %v", sites, want)
	}
}

func TestJavaPrintsWhatSLF4JDiscards(t *testing.T) {
	path := writeFile(t, "Logs.java", `public class Logs implements picklock.Lock {
  public Logs(picklock.Machine m) {}
  public boolean lock(long wait, Runnable lost) {
    var log = org.slf4j.LoggerFactory.getLogger("app");
    log.info("quiet"); log.warn("{} of {}", 1, 2); log.error("no {}", "renewal", new Exception("why"));
    return true;
  }
  public void unlock() {}
}`)
	for _, classpath := range []string{"/usr/share/java/slf4j-api.jar", needLibraries(t) + "/maven/lib/*"} {
		start(t, prepare(t, File{Path: path, Classpath: classpath})).
			testTwice(t, "job", `^WARN 1 of 2\nERROR no renewal: java.lang.Exception: why \(Logs.java:5\)\n--`)
	}
}
