package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/fixes"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/ci"
)

const exampleJob = `
class Job:
    lease, longest = %d, 10

    def __init__(self, m):
        self.m, self.r = m, Redis.from_url(m.url, socket_timeout=2)

    def run(self):
        %s(self.r, self.m)
`

const exampleInvariant = `
    def invariant(self):
        assert self.m.store.get("charges", 0) <= 1
`

func TestExplainTakesEachPrintedName(t *testing.T) {
	want := map[string]string{"two holders": "A result", "stale write": "A result", "token-refused": "A result"}
	for _, m := range mechanism.All() {
		for _, name := range []string{m.Ref, m.Name, m.String(), m.Name + "@3", "overlap/pattern/" + m.Name} {
			want[name] = m.Fix
		}
	}
	for _, name := range cause.Names() {
		want[name] = cause.RepairOf(name).Why
	}
	for _, p := range checker.Properties() {
		want[string(p)] = checker.About(p)
	}
	for name, text := range want {
		var out strings.Builder
		cmd := newExplain()
		cmd.SetOut(&out)
		err := explain(cmd, []string{name}, explainFilter{})
		if got := strings.Join(strings.Fields(out.String()), " "); err != nil || !strings.Contains(got, text) {
			t.Errorf("explain %q: got %q and the error %v, want %q", name, got, err, text)
		}
	}
}

// TestExplainedExamples expects each broken example to have its defect as the only finding, and each repaired one to
// pass, in all enumerated cases.
func TestExplainedExamples(t *testing.T) {
	long.ForRelease(t)
	needRedisPy(t)
	names := slices.DeleteFunc(cause.Names(), func(name string) bool { return fixes.Example(name) == "" })
	if files, _ := filepath.Glob("internal/fixes/examples/*.py"); len(files) != len(names) || len(names) == 0 {
		t.Fatalf("the files %v are the examples of %v", files, names)
	}
	for _, name := range names {
		t.Run(fixes.Module(name), func(t *testing.T) {
			source := read(t, "internal/fixes/examples/"+fixes.Module(name)+".py")
			want := []string{name}
			if name == "overlap/outlived/not-renewed" { // work that outlasts a lease must also be stopped
				want = append(want, "overlap/outlived/no-deadline")
			}
			if findings, _ := runExample(t, source, "broken"); !slices.Equal(findings, want) {
				t.Errorf("the broken example has the findings %q", findings)
			}
			if findings, code := runExample(t, source, "repaired"); code != 0 {
				t.Errorf("the repaired example exits %d, with the findings %q", code, findings)
			}
		})
	}
}

func runExample(t *testing.T, source, function string) (findings []string, code int) {
	t.Helper()
	folder, lease := t.TempDir(), 30
	if function == "broken" && strings.Contains(source, "timeout=3,") {
		lease = 3
	}
	source = strings.Replace(source, "from picklock import JobMachine", "JobMachine = object", 1)
	if source += fmt.Sprintf(exampleJob, lease, function); strings.Contains(source, "m.store") {
		source += exampleInvariant
	}
	write(t, filepath.Join(folder, "job.py"), source)
	printed, code := run(t, folder, "run", "job-steps", "--in", "job.py", "--jobs", "1",
		"--shrink-budget", "0s", "--result-format", "json")
	result, err := ci.ReadJSON(strings.NewReader(printed))
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range result.Defects {
		if d.Under == "" {
			findings = append(findings, d.Name)
		}
	}
	return findings, code
}
