package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/fixes"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/reports/ci"
)

const exampleJobs = `
class Job:
    lease, longest = %d, 10

    def __init__(self, m):
        self.m, self.r = m, Redis.from_url(m.url, socket_timeout=2)

    def run(self):
        broken(self.r, self.m)
%s

class RepairedJob(Job):
    lease = 30

    def run(self):
        repaired(self.r, self.m)
`

const exampleInvariant = `
    def invariant(self):
        assert self.m.store.get("charges", 0) <= 1
`

// TestExplainedExamples expects each broken example to have its defect as the only finding, and each repaired one to
// pass, in all enumerated cases.
func TestExplainedExamples(t *testing.T) {
	long.Only(t)
	const python = "/usr/bin/python3"
	if err := exec.Command(python, "-c", "import redis").Run(); err != nil {
		long.Missing(t, "the test needs %s with redis: %v", python, err)
	}
	names := slices.DeleteFunc(cause.Names(), func(name string) bool { return fixes.Example(name) == "" })
	if files, _ := filepath.Glob("internal/fixes/examples/*.py"); len(files) != len(names) || len(names) == 0 {
		t.Fatalf("the files %v are the examples of %v", files, names)
	}
	for _, name := range names {
		t.Run(fixes.Module(name), func(t *testing.T) {
			folder, source := t.TempDir(), read(t, "internal/fixes/examples/"+fixes.Module(name)+".py")
			lease, invariant := 30, ""
			if strings.Contains(source, "timeout=3,") {
				lease = 3
			} else if strings.Contains(source, "m.store") {
				invariant = exampleInvariant
			}
			source = strings.Replace(source, "from picklock import JobMachine", "JobMachine = object", 1)
			write(t, filepath.Join(folder, "job.py"), source+fmt.Sprintf(exampleJobs, lease, invariant))
			printed, _ := run(t, folder, "run", "job-steps", "--in", "job.py", "--runtime", python, "--jobs", "1",
				"--shrink-budget", "0s", "--result-format", "json")
			result, err := ci.ReadJSON(strings.NewReader(printed))
			if err != nil {
				t.Fatal(err)
			}
			var findings []string
			for _, d := range result.Defects {
				if d.Under == "" {
					findings = append(findings, d.Implementation+" "+d.Name)
				}
			}
			if !slices.Equal(findings, []string{"python/Job " + name}) || result.Passed != 1 {
				t.Errorf("the findings are %q, and %d rows passed", findings, result.Passed)
			}
		})
	}
}
