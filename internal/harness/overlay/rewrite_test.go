package overlay

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func TestRewriteFile(t *testing.T) {
	now := change{name: "Now", was: "func() Time"}
	sleep := change{name: "timeSleep", was: "func(ns int64)", as: "time.Sleep"}
	for _, test := range []struct {
		name       string
		change     change
		text, want string
		err        string
	}{
		{
			"a function", now,
			"func Now() Time { return now() }\n\nvar a = Now()", "func trueNow() Time { return now() }\n\nvar a = Now()",
			"",
		},
		{
			"a method",
			change{name: "Pool.Get", was: "func() any"},
			"func Get() {}\nfunc (p *Pool) Get() any { return p.Get() }",
			"func Get() {}\nfunc (p *Pool) trueGet() any { return p.Get() }",
			"",
		},
		{
			"a function that the linker brings",
			change{name: "rnd", was: "func() uint64"},
			"// rnd draws.\n//\n//go:linkname rnd runtime.rand\nfunc rnd() uint64",
			"// rnd draws.\n//\n//go:linkname trueRnd runtime.rand\nfunc trueRnd() uint64",
			"",
		},
		{
			"a function that is pushed", sleep,
			"//go:linkname timeSleep time.Sleep\nfunc timeSleep(ns int64) {}",
			"//go:linkname timeSleep time.trueSleep\nfunc timeSleep(ns int64) {}",
			"",
		},
		{
			"a struct",
			change{name: "Timer", was: "struct{C int}", field: "machine bool"},
			"type Timer struct {\n\tC int // a comment\n}", "type Timer struct {\n\tC int // a comment\n\tmachine bool\n}",
			"",
		},
		{
			"a first statement",
			change{name: "Exit", first: "hook()"},
			"func Exit() {\n\texit()\n}", "func Exit() {hook();\n\texit()\n}", "",
		},
		{
			"syntax of a later release", now,
			"func (r R) N[T any]() {}\nfunc Now() Time", "func (r R) N[T any]() {}\nfunc trueNow() Time", "",
		},
		{"missing", now, "func now() Time", "", "time.go: Now is missing"},
		{"another type", now, "func Now() (Time, error)", "", "time.go: Now is func() (Time, error), not func() Time"},
		{"not a function", now, "type Now struct{}", "", "time.go: Now is struct{}, not func() Time"},
		{"not pushed", sleep, "func timeSleep(ns int64) {}", "", "time.go: timeSleep is not linked as time.Sleep"},
		{"no Go", now, "now", "", "time.go:3:1: expected declaration, found now"},
	} {
		t.Run(test.name, func(t *testing.T) {
			const header = "package time\n\n"
			got, err := rewriteFile("time.go", []byte(header+test.text), []change{test.change})
			if test.err != "" {
				if err == nil || err.Error() != test.err {
					t.Errorf("error %v, want %s", err, test.err)
				}
			} else if want := header + test.want; err != nil || string(got) != want {
				t.Errorf("error %v, got\n%s\nwant\n%s", err, got, want)
			}
		})
	}
}

func TestRewriteWantsEveryFile(t *testing.T) {
	if _, err := rewrite(fstest.MapFS{}); err == nil || !strings.Contains(err.Error(), "context.go") {
		t.Errorf("error %v, want one that names the file", err)
	}
}

func TestReleases(t *testing.T) {
	for _, release := range []string{"go1.27", "go1.27.5", "go1.27rc1"} {
		if err := supported(release); err != nil {
			t.Error(err)
		}
	}
	for _, release := range []string{"go1.26.8", "go1.28.0", "devel", ""} {
		want := "the instrumented build supports go1.27, not " + release
		if err := supported(release); err == nil || err.Error() != want {
			t.Errorf("error %v, want %s", err, want)
		}
	}
}

func TestStoreFindsWhatIsThere(t *testing.T) {
	root, cache := t.TempDir(), filepath.Join(t.TempDir(), "new")
	write := func(text string) string {
		folder, err := store(cache, root, map[string][]byte{"time/time.go": []byte(text)})
		if err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(filepath.Join(folder, "time_time.go"))
		if err != nil || string(got) != text {
			t.Errorf("%q, %v; want %q", got, err, text)
		}
		return folder
	}
	one := write("one")
	if again, two := write("one"), write("two"); again != one || two == one {
		t.Errorf("folders %s, again %s, other %s", one, again, two)
	}
	if entries, err := os.ReadDir(cache); err != nil || len(entries) != 2 {
		t.Errorf("%v, %v; want two folders and nothing unfinished", entries, err)
	}
}

// A restored build cache has packages from an overlay that this program was not built with.
func TestAnotherOverlayIsNotCodeUnderTest(t *testing.T) {
	cache := filepath.Join(t.TempDir(), "picklock")
	folder, err := store(cache, t.TempDir(), map[string][]byte{"context/context.go": nil})
	if err != nil {
		t.Fatal(err)
	}
	for parent, want := range map[string]bool{folder: false, cache: true} {
		file := filepath.ToSlash(filepath.Join(parent, link, "src", "context", "context.go"))
		if got := lockcode.Owns(runtime.Frame{File: file}); got != want {
			t.Errorf("Owns(%s) = %t, want %t", file, got, want)
		}
	}
}
