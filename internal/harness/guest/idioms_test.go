package guest

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
)

// idioms are cases that only one language has: by file and key, a pattern for the transcript and the evidence.
var idioms = map[string]map[string]string{
	"idioms.py": {
		"names":       `^Task-1 ThreadPoolExecutor-0_0\n`,
		"logs":        `^once\nbytes\n--`,
		"identity":    `^10\.1\.0\.1 c1 \w`,
		"addresses":   `^10\.1\.0\.1 \('c1', \[\], \['10\.1\.0\.1'\]\) 000000006331\n(?s:.*)unsupported .*UDP`,
		"sets":        `^(\d[ \n]){24}True True\n`,
		"signals":     `acquire ok`,
		"dropped":     `^:0\n`,
		"future":      `abort info .* panic AttributeError`,
		"handled":     `acquire ok`,
		"callback":    `abort info .* panic AttributeError`,
		"delegated":   `"send"`,
		"misplaced":   `unsupported .*fair is set on the lock object`,
		"misspelled":  `unsupported .*name it try_lock`,
		"constructor": `constructing the lock: OSError: no luck \(idioms.py:\d+\)`,
	},
	"idioms.cjs": {
		"required":    `^1 2\n`,
		"entry":       `^false true true\n`,
		"descriptors": `^first\nsecond\n7\n`,
		"files":       `^The Node\nENOENT\n`,
		"misplaced":   `unsupported .*fair is set on the lock object`,
		"addresses":   `^127\.0\.0\.1 10\.1\.0\.1 00:00:00:00:63:31 \{\} 10\.1\.0\.1\n`,
		"nowhere":     `abort info .* panic TypeError.*ERR_MISSING_ARGS`,
		"somewhere":   `acquire ok`,
		"unix":        `unsupported .*a Unix socket`,
		"handle":      `unsupported .*fs.promises.open is not simulated .*idioms.cjs`,
	},
	"app/Idioms.java": {
		"beans":     `acquire ok`,
		"sockets":   `^\+PONG true 2000\n`,
		"addresses": `^c1/10\.1\.0\.1 000000006331\neth0 false c1/10\.1\.0\.1\nlo true localhost/127\.0\.0\.1\n`,
		"reported":  `acquire info .*ConcurrentModificationException: the lease has expired`,
		"misused":   `abort info .* panic java.util.ConcurrentModificationException`,
		"memory":    `unsupported .*OutOfMemoryError`,
	},
}

// TestIdioms plays each case twice, since state that outlives a run shows only the second time.
func TestIdioms(t *testing.T) {
	for file, cases := range idioms {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: filepath.Join("testdata", file)}))
			for key, want := range cases {
				t.Run(key, func(t *testing.T) { s.testTwice(t, key, want) })
			}
		})
	}
}

func (s subject) testTwice(t *testing.T, key, want string) {
	first, second := s.run(t, key, "lock, wait 1s", "", 1), s.run(t, key, "lock, wait 1s", "", 1)
	evidence, err := json.Marshal(first.Evidence)
	if got := transcript(first) + string(evidence); err != nil || !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("want %s, got (%v):\n%s", want, err, got)
	}
	if first.Hash != second.Hash || transcript(first) != transcript(second) {
		t.Errorf("the second run differs:\n%s\n%s", transcript(first), transcript(second))
	}
}

func TestRedisPyClients(t *testing.T) {
	needLibraries(t)
	const text = `import redis
def direct(m): return redis.Redis(m.host, m.port)
def sentinel(m): return redis.Sentinel([(m.host, 26379)]).master_for(m.host)
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call): return globals()[self.m.key](self.m).lock(self.m.name).acquire()
  def unlock(self): pass
`
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.py", text)}))
	for _, key := range []string{"direct", "sentinel"} { // each call makes a client and drops it
		s.testTwice(t, key, `acquire ok`)
	}
}

func TestJavaUnloadsEndedMachines(t *testing.T) {
	s := start(t, prepare(t, File{Path: "testdata/app/Idioms.java"}))
	const runs = 15
	for range runs {
		s.run(t, "copies", "lock", "", 1)
	}
	outcome := s.run(t, "copies", "lock", "", 1)
	if copies, err := strconv.Atoi(printed(outcome, "c1")[0]); err != nil || copies >= runs {
		t.Errorf("the classes of too many machines are still loaded: %s", transcript(outcome))
	}
}

func TestJavaProcessIDByReflection(t *testing.T) {
	t.Setenv("JAVA_TOOL_OPTIONS", "--add-opens=java.management/sun.management=ALL-UNNAMED")
	path := writeFile(t, "Old.java", `public class Old implements picklock.Lock {
  public Old(picklock.Machine m) {}
  public boolean lock(long wait, Runnable lost) throws Exception {
    Object runtime = java.lang.management.ManagementFactory.getRuntimeMXBean();
    var field = runtime.getClass().getDeclaredField("jvm"); field.setAccessible(true);
    var method = field.get(runtime).getClass().getDeclaredMethod("getProcessId"); method.setAccessible(true);
    System.out.println((int) method.invoke(field.get(runtime)) == ProcessHandle.current().pid()); return true;
  }
  public void unlock() {}
}`)
	start(t, prepare(t, File{Path: path})).testTwice(t, "job", `^true\n`)
}

func TestAsynchronousLogback(t *testing.T) {
	needLibraries(t)
	settings := writeFile(t, "logback.xml", `<configuration>
<appender name="console" class="ch.qos.logback.core.ConsoleAppender">
  <encoder><pattern>%m%n</pattern></encoder>
</appender>
<appender name="queue" class="ch.qos.logback.classic.AsyncAppender"><appender-ref ref="console"/></appender>
<root><appender-ref ref="queue"/></root>
</configuration>`)
	path := writeFile(t, "Logs.java", `public class Logs implements picklock.Lock {
  public Logs(picklock.Machine m) {}
  public boolean lock(long wait, Runnable lost) { org.slf4j.LoggerFactory.getLogger("app").info("hi"); return true; }
  public void unlock() {}
}`)
	classpath := filepath.Dir(settings)
	for _, jar := range []string{"logback-classic", "logback-core", "slf4j-api"} {
		classpath += ":/usr/share/java/" + jar + ".jar"
	}
	start(t, prepare(t, File{Path: path, Classpath: classpath})).testTwice(t, "job", `^hi\n--\n.*acquire ok`)
}
