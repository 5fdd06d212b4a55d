package chart

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/reports/sweep"
)

// asFormat1 saves totals as a file of format 1 whose cells have some keys, and reads that.
func asFormat1(t *testing.T, totals *Sweep, keys string) *Sweep {
	t.Helper()
	old := strings.NewReplacer(`"sweep_format":2`, `"sweep_format":1`, `{"scenario":`, "{"+keys+`,"scenario":`)
	read, err := readSweep([]byte(old.Replace(savedText(t, totals))))
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func savedText(t *testing.T, totals *Sweep) string {
	t.Helper()
	var saved bytes.Buffer
	err := totals.Save(&saved)
	if err != nil {
		t.Fatal(err)
	}
	return saved.String()
}

// The two files have the same sweep.
func TestFormat1IsReadAsFormat2(t *testing.T) {
	var texts []string
	for _, name := range []string{"testdata/sweep-format-1.json", "testdata/sweep-format-2.json"} {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		totals, err := readSweep(text)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, savedText(t, totals))
	}
	if texts[0] != texts[1] {
		t.Errorf("format 1 is read as\n%s\nand format 2 as\n%s", texts[0], texts[1])
	}
}

func TestCaveatsAreInTheFiguresThatTheyConcern(t *testing.T) {
	fresh := totalsOf(sweepOf(t))
	totals := reread(t, asFormat1(t, fresh, `"view":"unexcused","spans_waits":true`))
	for kind, want := range map[string]bool{sweep.Requests: true, sweep.Throughput: false} {
		warning := drawnKind(t, kind, totals).warning
		if strings.Contains(warning, "counted only from") != want {
			t.Errorf("%s has the warning %q", kind, warning)
		}
	}
	_, err := totals.Draw(sweep.MeanWait)
	if err == nil || !strings.Contains(err.Error(), "without it") {
		t.Errorf("the mean wait was not saved, and the error is %v", err)
	}
}
