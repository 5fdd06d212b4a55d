package guest

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// confinedDirectory makes a working directory with real data. The result describes its present state.
func confinedDirectory(t *testing.T) func() string {
	t.Helper()
	if err := confine.Available(); err != nil {
		long.Missing(t, "%v", err)
	}
	t.Chdir(writeTree(t, map[string]string{"data": "", "sub/old": "old"}))
	return func() (state string) {
		_ = filepath.Walk(".", func(path string, info fs.FileInfo, err error) error {
			state += fmt.Sprintln(path, info.Mode(), info.Size(), info.ModTime())
			return err
		})
		return state
	}
}

const pythonChanger = `import io, os, pathlib, shelve, shutil, sqlite3
class Job:
  lease, longest = 1, 1
  def __init__(self, m): pass
  def run(self): pass
`

// nativeChange is one that the shim does not see.
const nativeChange = `sqlite3.connect(":memory:")` +
	`.executescript("attach 'data' as d; create table if not exists d.t(x)")`

func TestPythonChangesNoRealFile(t *testing.T) {
	ways := []struct {
		code       string
		onlyKernel bool
	}{
		{`open("data", "a").write("x")`, false},
		{`pathlib.Path("data").unlink()`, false},
		{`os.replace("sub/old", "data")`, false},
		{`shutil.rmtree("sub")`, false},
		{`shutil.copy2("sub/old", "data")`, false},
		{`io.FileIO("data", "w").write(b"x")`, false},
		{`shelve.open("shelf").update(key=1)`, false},
		{`sqlite3.connect("file:data", uri=True).execute("create table t(x)")`, false},
		{nativeChange, true},
		{`os.fchmod(os.open("data", os.O_RDONLY), 0o400)`, true},
	}
	state, text := confinedDirectory(t), pythonChanger
	for i, way := range ways {
		text += fmt.Sprintf("class Way%d(Job):\n  def run(self): %s; print('done')\n", i, way.code)
	}
	before, s := state(), start(t, prepare(t, File{Path: writeFile(t, "job.py", text)}))
	for i, way := range ways {
		got := playJob(t, s.named(fmt.Sprint("Way", i)), "run 1ms", "")
		refused := strings.Contains(got, "unsupported") && strings.Contains(got, "/data was refused")
		if state() != before || refused != way.onlyKernel || !refused && !strings.HasPrefix(got, "done") {
			t.Errorf("%s leaves:\n%sand gives:\n%s", way.code, state(), got)
		}
	}
}

func TestConfinementOptions(t *testing.T) {
	const (
		job  = pythonChanger + "  def run(self): " + nativeChange + "\n"
		lock = "import sqlite3\nclass Lock:\n  def __init__(self, m): " + nativeChange +
			"\n  lock = unlock = lambda *_: True\n"
		java = `@picklock.Options(lease = 1000, longest = 1000%s) public class J implements picklock.Job {
			public J(picklock.JobMachine m) {}
			public void run() throws Exception {
				java.io.File.createTempFile("job", "").delete();
				new java.io.File("data").delete();
			}}`
	)
	for _, c := range []struct {
		name, file, text string
		changes          bool
	}{
		{"writable", "a.py", job + "  writable = [pathlib.Path()]", true},
		{"other path", "a.py", job + "  writable = 'sub'", false},
		{"opted out", "a.py", job + "  confined = False", true},
		{"job at load", "a.py", job + nativeChange, false},
		{"lock", "a.py", lock, false},
		{"lock at load", "a.py", lock + nativeChange, false},
		{"lock opted out", "a.py", lock + "  confined = False", true},
		{"java", "J.java", fmt.Sprintf(java, ""), false},
		{"java opted out", "J.java", fmt.Sprintf(java, ", confined = false"), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			state := confinedDirectory(t)
			before := state()
			g, err := Start(t.Context(), prepare(t, File{Path: writeFile(t, c.file, c.text)}))
			skipOtherVersion(t, err)
			got := fmt.Sprint(err)
			if err == nil {
				defer g.Close()
				if d := g.Locks[0].Description; d.Unconfinable || d.Confined == strings.HasSuffix(c.name, "opted out") {
					t.Errorf("it is described as %+v", d)
				}
				if g.declarations[0].kind == lockKind {
					got = transcript(subject{Guest: g}.run(t, "key", "lock", "", 1))
				} else {
					got = playJob(t, g.Locks[0], "run 1ms", "")
				}
			}
			if (state() != before) != c.changes || strings.Contains(got, "/data was refused") == c.changes {
				t.Errorf("it leaves:\n%sand gives:\n%s", state(), got)
			}
		})
	}
}

func TestUnguardedGuestIsUnconfinable(t *testing.T) {
	launch := prepare(t, File{Path: writeFile(t, "job.py", pythonChanger)})
	launch.Confinement = &Confinement{} // as where the system allows no guard
	if d := start(t, launch).Locks[0].Description; !d.Confined || !d.Unconfinable {
		t.Errorf("it is described as %+v", d)
	}
}

func TestFilesOfLock(t *testing.T) {
	const (
		python = `import os
class Lock:
  def __init__(self, m):
    open("app.log", "a").write("x")
    os.truncate("data", 1)
  lock = unlock = lambda *_: True
`
		node = `const fs = require('fs');
exports.lock = () => {
  fs.appendFileSync('app.log', 'x');
  fs.writeFileSync('data', 'x');
  return { lock: () => true, unlock() {} };
};
`
	)
	for _, c := range []struct {
		name, file, text string
		real             bool
	}{
		{"python", "a.py", python, false},
		{"python opted out", "a.py", python + "  confined = False", true},
		{"python writable", "a.py", python + "  writable = ['app.log', 'data']", true},
		{"node", "a.cjs", node, false},
		{"node opted out", "a.cjs", node + "exports.options = { confined: false };", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			state := confinedDirectory(t)
			before, s := state(), start(t, prepare(t, File{Path: writeFile(t, c.file, c.text)}))
			got := transcript(s.run(t, "key", "lock", "", 1))
			if (state() != before) != c.real || !strings.Contains(got, "acquire ok") {
				t.Errorf("it leaves:\n%sand gives:\n%s", state(), got)
			}
		})
	}
}

func TestRuntimeThatCannotBeConfined(t *testing.T) {
	confinedDirectory(t)
	// The wrapper fails if it has more filters than the test's other children.
	own, _ := exec.Command("grep", "Seccomp", "/proc/self/status").Output()
	script := fmt.Sprintf("#!/bin/sh\n[ \"$(grep Seccomp /proc/self/status)\n\" = '%s' ] && exec python3 \"$@\"", own)
	wrapper := writeFile(t, "wrapper", script)
	if err := os.Chmod(wrapper, 0o700); err != nil {
		t.Fatal(err)
	}
	s := start(t, prepare(t, File{Path: writeFile(t, "job.py", pythonChanger), Runtime: wrapper}))
	if c := s.Launch().Confinement; c.Guarded || c.Warning == "" {
		t.Errorf("got %+v", c)
	}
}
