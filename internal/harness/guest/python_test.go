package guest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func TestPythonPrograms(t *testing.T) {
	path, _ := filepath.Abs("testdata/programs.py")
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, name := range regexp.MustCompile(`case_\w+`).FindAllString(string(source), -1) {
		files[name+"/data"], files[name+"/sub/old.txt"] = "real", "old"
	}
	early := writeTree(t, map[string]string{"sitecustomize.py": "import glob, shutil, sqlite3, tarfile, tempfile"})
	for name, startup := range map[string]string{"plain": "", "early imports": early} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PYTHONPATH", startup)
			t.Chdir(writeTree(t, files))
			got := playJob(t, start(t, prepare(t, File{Path: path})).Locks[0], "run 1ms", "")
			want, err := exec.Command("python3", "-B", path).Output()
			if err != nil || strings.Count(string(want), "\n") != len(files)/2 || !strings.HasPrefix(got, string(want)) {
				t.Errorf("with the shim:\n%s\nwithout (%v):\n%s", got, err, want)
			}
		})
	}
}

func startPythonJobs(t *testing.T) subject {
	return start(t, prepare(t, File{Path: filepath.Join(unpack(t, "python.txtar"), "job.py")}))
}

// sentBy constructs a class without a server, delivers more events, and returns the actions with one verb.
func (s subject) sentBy(t *testing.T, constructor, name, verb string, more ...event) []action {
	t.Helper()
	construct := newEvent(constructor, 1, encode(name), "1000000", "1", "redis:6379", encode("job"))
	actions, err := s.offstage(append([]event{construct}, more...)...)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(actions, func(a action) bool { return a.verb != verb })
}

func TestPythonRaisesOnce(t *testing.T) {
	const want = "RuntimeError: no region; caused by ValueError: invalid literal for int() with base 10: 'eu' (job.py:6)"
	s := startPythonJobs(t)
	for _, c := range []struct {
		constructor, method, names string
		call                       int64
	}{
		{"new", "lock", "Lock", 1},
		{"newjob", "run", "Constructor", 1},
		{"newjob", "run", "Job Coroutine", 2},
		{"newjob", "run", "Thread Pool Task Callback", 0},
		{"newleader", "lead", "LeaderConstructor", 1},
		{"newleader", "lead", "Leader", 2},
		{"newleader", "lead", "Stop AsyncStop", 0},
	} {
		for name := range strings.FieldsSeq(c.names) {
			got := s.sentBy(t, c.constructor, name, "raised",
				newEvent("call", 2, "1", c.method, "-1", "1000000", "1", encode("job")), newEvent("cancel", 2, "now"))
			if len(got) != 1 || got[0].id != c.call || got[0].text != want || lockcode.Parse(got[0].detail)[0].Line != 8 {
				t.Errorf("%s: got %+v", name, got)
			}
		}
	}
}

// A programming error in an asyncio task ends the run, unless the code that awaits the task handles it.
func TestPythonErrorsOfTasks(t *testing.T) {
	s := startPythonJobs(t)
	const returns = `\n--\n.* return info .*s +\n.* acquire fail .*\n\d+$`
	for names, want := range map[string]string{
		"Caught GroupedAndCaught": `^handled` + returns,
		"Gathered":                `^\[KeyError\('region'\)\]` + returns,
		"GatheredBesideStubs":     `unsupported .*KeyError: 'region'; a stub`,
		"Uncaught Forgotten Grouped GroupedOnOwnLoop": `abort .* panic KeyError: 'region'`,
	} {
		for name := range strings.FieldsSeq(names) {
			got := playJob(t, s.named(name), "run 1ms", "")
			if !regexp.MustCompile(want).MatchString(got) {
				t.Errorf("%s: want %s, got:\n%s", name, want, got)
			}
		}
	}
}

func TestPythonUnmatchedReplacement(t *testing.T) {
	got := startPythonJobs(t).sentBy(t, "newjob", "Unmatched", "unmatched", newEvent("sources", 0))
	if len(got) != 1 || got[0].text != "mistyped" {
		t.Errorf("got %+v", got)
	}
}

func TestPythonJobs(t *testing.T) {
	s := startPythonJobs(t)
	for name, want := range map[string]string{
		"Cycle":     `return .*ValueError: again`,
		"Nested":    `^kept given 0\n`,
		"Decorated": `^True\n`,
		"Missing":   `unsupported .*'first'.*; also missing: second, third \(job.py:`,
		"Prints":    `^(x+.*\n){1,66}\(further output omitted\)\n--`,
		"Tls":       `^b'\+PONG' b'\+PONG'\n`,
	} {
		if got := playJob(t, s.named(name), "run 1ms", ""); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: want %s, got:\n%.2000s", name, want, got)
		}
	}
}
