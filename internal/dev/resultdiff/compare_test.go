package main

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// sample has the output of a command and of the corpus, cut down to the fields that the readers know.
var sample = map[string]string{
	"command/stdout.txt": "3 seeds, hash 00000000000000a1\n1 passed\nexit code 1\n",
	"command/out/campaign/result.json": `{"complete": true, "version": "v1", "rows": [{
		"scenario": "crash", "implementation": "mine", "result": "as expected", "hash": "a2", "seconds": 1.5,
		"properties": [{"name": "mutual-exclusion", "violated": 0, "exempted": 2}],
		"problems": [{"kind": "warning", "text": "no-lock-delay in 2 seeds"}]
	}], "defects": [{"implementation": "mine", "name": "stuck/leaked", "signatures": "5e1f"}]}`,
	"command/out/campaign/results.jsonl": "first block\n",
	"command/out/run/verdict.json": `{"defect": "overlap/expired",
		"verdicts": [{"property": "order", "result": "holds"}]}`,
	"command/out/run/story.txt":         "1. 0.005 s  c1  internal/tests/programs/plain.go:63  SET job\n",
	"command/out/run/plots/holders.svg": "<svg/>",
	"command/out/index.html":            "<td>2026-01-02 10:20:30</td>",
	"command/out/compare.csv": "lock,fault,runs,overlap,not_linearizable,stale_write,stuck,refused,failed,gave_up\n" +
		"mine,pause,42,7,0,0,0,0,0,0\n",
	"command/out/sweep.json": `{"cells": [{"lock": "mine", "value": "2", "results": {"holds": 3}, "got": 600}]}`,
	"corpus/stdout.txt": "    --- PASS: TestRows/plain/owner/late (0.01s)\n" +
		"    --- SKIP: TestRows/plain/race (0.00s)\n",
	"corpus/out/plain/owner.late.txt": `00000000000000a3 "overlap/deleted" "plain.unlock" release=violated/1/0` +
		"\nTwo holders\nwarning leaked-keys: 1 more\ngoroutine 17 [running]:\n",
}

// readSample reads the sample with one text replaced.
func readSample(t *testing.T, from, to string) (results, error) {
	t.Helper()
	files := map[string]fstest.MapFS{"command": {}, "corpus": {}}
	found := from == ""
	for name, content := range sample {
		found = found || strings.Contains(content, from)
		step, name, _ := strings.Cut(name, "/")
		files[step][name] = &fstest.MapFile{Data: []byte(strings.Replace(content, from, to, 1))}
	}
	if !found {
		t.Fatalf("the sample lacks %q", from)
	}
	r := results{}
	err := r.readCommand("command", files["command"])
	if err != nil {
		return nil, err
	}
	return r, r.readCorpus("corpus", files["corpus"])
}

func differencesAfter(t *testing.T, from, to string) []difference {
	t.Helper()
	before, err := readSample(t, "", "")
	if err != nil {
		t.Fatal(err)
	}
	after, err := readSample(t, from, to)
	if err != nil {
		t.Fatal(err)
	}
	return compare(before, after)
}

func TestEachChangeHasItsKind(t *testing.T) {
	for _, c := range []struct {
		from, to string
		want     []kind
	}{
		{"exit code 1", "exit code 0", []kind{outcome}},
		{"--- PASS", "--- FAIL", []kind{outcome}},
		{`"as expected", "hash": "a2"`, `"failed", "hash": "b2"`, []kind{outcome}},
		{`"violated": 0`, `"violated": 1`, []kind{verdict}},
		{`"result": "holds"`, `"result": "unknown"`, []kind{verdict}},
		{"42,7", "42,0", []kind{verdict}},
		{`{"holds": 3}`, `{"violated": 3}`, []kind{verdict}},
		{"release=violated", "release=holds", []kind{verdict}},
		{"overlap/expired", "overlap/unlocked", []kind{defect}},
		{"stuck/leaked", "stuck/asleep", []kind{defect}},
		{"plain.unlock", "plain.lock", []kind{defect}},
		{"5e1f", "5e20", []kind{signature}},
		{"no-lock-delay", "empty-restart", []kind{warning}},
		{"leaked-keys", "stopped-work", []kind{warning}},
		{`"scenario": "crash"`, `"scenario": "pause"`, []kind{presence, presence}},
		{"c1", "c2", []kind{counterexample}},
		{"Two holders", "One holder", []kind{counterexample}},
		{"1 passed", "1 failed", []kind{text}},
		{"0.005 s", "0.007 s", []kind{numbers}},
		{"plain.go:63", "plain.go:64", []kind{numbers}},
		{`"exempted": 2`, `"exempted": 1`, []kind{numbers}},
		{`"got": 600`, `"got": 600, "new": 1`, []kind{numbers}},
		{"42,7", "42,8", []kind{numbers}},
		{"<svg/>", "<svg></svg>", []kind{file}},
		{`"a2"`, `"b2"`, []kind{hash}},
		{"00000000000000a3", "00000000000000b3", []kind{hash}},
		{"internal/tests/programs", "internal/tests", nil},
		{`"seconds": 1.5`, `"seconds": 2.5`, nil},
		{"(0.01s)", "(0.02s)", nil},
		{"goroutine 17", "goroutine 18", nil},
		{"10:20:30", "11:21:31", nil},
		{"first block", "second block", nil},
	} {
		var got []kind
		for _, d := range differencesAfter(t, c.from, c.to) {
			got = append(got, d.kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s -> %s: the kinds are %v, want %v", c.from, c.to, got, c.want)
		}
	}
}

func TestAChangedVerdictDoesNotHideTheDefect(t *testing.T) {
	got := differencesAfter(t, `"overlap/deleted" "plain.unlock" release=violated`, `"" "" release=holds`)
	want := []string{"- release=violated", "+ release=holds", `- "overlap/deleted" "plain.unlock"`, `+ "" ""`}
	if len(got) != 1 || !slices.Equal(got[0].lines, want) {
		t.Errorf("got %v, want %q", got, want)
	}
}

func TestUnreadableOutputIsAnError(t *testing.T) {
	for _, c := range [][2]string{
		{`"complete": true`, `"complete": false`},
		{`"rows"`, `"lines"`},
		{`"verdicts"`, `"checks"`},
		{`"cells"`, `"points"`},
		{"00000000000000a3 ", ""},
		{sample["corpus/stdout.txt"], "panic\n"},
	} {
		_, err := readSample(t, c[0], c[1])
		if err == nil {
			t.Errorf("%s -> %s: no error", c[0], c[1])
		}
	}
}

func TestReport(t *testing.T) {
	side, err := readSample(t, "", "")
	if err != nil {
		t.Fatal(err)
	}
	_, omitted, err := selectParts("default")
	if err != nil {
		t.Fatal(err)
	}
	got := report(differencesAfter(t, "5e1f", "5e20"), false) + coverage(side, omitted)
	want := `== signature (1)
command: defects of mine
    - stuck/leaked 5e1f
    + stuck/leaked 5e20

differences: 1
     1  signature
corpus: plain/race: not run, SKIP
results read: command 8, corpus 2
parts not selected: corpus-slow
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
