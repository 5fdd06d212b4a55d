package compare

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// sample has every kind of cell in all built-in columns.
func sample(name string) *table {
	t := &table{seeds: scenarios.SeedsUpTo(10)}
	all := map[anomaly.Kind]campaign.Occurrence{
		anomaly.Overlap: {Runs: 8}, anomaly.StaleWrite: {Runs: 2}, anomaly.Stuck: {Runs: 1},
	}
	kinds := []campaign.Observations{
		{Runs: 10},
		{Runs: 8},
		{},
		{Runs: 8, Anomalies: all},
		{Runs: 9, Failed: campaign.Occurrence{Runs: 1, Seed: 4}, Why: name},
	}
	r := row{lock: lock{NamedLock: source.NamedLock{Name: name}}}
	for i, s := range Columns() {
		t.columns = append(t.columns, column{name: s.Name, about: name})
		c := &cell{Observations: kinds[i%len(kinds)], entrant: campaign.Entrant{Scenario: s}, lock: name}
		r.cells = append(r.cells, c)
	}
	r.cells[len(r.cells)-1] = nil
	t.rows = []row{r}
	return t
}

func TestTextFitsItsWidth(t *testing.T) {
	var out strings.Builder
	sample("redis/locker:replicas=1").writeText(&out, 0)
	for line := range strings.Lines(out.String()) {
		if len(line) > defaultWidth+1 && !strings.Contains(line, "failed in seed") {
			t.Errorf("a line has %d columns: %s", len(line)-1, line)
		}
	}
	for _, want := range []string{"ok 8/8", "not tested", "O8/8 W2/8 S1/8", "F1", "failed in seed 4 of lost-request"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing:\n%s", want, &out)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	dir := t.TempDir()
	if err := sample("=<script>|*x*\x1b[2J").writeFiles(dir, nil); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		pageFile: "=&lt;script&gt;", "compare.svg": "=&lt;script&gt;", "compare.md": `=\<script\>\|\*x\*`,
		"compare.csv": "\n'=<script>",
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil || !strings.Contains(string(text), want) || strings.Contains(string(text), "\x1b") {
			t.Errorf("%s lacks %q, or has an escape: %v\n%s", file, want, err, text)
		}
	}
}
