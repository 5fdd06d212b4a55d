package save

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestProgress(t *testing.T) {
	for name, test := range map[string]struct {
		columns, resumed int
		budget           time.Duration
		want             string // the end of the output after 60 s at 10 runs a second
		lines            int
	}{
		"terminal": {columns: 80, want: eraseLine + "work: [====            ] 600 of 2400 runs, 3m0s left"},
		"narrow":   {columns: 12, want: eraseLine + "work: [===="},
		"resumed":  {columns: 80, resumed: 1200, want: "[============    ] 1800 of 2400 runs, 1m0s left"},
		"budget":   {columns: 80, budget: 2 * time.Minute, want: "[========        ] 600 of 2400 runs, 1m0s left"},
		"piped":    {want: "\nwork: 450 of 2400 runs, 3m15s left\n", lines: 4},
	} {
		var out strings.Builder
		p := NewProgress(&out, "work").Within(test.budget)
		p.columns = test.columns
		for second := range 61 {
			p.now = func() time.Time { return p.begin.Add(time.Duration(second) * time.Second) }
			p.Runs(test.resumed+10*second, 2400)
		}
		if got := out.String(); !strings.HasSuffix(got, test.want) || strings.Count(got, "\n") != test.lines {
			t.Errorf("%s: got %q, want %d lines ending in %q", name, got, test.lines, test.want)
		}
	}
}

func TestNoEstimateFromTheFirstSeeds(t *testing.T) {
	var out strings.Builder
	p := NewProgress(&out, "work")
	p.Runs(0, 872)
	p.now = func() time.Time { return p.begin.Add(10 * time.Second) }
	if p.Runs(8, 872); out.String() != "work: 8 of 872 runs\n" {
		t.Errorf("got %q", out.String())
	}
}

func TestEachStageIsLoggedSoonAndThenSeldom(t *testing.T) {
	var out strings.Builder
	p := NewProgress(&out, "running").Promptly(true)
	for second := range 17 {
		p.now = func() time.Time { return p.log.Began.Add(time.Duration(second) * time.Second) }
		now := campaign.Progress{All: 9}
		if second < 15 {
			now.Preparing = &campaign.Preparation{Implementation: "job", HasKeys: second > 12, Runs: 2}
		}
		p.Campaign(now)
	}
	const want = `preparing (1s): finding the lock keys of job
preparing (11s): finding the lock keys of job
preparing (13s): listing the steps of job, 2 runs so far
running: 0 of 9 seeds
`
	if out.String() != want {
		t.Errorf("got\n%s", &out)
	}
}

func TestNamedLeakGetsNoLineForEachRow(t *testing.T) {
	for lines, defects := range [][]string{{"a name"}, nil} {
		var out strings.Builder
		row := &campaign.Row{Scenario: &scenarios.Scenario{}}
		row.Judgement.Reasons = []campaign.Reason{
			{Conclusion: campaign.Unexpected, Kind: campaign.KindLeak, Defects: defects},
		}
		NewProgress(&out, "work").Row(row, false)
		if strings.Count(out.String(), "\n") != lines {
			t.Errorf("with the defects %q: got %q", defects, out.String())
		}
	}
}
