package browser

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
)

const markupLock = `<img src=x onerror="document.title='ran'">`

// sweepPage writes the page of a sweep of two locks, and returns its path and figures.
func sweepPage(t *testing.T) (path string, figures []chart.NamedFigure) {
	t.Helper()
	var results sweep.Accumulator
	for i, lock := range []string{"some/queue", markupLock} {
		for _, clients := range []int{2, 8, 32} {
			waits := measure.Distribution{int64(clients) * 1e6, int64(clients*(2+i)) * 1e6}
			err := results.Add(measure.SweepRun{
				Scenario: "contention", Implementation: lock, Quantity: "clients", Value: strconv.Itoa(clients),
				Number: int64(clients), Clients: clients, Seed: 1, Result: checker.Holds, Profile: "loopback",
				Summary: &measure.Summary{
					Span: time.Second, Got: 100 - i*clients, Handed: 100, Requests: 300 + 100*i*clients, Waits: waits,
					Busy: time.Duration(clients) * time.Millisecond, Steady: true,
				},
			})
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	totals := chart.Sweep{Totals: results.Totals()}
	for _, kind := range []string{"throughput", "wait-p99-throughput", "requests", "utilization"} {
		figure, err := totals.Draw(kind)
		if err != nil {
			t.Fatal(err)
		}
		figures = append(figures, chart.NamedFigure{Name: kind, Figure: figure})
	}
	var page strings.Builder
	if err := totals.WritePage(&page, figures, ""); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	put(t, dir, "sweep.html", page.String())
	return filepath.Join(dir, "sweep.html"), figures
}

func TestSweepPage(t *testing.T) {
	b := newWindow(t)
	path, figures := sweepPage(t)
	complaints := b.complaints()
	for _, width := range []int{420, 1280} {
		b.visit("file://"+filepath.ToSlash(path), "#summary", width, 800)
		b.picture(fmt.Sprint("sweep-", width))
		if eval[bool](b, `document.documentElement.scrollWidth > document.documentElement.clientWidth`) {
			t.Errorf("the page is wider than a window of %d pixels", width)
		}
	}
	if !strings.Contains(b.text("#about"), "profile loopback") || b.count("main > #summary:first-child tbody tr") != 6 {
		t.Errorf("the page does not open with the conditions and the comparison: %s", b.text("main"))
	}
	if got := b.text("#figure-1 h3"); got != "99th percentile of the wait against throughput" {
		t.Errorf("a figure has the title %q", got)
	}
	decoded := eval[int](b, `Promise.all([...document.images].map(i => i.decode())).then(all => all.length)`)
	if decoded != len(figures) {
		t.Errorf("%d images are shown, want %d", decoded, len(figures))
	}
	for i, figure := range figures {
		section := fmt.Sprint("#figure-", i)
		b.click(fmt.Sprintf("nav a[href=%q]", section))
		if got := b.text(":target figcaption code"); got != figure.Name {
			t.Errorf("the link to %s leads to %s", figure.Name, got)
		}
		if caption := b.text(section + " figcaption"); !strings.Contains(caption, "rests on 1 run") {
			t.Errorf("%s does not count its runs: %s", figure.Name, caption)
		}
		b.click(section + " summary")
		locks := eval[[]string](b, `[...document.querySelectorAll(":target td:first-child")]
			.filter(e => e.checkVisibility()).map(e => e.textContent)`)
		if len(locks) != 6 || locks[5] != markupLock {
			t.Errorf("the data of %s show the locks %q", figure.Name, locks)
		}
		var csv strings.Builder
		if err := figure.WriteCSV(&csv); err != nil {
			t.Fatal(err)
		}
		link := eval[string](b, `document.querySelector(":target a[download]").href`)
		if link != "data:text/csv;base64,"+base64.StdEncoding.EncodeToString([]byte(csv.String())) {
			t.Errorf("the download of %s is not its CSV: %s", figure.Name, link)
		}
	}
	if all := complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %q", all)
	}
}
