package search

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestPinned(t *testing.T) {
	dir := t.TempDir()
	shrunk := mustShrink(t, firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, ""))
	replay := ReplayOf(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
	replay.Program = "test"
	repaired := strings.Replace(replay.String(), "violated ", "holds ", 1)
	for name, text := range map[string]string{
		"a/replay.txt": replay.String(), "a/story.txt": "Once.\n",
		"b/other-name.txt":    repaired,
		"testdata/replay.txt": replay.String(), ".hidden/replay.txt": replay.String(), "empty.txt": "",
		"c/shrunk.txt": ScriptOf(shrunk.Setup, shrunk.Outcome, []string{"One run."}).String(),
		"c/notes.txt":  "# Notes.\nOnce.\n",
	} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		writeTestFile(t, filepath.Join(dir, name), text)
	}
	files, err := Pinned(dir)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		filepath.Join(dir, "a", "replay.txt"), filepath.Join(dir, "b", "other-name.txt"),
		filepath.Join(dir, "c", "shrunk.txt"),
	}
	if !slices.Equal(files, want) {
		t.Fatalf("pinned are %v, want %v", files, want)
	}
	for i, asExpected := range []bool{true, false} {
		run, err := playCase(t, files[i])
		if err != nil {
			t.Fatal(err)
		}
		if run.AsPinned != asExpected || !strings.HasSuffix(run.Text, " shows") {
			t.Errorf("%s: %+v, want as pinned: %v", files[i], run, asExpected)
		}
	}
	if files, err := Pinned(filepath.Join(dir, "nowhere")); err != nil || len(files) > 0 {
		t.Errorf("in a folder that is not there are %v (%v)", files, err)
	}
	writeTestFile(t, files[0], strings.Replace(replay.String(), "replay 3", "replay 1", 1))
	if _, err := playCase(t, files[0]); err == nil || !strings.Contains(err.Error(), `format "1"`) {
		t.Errorf("of an old version the error is %v", err)
	}
}

func TestCasesAreJudgedByTheirResult(t *testing.T) {
	shrunk := mustShrink(t, firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, ""))
	saved := ReplayOf(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
	saved.Program = "test"
	replay, script := saved.String(), ScriptOf(shrunk.Setup, shrunk.Outcome, nil).String()
	for name, test := range map[string]struct {
		text, old, new string
		passes         bool
		remark         string
	}{
		"replay, other trace":     {replay, `hash \w+`, "hash 0000000000000001", true, "R1 shows; the trace has changed"},
		"replay, other pattern":   {replay, "mechanism R1", "mechanism R5", true, "shows, but no longer by R5"},
		"replay, other violation": {replay, "kind overlap", "kind stuck", false, "does not show"},
		"script, other trace":     {script, `ms c\d acquire`, "ms c9 acquire", true, "the result is as the script says, but"},
		"script, other pattern":   {script, "by R1", "by R5", true, "the result is as the script says, but"},
		"script, other violation": {script, "violated: overlap", "violated: stuck", false, "no longer occurs"},
		"script, retired words":   {script, " seed=", " idle-rounds=skipped reply-timeout=reached seed=", true, "is as"},
	} {
		file := filepath.Join(t.TempDir(), "case.txt")
		changed := regexp.MustCompile(test.old).ReplaceAllString(test.text, test.new)
		if changed == test.text {
			t.Fatalf("%s: the file has no %s", name, test.old)
		}
		writeTestFile(t, file, changed)
		run, err := playCase(t, file)
		if err != nil || run.AsPinned != test.passes || !strings.Contains(run.Text, test.remark) {
			t.Errorf("%s: got %+v, %v; want %t with %q", name, run, err, test.passes, test.remark)
		}
	}
}
