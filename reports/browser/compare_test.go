package browser

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// comparePage has all columns, and between them its two locks have each kind of result.
func comparePage(t *testing.T) (address string) {
	t.Helper()
	dir := t.TempDir()
	command := exec.CommandContext(t.Context(), "go", "run", "./cmd/picklock", "compare", "--plots=false", "--seeds", "1",
		"--impl", "redis/getset-repaired:tokens=counter", "--impl", "zk/go-zookeeper", "--out", dir)
	command.Dir = "../.."
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return "file://" + filepath.ToSlash(filepath.Join(dir, "index.html"))
}

// brokenWords lists the words of the table that stand on two lines, or reach out of their cells.
const brokenWords = `(() => {
  const broken = [], texts = document.createTreeWalker(document.querySelector("#table"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode;
    for (const word of text.data.matchAll(/\w+/g)) {
      const range = new Range(), cell = text.parentElement.closest("td, th").getBoundingClientRect();
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      if (range.getClientRects().length > 1 || range.getBoundingClientRect().right > cell.right) broken.push(word[0]);
    }
  }
  return broken;
})()`

func TestComparePage(t *testing.T) {
	findChromium(t)
	address := comparePage(t)
	for _, width := range []int{400, 1024, 1300, 1920} {
		t.Run(fmt.Sprint(width), func(t *testing.T) {
			b := newWindow(t)
			b.visit(address, "#table", width, 900)
			b.picture(fmt.Sprint("compare-", width))
			if broken := eval[[]string](b, brokenWords); len(broken) > 0 {
				t.Errorf("broken words: %q", broken)
			}
			if eval[bool](b, `document.documentElement.scrollWidth > document.documentElement.clientWidth`) {
				t.Error("the page is wider than its window")
			}
			b.openCell("ok")
			if b.count(".cell:target dd") == 0 || b.count(".cell:target .broken") > 0 {
				t.Errorf("the cases of a good cell: %s", b.text(".cell:target"))
			}
			b.press(kb.Escape)
			b.do(chromedp.WaitReady(chromedp.CSS("#table a.ok:focus")))
			if b.count(".cell:target") > 0 {
				t.Error("Esc does not close the cell")
			}
			for _, result := range []string{"overlap", "stale", "stuck", "refused"} {
				b.visit(address, "#table", width, 900)
				b.followResult(result)
			}
		})
	}
}

// openCell scrolls the first such cell away from the names of the locks, which would cover it.
func (b *browser) openCell(result string) {
	b.t.Helper()
	eval[bool](b, `!document.querySelector("#table a.`+result+`").scrollIntoView({inline: "end", block: "center"})`)
	b.click("#table a." + result)
}

var resultNames = map[string]string{
	"overlap": "two holders", "stale": "stale write", "stuck": "stuck", "refused": "token refused",
}

func (b *browser) followResult(result string) {
	b.t.Helper()
	b.openCell(result)
	b.picture("compare-cell-" + result)
	b.do(chromedp.Click(chromedp.CSS(".cell:target a."+result)),
		chromedp.WaitReady(chromedp.CSS(`#picture[data-ready="true"]`)))
	b.settle()
	b.picture("compare-" + result)
	if got := b.text("#result.violated"); !strings.HasPrefix(got, resultNames[result]) {
		b.t.Errorf("the counterexample of %q has the heading %q", result, got)
	}
	b.press("0")
	if b.count("#picture .arrow") == 0 || result != "stuck" && b.count("#picture .bar.hold") < 2 ||
		result == "overlap" && b.count("#picture .bar.overlap") < 2 {
		b.t.Errorf("the diagram of %q lacks its messages or holds", result)
	}
}

func TestFirstPageOnALaptop(t *testing.T) {
	p := newProject(t)
	p.expect(t, "picklock compare none,timeout,long-work --impl zk/fair,zk/fair-repaired --plots=false --seeds 1",
		"Open the page")
	address := "file://" + filepath.ToSlash(filepath.Join(p.dir, "picklock-out", "compare", "index.html"))
	b := newWindow(t)
	b.visit(address, "#table", 1366, 200)
	const namesStay = `(document.querySelector("#table tbody tr:nth-child(2)").scrollIntoView(),
		Math.abs(document.querySelector("#table thead").getBoundingClientRect().top) < 1)`
	if !eval[bool](b, namesStay) {
		t.Error("the names of the locks scroll away")
	}
	b.visit(address, "#table", 1366, 650)
	if eval[bool](b, `document.querySelector("#legend").getBoundingClientRect().bottom > innerHeight`) {
		t.Error("the legend is below the first screen")
	}
	b.click("#flaws summary")
	b.visit("about:blank", "body", 1366, 650)
	b.do(chromedp.NavigateBack(), chromedp.WaitReady(chromedp.CSS("#flaws details[open]")))
	b.openCell("ok")
	b.do(chromedp.WaitReady(chromedp.CSS(".cell:target")))
	b.press(kb.Tab, kb.Tab, kb.Tab, kb.Tab)
	if b.count(".cell:target a:focus") != 1 {
		t.Error("Tab leaves the panel of a cell")
	}
	eval[bool](b, "(history.back(), true)")
	b.do(chromedp.WaitReady(chromedp.CSS("#table a.ok:focus")))

	cell := eval[string](b, `document.querySelector("#table a.overlap").hash`)
	b.visit("about:blank", "body", 1366, 650)
	b.visit(address+cell, ".cell:target", 1366, 650) // as after Back from a counterexample
	b.press(kb.Escape)
	b.do(chromedp.WaitReady(chromedp.CSS("#table a.overlap:focus")))
}
