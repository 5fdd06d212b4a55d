package chart

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// completeSweep is sweepOf without its failed run, and with a real server for the first lock.
func completeSweep(t *testing.T) []measure.SweepRun {
	runs := sweepOf(t)
	runs[2].Summary, runs[2].Result, runs[2].Error = runs[3].Summary, checker.Holds, ""
	for _, i := range []int{0, 2, 4} {
		runs[i].RoundTrip, runs[i+1].RoundTrip = 1e6, 1e6
		onServer := runs[i]
		onServer.Real = true
		runs = append(runs, onServer)
	}
	return runs
}

func reread(t *testing.T, totals *Sweep) *Sweep {
	t.Helper()
	var saved bytes.Buffer
	if err := totals.Save(&saved); err != nil {
		t.Fatal(err)
	}
	read, err := readSweep(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func TestIncompleteSweep(t *testing.T) {
	long.ForChange(t)
	type runs = []measure.SweepRun
	without := func(drop func(measure.SweepRun) bool) func(runs) runs {
		return func(all runs) runs { return slices.DeleteFunc(all, drop) }
	}
	complete := completeSweep(t)
	for name, test := range map[string]struct {
		cut       func(runs) runs
		want      string
		traceless bool // without a plan
	}{
		"nothing": {cut: func(all runs) runs { return all }},
		"a lock": {
			without(func(r measure.SweepRun) bool { return r.Implementation == "some/polling" }),
			"6 of 15 runs were not made (all of some/polling).",
			true,
		},
		"a value": {
			without(func(r measure.SweepRun) bool { return r.Clients == 12 }),
			"5 of 15 runs were not made (2 of some/queue at clients = 12; 2 of some/polling at clients = 12; " +
				"1 of some/queue on the real server at clients = 12).",
			true,
		},
		"a seed": {
			without(func(r measure.SweepRun) bool { return r.Seed == 2 }),
			"6 of 15 runs were not made (3 of some/queue at clients = 3, 6 and 12; " +
				"3 of some/polling at clients = 3, 6 and 12).",
			true,
		},
		"a point and a half": {
			func(all runs) runs { return slices.Delete(all, 9, 12) },
			"3 of 15 runs were not made (3 of some/polling at clients = 6 and 12).",
			false,
		},
		"the real server": {
			without(func(r measure.SweepRun) bool { return r.Real }),
			"3 of 15 runs were not made (all of some/queue on the real server).",
			false,
		},
		"a lock that always fails": {func(all runs) runs {
			for i := 6; i < 12; i++ {
				all[i].Summary, all[i].Result = nil, ""
			}
			return all
		}, "6 of 15 runs failed (all of some/polling).", false},
		"a run that exercised nothing": {cut: func(all runs) runs {
			all[7].Result, all[7].Unexercised = checker.Unknown, []string{all[7].Find}
			return all
		}},
		"a run on which the checker gave up": {
			func(all runs) runs {
				all[7].Result, all[7].Undecided = checker.Unknown, []string{all[7].Find}
				return all
			},
			"1 of 15 runs has no verdict, since the checker gave up (1 of some/polling at clients = 3).",
			false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			made, planned := test.cut(slices.Clone(complete)), &sweep.Accumulator{}
			for _, c := range complete {
				planned.Plan(c, map[bool]int{false: 2, true: 1}[c.Real])
			}
			totals := withRuns(planned, made)
			forms := map[string]*Sweep{"at once": totals, "saved": reread(t, totals)}
			if !test.traceless {
				forms["saved without a plan"] = reread(t, totalsOf(made))
			}
			for form, totals := range forms {
				got := strings.TrimPrefix(totals.Incomplete(), "Incomplete sweep: ")
				if strings.TrimSuffix(got, " More may have been planned.") != test.want {
					t.Errorf("%s: the gaps are %q, want %q", form, got, test.want)
				}
				checkWarnings(t, totals, test.want != "")
			}
		})
	}
}

// checkWarnings wants every figure to show the sweep's whole warning, in print too.
func checkWarnings(t *testing.T, totals *Sweep, incomplete bool) {
	t.Helper()
	warning := totals.Incomplete()
	if (warning != "") != incomplete {
		t.Errorf("the warning is %q", warning)
	}
	for _, kind := range mutexKinds() {
		f, err := totals.Draw(kind)
		if err != nil {
			if kind != sweep.Violated && kind != overlapKind && kind != holdersKind { // their one run may be cut
				t.Errorf("%s: %v", kind, err)
			}
			continue
		}
		if shown := strings.Join(drawnTexts(f), " "); f.warning != warning || !strings.Contains(shown, warning) ||
			!strings.Contains(f.Caption(), warning) {
			t.Errorf("%s shows %q, want %q in it", kind, shown, warning)
		}
	}
}

func TestWarningNamesWhatIsMissing(t *testing.T) {
	runs, planned := sweepOf(t), &sweep.Accumulator{}
	for _, r := range runs {
		planned.Plan(r, 2)
	}
	runs[0].Result, runs[0].Undecided = checker.Unknown, []string{runs[0].Find}
	totals := withRuns(planned, runs[:3])
	totals.Labels = map[string]string{"some/polling": "Polling"}
	want := "Incomplete sweep: 9 of 12 runs were not made (3 of some/queue at clients = 6 and 12; all of Polling). " +
		"1 of 12 runs failed (1 of some/queue at clients = 6). " +
		"1 of 12 runs has no verdict, since the checker gave up (1 of some/queue at clients = 3)."
	if got := totals.Incomplete(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	summary := summaryOf(t, totals)
	got := slices.Concat(column(summary, "runs"), column(summary, "planned_runs"))
	if strings.Join(got, "") != "210000222222" {
		t.Errorf("the summary has the runs and planned runs %v", got)
	}
	f, err := totals.Draw(sweep.Throughput)
	if err != nil {
		t.Fatal(err)
	}
	if texts := drawnTexts(f); !slices.Contains(texts, "Polling (not run)") || !slices.Contains(texts, "12") {
		t.Errorf("the lock or the value without runs is not among %q", texts)
	}
}

func TestHeatMapKeepsARowThatWasNotRun(t *testing.T) {
	planned := &sweep.Accumulator{}
	withRuns(planned, sparseRuns())
	planned.Plan(measure.SweepRun{
		Implementation: "some/lock", Quantity: "clients", Value: "2", Number: 2, Besides: "work=1s",
	}, 4)
	f := withRuns(planned, nil).HeatMaps()[0]
	texts := drawnTexts(f.Figure)
	if f.warning == "" || !slices.Contains(texts, "1000") || !slices.Contains(texts, "no value") {
		t.Errorf("%s shows %q", f.Name, texts)
	}
}

// The file was saved by 4511a4a1, which recorded neither a plan nor intervals of percentiles.
func TestSweepWithoutPlan(t *testing.T) {
	text, err := os.ReadFile("testdata/sweep-without-plan.json")
	if err != nil {
		t.Fatal(err)
	}
	totals, err := readSweep(text)
	if err != nil {
		t.Fatal(err)
	}
	f, err := totals.Draw("wait")
	if err != nil {
		t.Fatal(err)
	}
	if totals.HasPlan() || len(f.rows) != 5 || !slices.Equal(column(f.rows, "ci_high"), column(f.rows, "wait_s")) {
		t.Errorf("plan: %v, rows: %q", totals.HasPlan(), f.rows)
	}
}

func TestFigureNamesAFaultThatSomeRunsLacked(t *testing.T) {
	runs := sweepOf(t)
	runs[0].MissedFaults = []string{"crash c1 on c1 after SETNX"}
	totals, err := savedAndRead(t, totalsOf(runs))
	if err != nil {
		t.Fatal(err)
	}
	const want = `"c1 crashes right after its first SETNX" was not injected in some runs: 1 of some/queue at clients = 3.`
	if f := drawnKind(t, sweep.Throughput, totals); !strings.Contains(f.warning, want) {
		t.Errorf("the warning is %q", f.warning)
	}
}

func TestSweepsSayWhatTheyDidNotTest(t *testing.T) {
	runs := spoiledSweep(func(r *measure.SweepRun) {
		r.MissedFaults, r.Shown = []string{measure.VariedFault}, []string{"order"}
	})
	for i := range runs {
		if runs[i].Find = "order"; runs[i].Implementation == "sound" {
			runs[i].Unchecked = []string{"order"}
		}
	}
	totals, err := savedAndRead(t, totalsOf(runs))
	if err != nil {
		t.Fatal(err)
	}
	f := drawnKind(t, sweep.Violated, totals)
	for _, want := range []string{"never injected: spoiled at clients = 8", "runs of sound were not checked"} {
		if !strings.Contains(f.warning, want) || !strings.Contains(totals.Incomplete(), want) {
			t.Errorf("%q is not in both %q and %q", want, f.warning, totals.Incomplete())
		}
	}
	if locks := column(f.rows, "implementation"); slices.Contains(locks, "sound") {
		t.Errorf("a lock that was not checked has a share: %q", f.rows)
	}
}
