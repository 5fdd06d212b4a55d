package overlay

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSources(t *testing.T) {
	const isolated, shared, uncopyable, untouched = "isolated", "shared", "uncopyable", "untouched"
	for _, test := range []struct{ name, declaration, use, want string }{
		{"counter", "var x int", "func f() { x++ }", isolated},
		{"mutex", "var x sync.Mutex", "func f() { x.Lock() }", isolated},
		{"registry", "var x = map[string]int{}", "func f() { g(x) }", isolated},
		{"atomic", "var x int32", "func f() { atomic.AddInt32(&x, 1) }", isolated},
		{"random", "var x = id()", "func id() string { return uuid.NewString() }", isolated},
		{"two results", "var x, _ = os.Hostname()", "", isolated},
		{"set by init", "var x int", "func init() { x = os.Getpid() }", isolated},
		{"set by an init with effects", "var x int", "func init() { x = os.Getpid(); register(x) }", uncopyable},
		{"numbers the machines", "var x atomic.Int64", "func f() (picklock.Mutex, error) { x.Add(1) }", shared},
		{"exported", "var X int", "func f() { X++ }", shared},
		{"exported and per process", "var X int //picklock:per-process", "func f() { X++ }", isolated},
		{"aliased", "var x sync.Mutex", "var _ = sync.NewCond(&x)\nfunc f() { x.Lock() }", shared},
		{"declared shared", "var x int " + sharedDirective, "func f() { x++ }", untouched},
		{"declared per process", "var x = pool.NewManager() //picklock:per-process", "func f() { x.Get() }", isolated},
		{"script", `var x = redis.NewScript("")`, "func f() { x.Run() }", untouched},
		{"sentinel", "var x = &key{}", "func f(k *key) bool { return k == x }", untouched},
		{"set by a test", "var x int", "func TestF() { x = 1 }", untouched},
		{"shadowed", "var x int", "func f(x int) { x++; t := T{x: 1}; t.x++ }", untouched},
	} {
		t.Run(test.name, func(t *testing.T) {
			var paths []string
			for _, text := range []string{test.declaration, test.use} {
				paths = append(paths, filepath.Join(t.TempDir(), "a.go"))
				if err := os.WriteFile(paths[len(paths)-1], []byte("package p\n"+text+"\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var s Sources
			if err := s.Add(paths, "1.26.0"); err != nil {
				t.Fatal(err)
			}
			got := strings.Repeat(isolated, len(s.Isolated)) + strings.Repeat(shared, len(s.Shared)) +
				strings.Repeat(uncopyable, len(s.Uncopyable))
			if got != strings.TrimPrefix(test.want, untouched) || len(s.Files) > 0 != (got == isolated) {
				t.Errorf("%q with %d rewritten files, want %s", got, len(s.Files), test.want)
			}
			for path, text := range s.Files {
				fset := token.NewFileSet()
				if file, err := parser.ParseFile(fset, path, text, 0); err != nil || fset.Position(file.Decls[1].Pos()).Line != 2 {
					t.Errorf("the rewritten file is invalid, or its lines have moved: %v\n%s", err, text)
				}
			}
		})
	}
}

func TestPackagesAreKnownByTheirImportPaths(t *testing.T) {
	const preempted, recomputed = "MachinePreempt", "MachineInitializer"
	for _, test := range []struct {
		source, hook string
		want         bool
	}{
		{`import std "sync/atomic"; func f(x *int32) { std.LoadInt32(x) }`, preempted, true},
		{`import (. "math/rand"; . "sync/atomic"); func f(x *int32) { LoadInt32(x) }`, preempted, true},
		{`import atomic "example.com/codec"; func f() { atomic.LoadInt(nil) }`, preempted, false},
		{`import std "sync/atomic"; func f(std T) { std.LoadInt32(nil) }`, preempted, false},
		{`import dice "math/rand/v2"; var x = dice.Int()`, recomputed, true},
		{`import ids "github.com/satori/go.uuid"; var x = ids.NewV4()`, recomputed, true},
		{`import . "os"; var x = Getpid()`, recomputed, true},
		{`import . "os"; var x = Getenv("X")`, recomputed, false},
		{`import brand "strings"; var x = brand.ToUpper("x")`, recomputed, false},
	} {
		path := filepath.Join(t.TempDir(), "a.go")
		if err := os.WriteFile(path, []byte("package p\n"+test.source+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var s Sources
		err := s.Add([]string{path}, "1.26.0")
		if got := strings.Contains(string(s.Files[path]), test.hook); err != nil || got != test.want {
			t.Errorf("%s: calls %s: %t, %v", test.source, test.hook, got, err)
		}
	}
}
