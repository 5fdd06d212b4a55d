package locktest_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

const (
	library  = "example.com/locks"
	required = "mod edit -require=" + library + "@v1.0.0"
	tidy     = "mod tidy -e" // the tests of picklock's dependencies need modules that the proxy lacks
)

// must runs go commands in the environment of the test.
func (m *module) must(commands ...string) (out string) {
	m.Helper()
	for _, command := range commands {
		c := exec.Command("go", strings.Fields(command)...)
		c.Dir = m.folder
		text, err := c.CombinedOutput()
		if err != nil {
			m.Fatalf("go %s: %v\n%s", command, err, text)
		}
		out = strings.TrimSpace(string(text))
	}
	return out
}

// publishLibrary gives the test a read-only module cache of its own, and a proxy with releases of the turnstile.
func publishLibrary(t *testing.T) {
	proxy := newModule(t)
	const goMod = "module " + library + "\ngo 1.27\n"
	proxy.publish(library, "v1.0.0", map[string]string{"go.mod": goMod})
	proxy.publish("example.com/fork", "v1.0.0", map[string]string{"go.mod": goMod})
	proxy.publish(library, "v2.0.0+incompatible", map[string]string{})
	proxy.publish(library, "v1.1.0", map[string]string{
		"go.mod":           goMod,
		"turnstile/odd.go": "package turnstile\nvar a [2]int\nfunc Set() { const n = len(a); a[n-1]++ }\n",
	})
	t.Setenv("GOPROXY", "file://"+proxy.folder+",file://"+proxy.must("env GOMODCACHE")+"/cache/download")
	t.Setenv("PATH", filepath.Join(proxy.must("env GOROOT"), "bin")+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "")
	cache := filepath.Join(t.TempDir(), "module cache")
	proxy.check(os.Mkdir(cache, 0o777))
	t.Setenv("GOMODCACHE", cache)
	t.Cleanup(func() {
		proxy.check(filepath.WalkDir(cache, func(path string, _ fs.DirEntry, _ error) error { return os.Chmod(path, 0o700) }))
	})
}

func (m *module) publish(path, version string, files map[string]string) {
	for _, name := range []string{"turnstile/turnstile.go", "turnstile/acquire.lua"} {
		files[name] = m.read("testdata/imported/" + name)
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		file, err := w.Create(path + "@" + version + "/" + name)
		m.check(err)
		_, err = file.Write([]byte(files[name]))
		m.check(err)
	}
	m.check(w.Close())
	base := path + "/@v/" + version
	m.write(base+".zip", archive.String())
	m.write(base+".mod", cmp.Or(files["go.mod"], "module "+path+"\n"))
	m.write(base+".info", `{"Version": "`+version+`"}`)
}

// importer is a module with the named test of testdata/imported.
func importer(t *testing.T, name, goMod string) *module {
	m := &module{T: t, folder: t.TempDir()}
	m.check(os.CopyFS(m.folder, os.DirFS("testdata/imported/"+name)))
	m.write("go.mod", goMod)
	return m
}

// probe builds the module's test, and checks that its go.mod and the like are left alone.
func (m *module) probe() (variables testbuild.Variables, printed string) {
	manifests := func() (texts []string) {
		paths, _ := filepath.Glob(filepath.Join(m.folder, "*.*"))
		for _, path := range paths {
			texts = append(texts, path, m.read(path))
		}
		return texts
	}
	before, program := manifests(), filepath.Join(m.TempDir(), "probe.exe")
	build := testbuild.Build{Folder: m.folder, Flags: []string{"-ldflags=-w"}}
	variables, err := build.Compile(m.Context(), program, m.Output())
	m.check(err)
	if after := manifests(); !slices.Equal(before, after) {
		m.Errorf("the build changed %q to %q", before, after)
	}
	return variables, m.run(program)
}

func TestImportedLockIsInstrumented(t *testing.T) {
	publishLibrary(t)
	const fork = " edit -replace=" + library + "@v1.0.0=example.com/fork@v1.0.0"
	for _, layout := range []struct {
		name, flags string
		commands    []string
	}{
		{"cache", "", []string{required, tidy}},
		{"vendor", "-mod=vendor", []string{required, tidy, "mod vendor"}},
		{"ignored vendor", "-mod=mod", []string{required, tidy, "mod vendor"}},
		{"fork", "", []string{required, "mod" + fork, tidy}},
		{"workspace", "", []string{required, "mod" + fork, tidy, "work init ."}},
		{"fork in go.work", "", []string{required, "mod" + fork, tidy, "work init .", "work" + fork}},
		{"vendored workspace", "", []string{required, tidy, "work init .", "work vendor"}},
		{"modfile", "-modfile=other.mod", []string{required + " other.mod", tidy + " -modfile=other.mod"}},
		{"no go.mod", "", []string{"mod edit -require=" + library + "@v2.0.0+incompatible", tidy}},
	} {
		t.Run(layout.name, func(t *testing.T) {
			m := importer(t, "probe", "module probe\ngo 1.27\n")
			m.write("other.mod", "module probe\ngo 1.27\n")
			m.must(layout.commands...)
			t.Setenv("GOFLAGS", layout.flags)
			got, printed := m.probe()
			want := testbuild.Variables{Isolated: []string{"busy (turnstile.go:15)"}}
			if !reflect.DeepEqual(got, want) || printed != "2 points, 2 uses, if, turnstile.go:34, <nil>" {
				t.Errorf("got %+v, and the probe prints %q", got, printed)
			}
			m.must("mod verify")
		})
	}
}

func TestUninstrumentedDependencyIsNamed(t *testing.T) {
	publishLibrary(t)
	m := importer(t, "probe", "module probe\ngo 1.27\nrequire "+library+" v1.1.0\n")
	m.write("own.go", "package probe\nvar Own int //picklock:per-process\n")
	m.must(tidy)
	got, printed := m.probe()
	if len(got.Failed) != 1 || !slices.Equal(got.Isolated, []string{"Own (own.go:2)"}) {
		t.Errorf("want only the dependency to be given up, got %+v", got)
	}
	m.match(printed, "^0 points, 0 uses")
	m.match(strings.Join(got.Notes(), "\n"), "could not be instrumented.*"+library+"/turnstile")
}

// With -trimpath the three places share their compiled packages.
func TestSameResultWhereverTheLockLies(t *testing.T) {
	long.ForRelease(t)
	template := newModule(t)
	command := filepath.Join(t.TempDir(), "picklock.exe")
	template.run("go", "build", "-o", command, "github.com/picklock-dev/picklock/cmd/picklock")
	publishLibrary(t)
	t.Setenv("GOFLAGS", "-trimpath")
	var want []string
	for _, place := range []string{"own module", "cache", "vendor"} {
		m := importer(t, "suite", template.read(filepath.Join(template.folder, "go.mod")))
		if place == "own module" {
			m.check(os.CopyFS(filepath.Join(m.folder, "turnstile"), os.DirFS("testdata/imported/turnstile")))
			m.write("suite_test.go", strings.Replace(m.read("testdata/imported/suite/suite_test.go"), library, "locks", 1))
		} else {
			m.must(required)
		}
		m.must(tidy)
		if place == "vendor" {
			m.must("mod vendor")
		}
		got := m.raceResult(command)
		if want == nil {
			want = got
		} else if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, and in the user's module %q", place, got, want)
		}
	}
}

// Then ./... also covers the dependencies, whose rewriting the cover tool would drop.
func TestCoverageWithBothCachesInTheModule(t *testing.T) {
	long.ForRelease(t)
	template := newModule(t)
	publishLibrary(t)
	m := importer(t, "suite", template.read(filepath.Join(template.folder, "go.mod")))
	t.Setenv("GOCACHE", m.must("env GOCACHE"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOMODCACHE", filepath.Join(m.folder, ".modules"))
	t.Setenv("XDG_CACHE_HOME", filepath.Join(m.folder, ".cache"))
	m.must(required, tidy)
	m.match(m.run("go", "test", "-coverpkg=./...", "-picklock.scenario=preempted-threads"), "Two holders at once")
}

// raceResult is the entries that go test and the command print for the turnstile, and their counterexamples, which
// include the hashes of the traces.
func (m *module) raceResult(command string) (result []string) {
	m.env = []string{"PICKLOCK_FAILFAST=false"}
	for _, words := range [][]string{
		{"go", "test", "-picklock.scenario=preempted-threads", "-picklock.out=found"},
		{command, "run", "preempted-threads", "--in", ".", "--out", "found"},
	} {
		out := m.run(words...)
		m.match(out, `Two holders at once.*stalls before turnstile.go:22`)
		m.match(out, `copied for each simulated process: busy \(turnstile.go:15\)`)
		entries := regexp.MustCompile(`\{Name: .*`).FindAllString(out, -1)
		saved, _ := filepath.Glob(filepath.Join(m.folder, "found/*/*/*/replay.txt"))
		if len(entries) == 0 || len(saved) == 0 {
			m.Fatalf("want an entry and a saved counterexample:\n%s", out)
		}
		result = append(result, entries...)
		for _, path := range saved {
			result = append(result, m.read(path))
		}
		m.check(os.RemoveAll(filepath.Join(m.folder, "found")))
	}
	return result
}
