package guest

import (
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// writeTree writes files, by their relative paths, and returns their directory.
func writeTree(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func wantRefusal(t *testing.T, path, want string) {
	t.Helper()
	g, err := Start(t.Context(), prepare(t, File{Path: path}))
	if skipOtherVersion(t, err); err == nil {
		g.Close()
	}
	if !regexp.MustCompile(want).MatchString(fmt.Sprint(err)) {
		t.Errorf("want %s, got %v", want, err)
	}
}

func TestPythonNativeModules(t *testing.T) {
	needRuntime(t, "lock.py")
	// Any native module will do, and the standard library has some.
	found, err := exec.Command("python3", "-c", "import _json; print(_json.__file__)").Output()
	if err != nil {
		found, err = exec.Command("python3", "-c", "import _lsprof; print(_lsprof.__file__)").Output()
	}
	path := strings.TrimSpace(string(found))
	native, errRead := os.ReadFile(path)
	if err != nil || errRead != nil {
		t.Skip("this Python is linked statically")
	}
	module, _, _ := strings.Cut(filepath.Base(path), ".")
	const lock = "class Lock:\n  def __init__(self, m): pass\n  def unlock(self): pass\n  def lock(self, call):\n"
	root := writeTree(t, map[string]string{
		"a/" + module + ".so": string(native), "b/" + module + ".so": string(native), "c/" + module + ".so": string(native),
		"a/__init__.py": "try: from . import " + module + "\nexcept ImportError: print('fallback')",
		"b/__init__.py": "from . import " + module,
		"c/__init__.py": "try: import c." + module + "\nexcept ImportError: raise RuntimeError('reinstall')",
		"optional.py":   "import a\n" + lock + "    return True",
		"late.py":       lock + "    import c",
		"needed.py":     "import a, b, c\n" + lock + "    return True",
	})
	start(t, prepare(t, File{Path: filepath.Join(root, "optional.py")})).testTwice(t, "job", `^fallback\n--\n.*acquire ok`)
	start(t, prepare(t, File{Path: filepath.Join(root, "late.py")})).testTwice(t, "job", `unsupported .*--shared c `)
	wantRefusal(t, filepath.Join(root, "needed.py"),
		`^the native code of b, c is not simulated; call m.replace\("b"\) and m.replace\("c"\).* --shared b,c$`)
	start(t, prepare(t, File{Path: filepath.Join(root, "needed.py"), Shared: []string{"b", "c"}}))
}

func TestNodeAddons(t *testing.T) {
	const lock = "\nexports.lock = () => ({ lock() {}, unlock() {} });"
	root := writeTree(t, map[string]string{
		"fast.node":   "",
		"optional.js": "try { require('./fast.node'); } catch (e) { console.log(e.code); }" + lock,
		"needed.js":   "require('./fast.node');" + lock,
	})
	start(t, prepare(t, File{Path: filepath.Join(root, "optional.js")})).
		testTwice(t, "job", `^MODULE_NOT_FOUND\n--\n.*acquire ok`)
	wantRefusal(t, filepath.Join(root, "needed.js"), `^the native addon .*fast.node is not simulated`)
}

func TestSourceMaps(t *testing.T) {
	const (
		code = "exports.lock = () => ({ unlock() {},\nlock() { null.x; } });\n//# sourceMappingURL="
		// The second line comes from the sixth.
		sourceMap = `{"version":3,"sourceRoot":"","sources":["../src/lock.ts"],"names":[],"mappings":"AAAA;AAKA"}`
	)
	inline := "data:application/json;base64," + base64.StdEncoding.EncodeToString([]byte(sourceMap))
	root := writeTree(t, map[string]string{
		"src/lock.ts": "", "out/lock.js": code + "lock.js.map", "out/lock.js.map": sourceMap, "out/inline.js": code + inline,
		"out/damaged.js": code + "damaged.js.map", "out/damaged.js.map": sourceMap[:30],
	})
	for file, want := range map[string]string{
		"lock.js": `src/lock.ts:6\n`, "inline.js": `src/lock.ts:6\n`, "damaged.js": `out/damaged.js:2\n`,
	} {
		start(t, prepare(t, File{Path: filepath.Join(root, "out", file)})).testTwice(t, "job", want)
	}
}

func TestFileNamesHaveTheirPackage(t *testing.T) {
	for path, want := range map[string]string{
		"/app/lock.py": "lock.py",
		"/usr/lib/python3/dist-packages/kazoo/recipe/lock.py": "kazoo/lock.py",
		"/venv/site-packages/redlock.py":                      "redlock.py",
		"/app/node_modules/a/node_modules/b/lib/index.js":     "b/index.js",
		"/app/node_modules/@redis/client/dist/index.js":       "@redis/client/index.js",
	} {
		if got := lockcode.FileName(path); got != want {
			t.Errorf("%s is named %s, want %s", path, got, want)
		}
	}
}
