package export_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/export"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func play(t testing.TB, scenario *scenarios.Scenario, implementation string, seed uint64) export.Run {
	t.Helper()
	outcome, err := runner.Run(new(testing.T), runner.Setup{
		Scenario: scenario, Implementation: implementation, Seed: seed, Trace: sim.Full,
	})
	if err == nil {
		err = outcome.Err
	}
	if err != nil {
		t.Fatal(err)
	}
	var trace bytes.Buffer
	if err := outcome.Trace.WriteJSONL(&trace); err != nil {
		t.Fatal(err)
	}
	entries, err := spacetime.ReadTrace(&trace)
	if err != nil {
		t.Fatal(err)
	}
	return show(outcome.Timeline.History, outcome.Verdicts, entries)
}

func show(h *history.History, verdicts []checker.Verdict, entries []spacetime.Entry) export.Run {
	tl := checker.NewTimeline(h)
	page := page.New(tl, verdicts, nil, entries)
	return export.Run{Timeline: tl, Verdicts: verdicts, Page: page}
}

func kept(t testing.TB) export.Run {
	t.Helper()
	read := func(name string) []byte {
		text, err := os.ReadFile(filepath.Join("..", "..", "cmd", "picklock", "testdata", "run", name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	h, err := history.Decode(bytes.NewReader(read("history.jsonl")))
	if err != nil {
		t.Fatal(err)
	}
	entries, err := spacetime.ReadTrace(bytes.NewReader(read("trace.jsonl")))
	if err != nil {
		t.Fatal(err)
	}
	var verdict struct {
		Verdicts []checker.Verdict `json:"verdicts"`
	}
	if err := json.Unmarshal(read("verdict.json"), &verdict); err != nil {
		t.Fatal(err)
	}
	return show(&h, verdict.Verdicts, entries)
}

var listing = regexp.MustCompile(`(?m)^//\t([a-z-]+) +([A-Za-z](?:, [a-z])?) {2,}\S`)

func documented(t *testing.T) map[string]bool {
	t.Helper()
	text, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]bool{}
	for _, line := range listing.FindAllStringSubmatch(string(text), -1) {
		for _, phase := range strings.Split(line[2], ", ") {
			listed[line[1]+" "+phase] = true
		}
	}
	return listed
}

const hostileText = "<script>\"'\\ }\x1b[31m\n../x\t=1+1\u2028"

func hostileRun() export.Run {
	h := &history.History{
		Header: history.Header{
			Scenario: hostileText, Implementation: hostileText, Lock: hostileText, Plan: []string{hostileText},
			Parameters: []history.Parameter{{Name: hostileText, Value: hostileText}},
		},
		Events: []history.Event{
			{Index: 1, Time: 10, Node: hostileText, Type: history.Invoke, F: history.Acquire, Key: hostileText},
			{
				Index: 2, Time: 12, Process: history.ProcessServer, Node: hostileText, Type: history.Info, F: history.RecordSet,
				Key: hostileText, Command: hostileText, Record: &history.Record{Owner: hostileText, Count: 1},
			},
			{Index: 3, Time: 14, Node: hostileText, Type: history.OK, F: history.Acquire, Key: hostileText},
			{
				Index: 4, Time: 15, Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied,
				Command: hostileText,
			},
			{Index: 5, Time: 16, Node: hostileText, Type: history.Invoke, F: hostileText, Key: hostileText},
			{Index: 6, Time: 18, Node: hostileText, Type: history.Info, F: hostileText, Key: hostileText, Error: hostileText},
		},
	}
	entries := []spacetime.Entry{
		{Index: 1, Time: 11, Kind: spacetime.Send, From: hostileText, To: "s " + hostileText, Text: hostileText},
		{
			Index: 2, Time: 12, Kind: spacetime.Deliver, From: hostileText, To: "s " + hostileText, Cause: 1,
			Text: hostileText,
		},
		{Index: 3, Time: 13, Kind: spacetime.Note, Text: hostileText},
	}
	return show(h, nil, entries)
}

// TestLibrary validates both exports of built-in scenarios, and that doc.go lists every category that they use.
func TestLibrary(t *testing.T) {
	long.ForChange(t)
	listed := documented(t)
	for i, scenario := range scenarios.Library() {
		if scenario.Name == "reentrant-test" || !long.IsRelease() && i%12 != 0 {
			continue
		}
		t.Run(scenario.Name, func(t *testing.T) {
			run := play(t, scenario, scenario.Implementations[0].Implementation, 1)
			judgeShiViz(t, run)
			for _, e := range judgePerfetto(t, run) {
				if e.Phase != "M" && !listed[e.Category+" "+e.Phase] {
					t.Fatalf("doc.go does not list %s %s", e.Category, e.Phase)
				}
			}
		})
	}
}
