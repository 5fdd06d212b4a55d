package repairs

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// setting has the arguments with which a model lock's test describes it.
type setting struct{ name, arguments string }

var (
	usual        = setting{"10s", "10*time.Second"}
	shortTimeout = setting{"30sShortTimeout", "30*time.Second, func(o *redis.Options) { o.ReadTimeout = time.Second }"}
	otherLeases  = []setting{{"1s", "time.Second"}, {"30s", "30*time.Second"}, {"5m", "5*time.Minute"}}
)

// settingsOf leaves out the timeout on ZooKeeper, whose client derives it from the session.
func settingsOf(lock string) []setting {
	all := append([]setting{usual}, otherLeases...)
	if lock == renewed {
		all = append(all, shortTimeout)
	}
	return all
}

func read(t *testing.T, name ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(name...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o666)); err != nil {
		t.Fatal(err)
	}
}

func sourceOf(t *testing.T, lock, file string) string {
	return read(t, "../../../../examples/textbook", lock, file)
}

// module has a package for each model lock and each variant, and one with a test for each of them in each setting.
type module struct{ directory, imports, tests string }

func newModule(t *testing.T) *module {
	m := &module{directory: t.TempDir()}
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(m.directory, "go.sum"), read(t, "../../../../examples/go.sum"))
	write(t, filepath.Join(m.directory, "go.mod"), strings.NewReplacer(
		"module github.com/picklock-dev/picklock/examples", "module example.com/repairs",
		"=> ..", fmt.Sprintf("=> %q", root)).Replace(read(t, "../../../../examples/go.mod")))
	m.add(t, renewed, variant{name: "Renewed"})
	m.add(t, queue, variant{name: "Queue"})
	for _, e := range excerpts {
		for _, v := range e.variants {
			m.add(t, e.lock, v)
		}
	}
	write(t, filepath.Join(m.directory, "gate_test.go"), `package repairs
import ("testing"; "time"; "github.com/picklock-dev/picklock"; "github.com/redis/go-redis/v9")
`+m.imports+m.tests)
	return m
}

func (m *module) add(t *testing.T, lock string, v variant) {
	directory := filepath.Join(m.directory, v.name)
	write(t, filepath.Join(directory, "lock.go"), strings.NewReplacer(v.changes...).Replace(sourceOf(t, lock, "lock.go")))
	write(t, filepath.Join(directory, "adapter.go"),
		strings.ReplaceAll(sourceOf(t, lock, "lock_test.go"), "describe(", "Describe("))
	m.imports += fmt.Sprintf("import %s \"example.com/repairs/%[1]s\"\n", v.name)
	for _, s := range settingsOf(lock) {
		m.tests += fmt.Sprintf("func %s(t *testing.T) { picklock.Test(t, %s.Describe(%s)) }\n", testOf(v.name, s), v.name,
			s.arguments)
	}
}

func testOf(name string, s setting) string { return "Test" + name + "_" + s.name }

type defect struct{ Name, Fix string }

type result struct {
	ExitCode int `json:"exit_code"`
	Defects  []defect
	output   string
}

// run runs the gate for one test. Without scenarios, that is the default suite.
func (m *module) run(t *testing.T, test string, scenarios ...string) (r result) {
	t.Helper()
	out := t.TempDir()
	command := exec.CommandContext(t.Context(), long.Program(t, "picklock"), append([]string{
		"run", "--in", ".", "--impl", test, "--shrink-budget", "0s", "--jobs", "1", "--out", out,
	}, scenarios...)...)
	command.Dir = m.directory
	output, _ := command.CombinedOutput() // the result has the exit code
	text, err := os.ReadFile(filepath.Join(out, "campaign", "result.json"))
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if r.output = string(output); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return r
}
