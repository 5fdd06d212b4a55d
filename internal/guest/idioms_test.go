package guest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// idioms are cases that only one language has: by file and key, a pattern for the transcript and the evidence.
var idioms = map[string]map[string]string{
	"idioms.py": {
		"names":       `^Task-1 ThreadPoolExecutor-0_0\n`,
		"logs":        `^once\nbytes\n--`,
		"identity":    `^10\.1\.0\.1 c1 \w`,
		"signals":     `acquire ok`,
		"dropped":     `^:0\n`,
		"future":      `abort info .* panic AttributeError`,
		"handled":     `acquire ok`,
		"callback":    `abort info .* panic AttributeError`,
		"delegated":   `"send"`,
		"constructor": `constructing the lock: OSError: no luck \(idioms.py:\d+\)`,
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

func TestRedisClientPerCall(t *testing.T) {
	example(t, "python/redis_py.py") // skips without redis-py
	const text = `import redis
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call): return redis.Redis(self.m.host, self.m.port).lock(self.m.name).acquire()
  def unlock(self): pass
`
	path := filepath.Join(t.TempDir(), "lock.py")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	start(t, prepare(t, File{Path: path})).testTwice(t, "job", `acquire ok`)
}
