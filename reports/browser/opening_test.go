package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/reports/server"
	"github.com/picklock-dev/picklock/reports/story"
)

// collisions lists the texts of the elements of one selector that intersect an element of the other.
func (b *browser) collisions(texts, others string) []string {
	b.t.Helper()
	return eval[[]string](b, fmt.Sprintf(`[...document.querySelectorAll(%q)].filter(e =>
		[...document.querySelectorAll(%q)].some(other => {
			const a = e.getBoundingClientRect(), b = other.getBoundingClientRect();
			return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
		})).map(e => e.textContent)`, texts, others))
}

func TestOpensOnTheRace(t *testing.T) {
	s := showSample(t, deadRecord(t), 1440, 900)
	s.picture("race")
	labels := strings.Join(s.texts("#picture .mark.send .label"), "\n")
	for _, want := range []string{"GETSET job ‹c2", "GETSET job ‹c3", "← ‹c1"} {
		if !strings.Contains(labels, want) {
			t.Errorf("no arrow is labelled %q:\n%s", want, labels)
		}
	}
	cited := s.texts("#picture .mark.cited .label")
	if len(cited) != 2 || !strings.HasPrefix(cited[0], "GETSET") || !strings.HasPrefix(cited[1], "GETSET") {
		t.Errorf("the highlighted requests are %q, want both GETSETs", cited)
	}
	if line := s.text("#story > .source mark"); !strings.Contains(strings.ToUpper(line), "GETSET") {
		t.Errorf("the cited line is %q", line)
	}
	if covered := s.collisions("#picture .label", "#picture .bar, #picture .badge circle"); len(covered) > 0 {
		t.Errorf("covered labels: %q", covered)
	}
	if label := s.text("#picture text.violation"); label != "Two holders at once" {
		t.Errorf("the violation is labelled %q", label)
	}
	if remarks := s.texts("#picture .remarks text"); !slices.Contains(remarks, "its lease expires") {
		t.Errorf("the expiry has no label: %q", remarks)
	}
	legend := s.text("#legend")
	if !strings.Contains(legend, "‹owner ×hold count → expiry›") || strings.Contains(legend, "partitioned") {
		t.Errorf("the legend does not match the run: %s", legend)
	}
	if !eval[bool](s.browser, `document.querySelector("#legend").getBoundingClientRect().bottom <= innerHeight`) {
		t.Error("the legend is out of view")
	}
	for _, want := range []bool{false, true} {
		if lanes := s.texts("#picture .head title"); slices.Contains(lanes, "timeserver") != want {
			t.Errorf("all messages shown: %v, lanes: %q", want, lanes)
		}
		s.press("m")
	}
}

func TestDecisiveRequestsAreNotTruncated(t *testing.T) {
	s := showSample(t, deadRecord(t), 1200, 800)
	s.picture("race-narrow")
	cited := strings.Join(s.texts("#picture .mark.cited .label"), " ")
	if strings.Count(cited, "GETSET") != 2 || strings.Count(cited, "›") != 2 {
		t.Errorf("the highlighted requests read %q", cited)
	}
}

func TestStepShowsSource(t *testing.T) {
	run, dir := deadRecord(t), t.TempDir()
	const line = `del("</pre><b>job")`
	put(t, dir, "lock.go", "before()\n"+line+"\nafter()\n")
	const builtIn = "github.com/picklock-dev/picklock/impl/redislock.Unlock" // a user's line has none around it
	run.run.Story.Steps[0].Source = story.Source{File: filepath.Join(dir, "lock.go"), Line: 2, Function: builtIn}
	run.run.Story.Steps[1].Source = story.Source{File: filepath.Join(dir, "gone.go"), Line: 2}
	s := showSample(t, run, 1440, 900)
	visible := func() string { return eval[string](s.browser, `document.querySelector("#steps").innerText`) }
	if text := visible(); !strings.Contains(text, "lock.go:2") || strings.Contains(text, line) {
		t.Errorf("before a step is selected: %s", text)
	}
	s.press("n")
	if text := visible(); !strings.Contains(text, "before()\n"+line+"\nafter()") || strings.Contains(text, dir) {
		t.Errorf("step 1: %s", text)
	}
	if got := s.text(`#steps mark[data-line="2"]`); got != line {
		t.Errorf("the marked line is %q", got)
	}
	s.press("n")
	if text := visible(); !strings.Contains(text, "not available") || strings.Contains(text, line) {
		t.Errorf("step 2: %s", text)
	}
}

// The content security policy must admit the plots both when served and when opened as a file.
func TestIndexShowsSweepAndShrunkRun(t *testing.T) {
	b, dir := newWindow(t), t.TempDir()
	for _, run := range []string{"a/b/seed-5/", "a/b/seed-5/shrunk/"} {
		put(t, dir, run+"verdict.json", `{"scenario":"a","result":"violated"}`)
		put(t, dir, run+"report.html", "")
	}
	var plot bytes.Buffer
	if err := png.Encode(&plot, image.NewGray(image.Rect(0, 0, 7, 7))); err != nil {
		t.Fatal(err)
	}
	put(t, dir, "sweep/a/latency/violated.svg", "")
	put(t, dir, "sweep/a/latency/violated.png", plot.String())
	put(t, dir, "sweep/a/latency/summary.csv", "implementation,found\n<b>lock,17\n")
	if err := index.Write(dir); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	served := httptest.NewServer(server.New(root))
	defer served.Close()
	for _, base := range []string{served.URL, "file://" + filepath.ToSlash(dir)} {
		b.visit(base+"/"+index.File, ".plots img", 1280, 800)
		if width := eval[int](b, `document.images[0].decode().then(() => document.images[0].naturalWidth)`); width != 7 {
			t.Errorf("%s: the plot is %d pixels wide", base, width)
		}
		if cells := b.texts(".summary td"); !slices.Equal(cells, []string{"<b>lock", "17"}) {
			t.Errorf("%s: the table has %q", base, cells)
		}
		if n := b.count(`#runs td > a[href$="/shrunk/report.html"]`); n != 2 {
			t.Errorf("%s: %d of 2 links open the shrunk run", base, n)
		}
	}
}

// A low window stands in for a counterexample of many screens.
func TestLongCounterexampleOpensLegibly(t *testing.T) {
	s := showSample(t, deadRecord(t), 1440, 330)
	s.picture("race-low")
	if s.count("#picture .mark .label") == 0 {
		t.Error("the diagram opens without labels")
	}
	s.click("#zoomfit")
	s.press("-")
	covered := eval[int](s.browser, `[...document.querySelectorAll("#picture .badge circle")].filter((a, i, all) =>
		all.slice(0, i).some(b => Math.hypot(a.cx.baseVal.value - b.cx.baseVal.value,
			a.cy.baseVal.value - b.cy.baseVal.value) < 16)).length`)
	if covered > 0 || s.count("#picture .badge") < 10 {
		t.Errorf("%d of %d step numbers cover another", covered, s.count("#picture .badge"))
	}
}
