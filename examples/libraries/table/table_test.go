package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

const header = "lock,fault,runs,overlap,stale_write,stuck,failed,seeds,refused\n"

func TestReadRow(t *testing.T) {
	for counts, want := range map[string]string{
		"9,0,0,0,0,10,0": "ok",
		"0,0,0,0,0,10,0": "not tested",
		"0,0,0,0,2,10,0": "failed",
		"9,1,0,0,0,10,3": "overlap refused",
		"9,0,1,1,0,10,0": "stale stuck",
	} {
		if got := tableOf(t, "a", counts).Get("a", "pause"); got != want {
			t.Errorf("%s is %q; want %q", counts, got, want)
		}
	}
	for _, bad := range []string{"", header, header + "a,pause,9", header + "a,pause,9,,0,0,0,10,0", "fault,runs\npause,9"} {
		if readRow(&manual.Table{}, "a", strings.NewReader(bad)) == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

func TestCheckAndRewriteOneRow(t *testing.T) {
	const before, after = "text\n\n" + manual.Simulated + "\n| Library | pause |\n| --- | --- |\n", "\nmore text\n"
	page := filepath.Join(t.TempDir(), "page.md")
	must(t, os.WriteFile(page, []byte(before+"| a 1.0 | ok |\n| b | stuck |\n"+after), 0o600))
	must(t, checkPage(page, tableOf(t, "a 1.0", "9,0,0,0,0,10,0")))
	if checkPage(page, tableOf(t, "a 1.0", "9,1,0,0,0,10,0")) == nil {
		t.Error("a changed cell passes")
	}
	upgraded := tableOf(t, "a 2.0", "9,0,0,0,0,10,0")
	if checkPage(page, upgraded) == nil {
		t.Error("a changed version passes")
	}
	must(t, rewritePage(page, upgraded, []string{"a 2.0", "b"}))
	got, err := os.ReadFile(page)
	must(t, err)
	if want := before + "| a 2.0 | ok |\n| b | stuck |\n" + after; string(got) != want {
		t.Errorf("the page is\n%s\nwant\n%s", got, want)
	}
}

func tableOf(t *testing.T, label, counts string) *manual.Table {
	table := &manual.Table{}
	must(t, readRow(table, label, strings.NewReader(header+"lock,pause,"+counts)))
	return table
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
