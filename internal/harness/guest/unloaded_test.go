package guest

import (
	"errors"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const (
	importingPython = `import socket
class Job:
  lease, longest = 9, 1
  def __init__(self, m):
    if connects: socket.create_connection((m.host, m.port))
    import app
  def run(self): pass`
	importingNode = `export const options = {lease: 9000, longest: 1000};
export async function job() { await import('./APP'); return {run() {}}; }`
	importingJava = `class App { @picklock.Options(lease = 9000, longest = 1000)
public static class J implements picklock.Job {
  public J(picklock.JobMachine m) { Settings.port++; }
  public void run() {} }
static class Settings { static int port = System.getenv("ABSENT").length(); } }`
)

func TestCodeThatDoesNotLoad(t *testing.T) {
	const (
		python     = "connects = False\n" + importingPython
		connecting = "connects = True\n" + importingPython
		advice     = `; correct that, or set up .*`
	)
	type files = map[string]string
	commonJS := strings.Replace(importingNode, "APP", "app.cjs", 1)
	module := strings.Replace(importingNode, "APP", "app.mjs", 1)
	for name, c := range map[string]struct {
		file  string
		files files
		want  string // "" for a defect
	}{
		"syntax":   {"job.py", files{"job.py": python, "app.py": "async = 1"}, `SyntaxError.*--runtime.*app.py:1`},
		"name":     {"job.py", files{"job.py": python, "app.py": "from os import absent"}, `ImportError.*` + advice},
		"setting":  {"job.py", files{"job.py": python, "app.py": "import os; os.environ['ABSENT']"}, advice + `app.py:1`},
		"connects": {"job.py", files{"job.py": connecting, "app.py": "{}['absent']"}, ""},
		"CommonJS": {"job.mjs", files{"job.mjs": commonJS, "app.cjs": "process.env.ABSENT.trim()"}, advice + `app.cjs:1`},
		"module":   {"job.mjs", files{"job.mjs": module, "app.mjs": "process.env.ABSENT.trim()"}, advice + `app.mjs:1`},
		"export":   {"job.mjs", files{"job.mjs": module, "app.mjs": "import {absent} from 'node:os'"}, `absent.*` + advice},
		"static":   {"App.java", files{"App.java": importingJava}, `NullPointerException.*` + advice + `App.java:5`},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: filepath.Join(writeTree(t, c.files), c.file)}))
			rehearsed := s.Rehearse()
			outcome, err := runWorkload(s.Locks[0], probeScenario)
			if err != nil {
				t.Fatal(err)
			}
			_, isDefect := outcome.Find(runner.Wanted{Property: checker.LockCode})
			if isDefect != (c.want == "") || isDefect != (rehearsed == nil) {
				t.Fatalf("defect: %v; the rehearsal gives %v, and the run %v", isDefect, rehearsed, outcome.Err)
			}
			if want := regexp.MustCompile(c.want); !isDefect && (!errors.Is(outcome.Err, lockcode.ErrUnloadable) ||
				!want.MatchString(outcome.Err.Error()) || !want.MatchString(rehearsed.Error())) {
				t.Errorf("want %s, got %v from the run and %v from the rehearsal", want, outcome.Err, rehearsed)
			}
		})
	}
}
