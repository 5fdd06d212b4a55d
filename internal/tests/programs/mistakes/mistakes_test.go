package mistakes

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestMistakes(t *testing.T) {
	long.ForRelease(t)
	directory := t.ArtifactDir()
	writeGoModule(t, directory)
	modules := filepath.Join(os.Getenv("PICKLOCK_GUEST_EXAMPLES"), "node", "node_modules")
	if err := os.Symlink(modules, filepath.Join(directory, "node_modules")); err != nil {
		t.Fatal(err)
	}
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			code, usual := p.run(t, directory, &original)
			if code != 0 {
				t.Fatalf("the program without a mistake exits %d, want 0", code)
			}
			for _, m := range p.mistakes {
				t.Run(m.name, func(t *testing.T) {
					code, warnings := p.run(t, directory, &m)
					warnings = slices.DeleteFunc(warnings, func(name string) bool { return slices.Contains(usual, name) })
					m.want.check(t, code, warnings)
				})
			}
		})
	}
}

func (want result) check(t *testing.T, code int, warnings []string) {
	t.Helper()
	switch {
	case want.fails && code != 1 && code != 3: // a defect, which can be a leak
		t.Errorf("got exit code %d and the warnings %q, want a defect", code, warnings)
	case want.warning != "" && (code != 0 || !slices.Contains(warnings, want.warning)):
		t.Errorf("got exit code %d and the warnings %q, want a pass with %s", code, warnings, want.warning)
	case want.reason != "" && (code != 0 || len(warnings) > 0):
		t.Errorf("got exit code %d and the warnings %q, want a pass since %s", code, warnings, want.reason)
	}
}

// run runs the default suite up to its first failure. It returns the warnings that "--strict all" would fail.
func (p *program) run(t *testing.T, directory string, m *mistake) (code int, warnings []string) {
	t.Helper()
	name := p.name + m.name
	args := []string{"--in", ".", "--impl", "Test" + name}
	if !p.isGo() {
		file := name + filepath.Ext(p.files[0])
		write(t, filepath.Join(directory, file), p.sources(t, m)[0])
		args = []string{"--in", file}
	}
	args = append(args, "--max-failures", "1", "--shrink-budget", "0s", "--result-format", "json", "--out", t.TempDir())
	command := exec.CommandContext(t.Context(), long.Program(t, "picklock"), append([]string{"run"}, args...)...)
	var stderr strings.Builder
	command.Dir, command.Stderr = directory, &stderr
	output, runErr := command.Output()
	var report ci.Campaign
	if err := json.Unmarshal(output, &report); err != nil {
		t.Fatalf("%s gave no result: %v, %v\n%s", name, runErr, err, &stderr)
	}
	for _, d := range report.Defects {
		t.Logf("%s in %s", d.Name, report.Rows[d.Row].Scenario)
	}
	for _, row := range report.Rows {
		for _, problem := range row.Problems {
			warning, _, _ := strings.Cut(strings.TrimPrefix(problem.Text, "warning "), ":")
			if problem.Kind == string(campaign.KindWarning) && !scenarios.Warning(warning).IsCommon() {
				warnings = append(warnings, warning)
			}
		}
	}
	slices.Sort(warnings)
	return report.ExitCode, slices.Compact(warnings)
}
