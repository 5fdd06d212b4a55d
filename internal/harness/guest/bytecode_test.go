package guest

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const printsItsFile = `import app

class Job:
    lease, longest = 10, 1
    def __init__(self, m): pass
    def run(self): print(app.value(), app.value.__code__.co_filename == app.__file__)
`

func modificationTimes(t *testing.T, directory string) map[string]time.Time {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(directory, "*"))
	times := map[string]time.Time{}
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		times[path] = info.ModTime()
	}
	return times
}

func TestPythonBytecodeCache(t *testing.T) {
	cache, project := t.TempDir(), writeTree(t, map[string]string{"job.py": printsItsFile})
	launch := prepare(t, File{Path: filepath.Join(project, "job.py")})
	launch.Env = append(launch.Env, "PICKLOCK_BYTECODE="+cache)
	play := func(file, value string) map[string]time.Time {
		t.Helper()
		if err := os.WriteFile(filepath.Join(project, file), []byte("def value(): return "+value), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := playJob(t, start(t, launch).Locks[0], "run 1ms", ""); !strings.HasPrefix(got, value+" True\n") {
			t.Errorf("with %s in %s:\n%s", value, file, got)
		}
		return modificationTimes(t, cache)
	}
	first := play("app.py", "1")
	if second := play("app.py", "2"); len(first) == 0 || !maps.Equal(first, second) {
		t.Errorf("want the shim compiled once, and no application in the user's cache:\n%v\n%v", first, second)
	}

	for path := range first { // order-free: each is damaged
		if err := os.Truncate(path, 20); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(project, "app"), 0o700); err != nil {
		t.Fatal(err)
	}
	play("app/__init__.py", "2") // the same source under another name
	if found := filesBelow(project, ".pyc"); len(found) > 0 {
		t.Errorf("the project has got %v", found)
	}
}
