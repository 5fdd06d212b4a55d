package index

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// The shrunk run is written after the original, possibly while the folder is served.
func TestShrunkRunComesFirst(t *testing.T) {
	const dir = "a/b/seed-5/"
	folder := fstest.MapFS{
		dir + "verdict.json": file(verdictText("a", "b", 5, Violated, overlap)), dir + "report.html": file(""),
	}
	var scanner Scanner
	if _, err := scanner.Scan(folder); err != nil {
		t.Fatal(err)
	}
	shrunk := file(verdictText("a-shrunk", "b", 1, Violated, strings.Replace(overlap, "c1 and c2", "c2 and c3", 1)))
	shrunk.ModTime = written.Add(time.Second)
	folder[dir+"shrunk/verdict.json"], folder[dir+"shrunk/report.html"] = shrunk, file("")
	x, err := scanner.Scan(folder)
	if err != nil {
		t.Fatal(err)
	}
	if r := x.Runs[0]; r.Files[0] != "shrunk/report.html" || r.Seed != "5" || r.Why != "c2 and c3 both held job" {
		t.Errorf("got %+v", r)
	}
}

func TestSweepTableAndPlots(t *testing.T) {
	for _, test := range []struct {
		csv    string
		rows   int
		notice string
	}{
		{"a,b\n1,2\n", 2, ""},
		{"\ufeffa,b\r\n1,2", 2, ""},
		{"a,b\n1\n", 0, "line 2"},
		{"a,b\n" + strings.Repeat("1,2\n", mostRows), mostRows + 1, ""},
		{"a,b\n" + strings.Repeat("1,2\n", mostRows+1), mostRows + 1, "continues"},
	} {
		x, err := Scan(fstest.MapFS{
			"summary.csv": file(test.csv), "jain.svg": file(""), "violated.svg": file(""),
			"captions.txt": file("violated: Runs with R1.\r\n"),
		})
		if err != nil {
			t.Fatal(err)
		}
		f := x.Figures[0]
		if len(f.Table) != test.rows || test.rows > 0 && f.Table[0][0] != "a" ||
			!strings.Contains(f.Notice, test.notice) || (f.Notice == "") != (test.notice == "") {
			t.Errorf("%.20q: %d rows, notice %q", test.csv, len(f.Table), f.Notice)
		}
		if want := []Plot{{"violated.svg", "Runs with R1."}, {"jain.svg", ""}}; !slices.Equal(f.Plots, want) {
			t.Errorf("plots %v, want %v", f.Plots, want)
		}
	}
}

func TestShardsAndOtherFigures(t *testing.T) {
	folder := fstest.MapFS{
		"campaign/shard-1-of-2/result.json": example(t)["campaign/result.json"], "sweep/a/sweep.csv": file(""),
	}
	wanted := []string{`"name">shard-1-of-2<`}
	for _, dir := range []string{"herd", "strategies", "a/b/envelope", "sweep/a"} {
		folder[dir+"/x.svg"], wanted = file(""), append(wanted, `src="./`+dir+`/x.svg"`)
	}
	x, err := Scan(folder)
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	if err := x.WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range wanted {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the index lacks %s", want)
		}
	}
}

func TestResultsAtAnyDepth(t *testing.T) {
	run := file(verdictText("a", "b", 5, Violated, overlap))
	x, err := Scan(fstest.MapFS{
		"h/verdict.json": run, "h/shrunk/verdict.json": run, "old/r/a/b/seed-5/verdict.json": run,
		"old/r/index.html": file("<title>picklock: runs</title>"), "old/r/campaign/first-seen/b/a/verdict.json": run,
		"table/compare.csv": file(""), "table/index.html": file(""), "table/runs/none/b/stuck/verdict.json": run,
		"paper/wait.svg": file(""), "paper/wait.csv": file(""), "site/logo.svg": file(""), "site/index.html": file(""),
	})
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, r := range x.Runs {
		found = append(found, r.Folder)
	}
	for _, p := range x.Pages {
		found = append(found, p.Folder)
	}
	for _, f := range x.Figures {
		found = append(found, f.Folder)
	}
	if want := []string{"h", "old/r/a/b/seed-5", "old/r", "table", "paper"}; !slices.Equal(found, want) {
		t.Errorf("it lists %q, want %q", found, want)
	}
}
