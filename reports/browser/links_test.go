package browser

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/server"
)

// project is a user's directory, with picklock in the PATH of its commands.
type project struct{ dir, bin string }

func newProject(t *testing.T) project {
	t.Helper()
	findChromium(t)
	p := project{t.TempDir(), t.TempDir()}
	build := exec.CommandContext(t.Context(), "go", "build", "-o", p.bin, "./cmd/picklock")
	build.Dir = "../.."
	out, err := build.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return p
}

// expect runs a command line, whose output must have some text.
func (p project) expect(t testing.TB, line, want string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "sh", "-c", line)
	command.Dir, command.Env = p.dir, append(os.Environ(), "PATH="+p.bin+":"+os.Getenv("PATH"))
	out, err := command.CombinedOutput()
	if !strings.Contains(string(out), want) {
		t.Errorf("%s does not print %q: %v\n%s", line, want, err, out)
	}
}

func serve(t *testing.T, dir string) (address string) {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	served := httptest.NewServer(server.New(root))
	t.Cleanup(func() {
		served.Close()
		_ = root.Close()
	})
	return served.URL
}

func TestLinksOfASmallTable(t *testing.T) {
	followTable(t, "picklock compare expiry-race,reentry --impl redis/getset,zk/fair --plots=false --seeds 1")
}

func TestLinksOfTheFirstCommand(t *testing.T) {
	long.ForRelease(t)
	followTable(t, "picklock compare --impl published")
}

// followTable opens every page of a table, as a file and served, and runs the commands that the pages show.
func followTable(t *testing.T, command string) {
	t.Helper()
	p := newProject(t)
	p.expect(t, command, "Open the page")
	out := filepath.Join(p.dir, "picklock-out")
	commands := crawl(t, out, "file://"+filepath.ToSlash(out), "compare/index.html")
	crawl(t, out, serve(t, out), "index.html")
	if len(commands) == 0 {
		t.Fatal("no page has a command")
	}
	for _, line := range commands {
		p.expect(t, line, "the same run: hash")
	}
}

// pagesPerWindow keeps each window within its patience.
const pagesPerWindow = 10

// crawl follows all links from a page, and must reach every page in the directory. It returns their commands.
func crawl(t *testing.T, dir, base, start string) (commands []string) {
	t.Helper()
	pages, headlines := []string{start}, map[string]string{}
	var b *browser
	for i := 0; i < len(pages); i++ {
		if i%pagesPerWindow == 0 {
			b = b.replaced(t)
		}
		ready := "body"
		if path.Base(pages[i]) == "report.html" {
			ready = `#picture[data-ready="true"]`
		}
		b.visit(base+"/"+pages[i], ready, 1280, 800)
		switch path.Base(pages[i]) {
		case "report.html":
			commands = append(commands, b.checkCounterexample(pages[i]))
			headlines[path.Dir(pages[i])] = b.text(".headline")
		case "linearizability.html":
			b.checkMark(pages[i])
			b.checkSameViolation(pages[i], headlines[path.Dir(pages[i])])
		}
		for _, name := range b.linkedFiles(base) {
			if path.Ext(name) == ".html" && !slices.Contains(pages, name) {
				pages = append(pages, name)
			}
		}
	}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".html" && !slices.Contains(pages, name) {
			t.Errorf("no link leads to %s/%s", base, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d pages, of which %d are counterexamples", len(pages), len(commands))
	return commands
}

// replaced closes a window, which may be nil, and opens another.
func (b *browser) replaced(t *testing.T) *browser {
	t.Helper()
	if b != nil {
		b.close()
	}
	return newWindow(t)
}

// brokenParts lists the figures that have not loaded, and the links within the page that lead nowhere.
const brokenParts = `Promise.all([...document.images].map(
	i => (i.loading = "eager", i.decode().then(() => "", () => i.alt))))
	.then(figures => [...figures, ...[...document.querySelectorAll('a[href^="#"]:not(.close)')]
		.map(a => decodeURIComponent(a.hash.slice(1))).filter(id => !document.getElementById(id))].filter(Boolean))`

// linkedFiles checks the figures and links of the page, and lists the links' targets as seen from base.
func (b *browser) linkedFiles(base string) (names []string) {
	b.t.Helper()
	here := eval[string](b, "location.href")
	broken := eval[[]string](b, brokenParts)
	if len(broken) > 0 {
		b.t.Errorf("%s has broken figures or links: %q", here, broken)
	}
	for _, address := range eval[[]string](b, `[...new Set([...document.links].map(a => a.href.split("#")[0]))]`) {
		if strings.HasPrefix(address, "data:") {
			continue
		}
		name, isInside := strings.CutPrefix(address, base+"/")
		if !isInside || !b.exists(address) {
			b.t.Errorf("%s has a broken link to %s", here, address)
			continue
		}
		names = append(names, name)
	}
	return names
}

func (b *browser) exists(address string) bool {
	parsed, err := url.Parse(address)
	if err != nil {
		return false
	}
	if parsed.Scheme == "file" {
		_, err = os.Stat(parsed.Path)
		return err == nil
	}
	request, err := http.NewRequestWithContext(b.t.Context(), http.MethodHead, address, http.NoBody)
	if err != nil {
		return false
	}
	reply, err := http.DefaultClient.Do(request)
	return err == nil && reply.Body.Close() == nil && reply.StatusCode == http.StatusOK
}

// checkCounterexample looks at the first screen, and returns the command on it.
func (b *browser) checkCounterexample(name string) string {
	b.t.Helper()
	missing := eval[[]string](b, `[".headline", "#fix", "#steps .step", "#next", "#seed", "#command",
		'#origin a[href$="index.html"]'].filter(selector => {
			const box = document.querySelector(selector)?.getBoundingClientRect();
			return !box?.height || box.bottom > document.querySelector("main").getBoundingClientRect().bottom;
		})`)
	if len(missing) > 0 {
		b.t.Errorf("the first screen of %s lacks %q", name, missing)
	}
	return b.text("#command")
}

// markedClients names the rows of Porcupine's page that have a red mark.
const markedClients = `[...document.querySelectorAll("g:not(.hidden) > .linearization-invalid.linearization-point")]
	.map(mark => [...document.querySelectorAll('#canvas text[text-anchor="end"]')].find(row =>
		mark.y1.baseVal.value < +row.getAttribute("y") && +row.getAttribute("y") < mark.y2.baseVal.value).textContent)`

func (b *browser) checkMark(name string) {
	b.t.Helper()
	marked, text := eval[[]string](b, markedClients), b.text("h1")+b.text("h1 + p")
	isBlamed := func(phrase string) bool { return strings.Contains(text, fmt.Sprintf(phrase, marked[0])) }
	if len(marked) != 1 || !slices.ContainsFunc([]string{"the grant to %s ", "violated: %s was given "}, isBlamed) {
		b.t.Errorf("%s marks %q, and says: %s", name, marked, text)
	}
	if b.count(`nav a[href="report.html"]`) != 1 {
		b.t.Errorf("%s has no link back", name)
	}
}

var clientName = regexp.MustCompile(`\bc\d+(/\d+)?`)

// checkSameViolation wants the clients of a counterexample on Porcupine's page. The headline is empty if the page was
// reached first.
func (b *browser) checkSameViolation(name, headline string) {
	b.t.Helper()
	named := clientName.FindAllString(b.text("h1")+" "+b.text("h1 + p"), -1)
	for _, client := range clientName.FindAllString(headline, -1) {
		if !slices.Contains(named, client) {
			b.t.Errorf("%s names %q, and its counterexample is %q", name, named, headline)
		}
	}
}

// The first seed of this campaign has two expected bugs.
func TestEachExpectedBugLinksToItsOwnCounterexample(t *testing.T) {
	p := newProject(t)
	p.expect(t, "picklock run paused-holder --impl redis/getset --seeds 1-10 --out r", "1 passed")
	b, served := newWindow(t), serve(t, p.dir)
	crawl(t, p.dir, served, "index.html")
	b.visit(served+"/r/index.html", ".bugs", 1280, 800)
	links := eval[[][2]string](b, `[...document.querySelectorAll(".bugs a")].map(
		a => [a.closest("tr").cells[0].textContent, a.href])`)
	if len(links) < 2 {
		t.Fatalf("the index links to %q, want two bugs", links)
	}
	for _, link := range links {
		b.visit(link[1], `#picture[data-ready="true"]`, 1366, 650)
		if got := b.text("p.mechanism"); !strings.Contains(got, link[0]) {
			t.Errorf("the link of %s leads to %q", link[0], got)
		}
	}

	const covered = `(mark => !!mark && mark.getBoundingClientRect().bottom >
		document.querySelector("#story").getBoundingClientRect().bottom + 1)(document.querySelector(".current + .more mark"))`
	for step := range b.count("#steps .step") {
		b.press("n")
		if eval[bool](b, covered) {
			t.Errorf("the cited line of step %d is covered", step+1)
		}
	}
	b.press("t", "t")
	b.do(chromedp.Reload(), chromedp.WaitReady(chromedp.CSS(`#picture[data-ready="true"]`)))
	if got := b.text("#theme"); got != "Theme: dark" {
		t.Errorf("after a reload the served page has %q, want the dark theme", got)
	}
	b.visit(served+"/r/paused-holder", "#runs", 1280, 800) // a directory without a page of its own
}

// Either waiter of this race could be blamed. The server's order decides, and it differs between the seeds.
func TestLinksOfACampaignAndAHunt(t *testing.T) {
	p := newProject(t)
	p.expect(t, "picklock run dead-record --impl redis/getset --seeds 1-20 --out r", "1 passed")
	p.expect(t, "picklock run dead-record --impl redis/getset --seeds 9-9 --keep all --out kept/r", "seed")
	p.expect(t, "picklock hunt dead-record --impl redis/getset --find R1", "Porcupine's page: ")
	p.expect(t, "picklock hunt dead-record --impl redis/getset --find R1 --out found", "Porcupine's page: ")
	const sweep = "picklock sweep dead-record --impl redis/getset --vary latency=1ms,2ms --seeds 1-3 --kind throughput"
	p.expect(t, sweep, "sweep.html")
	p.expect(t, sweep+" --out swept", "sweep.html")
	served := serve(t, p.dir)
	for _, line := range crawl(t, p.dir, served, "index.html") {
		p.expect(t, line, "violation reproduced")
	}
	for _, out := range []string{"r", "picklock-out"} {
		dir := filepath.Join(p.dir, out)
		crawl(t, dir, "file://"+filepath.ToSlash(dir), "index.html")
	}

	b, files := newWindow(t), "file://"+filepath.ToSlash(p.dir)
	const hunted, swept = "/picklock-out/dead-record/redis-getset/seed-5/", "/picklock-out/sweep/dead-record/latency/"
	for _, test := range []struct{ page, link, target string }{
		{files + "/r/index.html", "seed 5", files + "/r/dead-record/redis-getset/seed-5/report.html"},
		{files + hunted + "report.html", "Shrunk run", files + hunted + "shrunk/report.html"},
		{files + swept + "sweep.html", "All results", files + "/picklock-out/index.html"},
		{files + swept + "sweep.html", "PDF", files + swept + "throughput.pdf"},
		{served + "/swept/sweep.html", "PNG", served + "/swept/throughput.png"},
		{served + "/swept/sweep.html", "All results", served + "/index.html"},
		{served + "/r/index.html", "All results", served + "/index.html"},
		{served + "/found/", "All results", served + "/index.html"},
		{served + "/found/", "Run before shrinking", served + "/found/report.html"},
		{served + "/", "Campaign of redis/getset in dead-record", served + "/kept/r/index.html"},
	} {
		b.visit(test.page, "body", 1280, 800)
		target := eval[string](b, fmt.Sprintf(`[...document.links].find(a => a.textContent === %q)?.href ?? ""`, test.link))
		if target != test.target {
			t.Errorf("%q on %s leads to %q, want %s", test.link, test.page, target, test.target)
		}
	}
	for page, want := range map[string]string{"/": "in r/ ● as expected", "/r/index.html": " of 20"} {
		b.visit(served+page, "main", 1280, 800)
		if text := b.text("main"); !strings.Contains(text, want) {
			t.Errorf("%s does not say %q: %s", page, want, text)
		}
	}
}

func TestAddressNamesTheStep(t *testing.T) {
	s := show(t)
	s.click("#next")
	s.click("#next")
	s.click("#previous")
	address := eval[string](s.browser, "location.hash")
	if address != "#step=1" {
		t.Errorf("two steps on and one back, the address is %q", address)
	}
	eval[bool](s.browser, `new Promise(done => {
		addEventListener("hashchange", () => done(true));
		location.hash = "step=3";
	})`)
	position := s.text("#position")
	if !strings.HasPrefix(position, "Step 3 of ") {
		t.Errorf("#step=3 leads to %q", position)
	}
}

func TestFocusSurvives(t *testing.T) {
	s := show(t)
	s.click("#tab-events")
	for _, test := range []struct{ from, key, want string }{
		{"#eventrows button", kb.Enter, "#eventrows .selected"},
		{"#detail .close", kb.Enter, "#diagram"},
		{"#kinds summary", kb.Enter, "#kinds[open] summary"},
		{"#kindlist input", kb.Escape, "#kinds:not([open]) summary"},
	} {
		s.do(chromedp.Focus(chromedp.CSS(test.from)))
		s.press(test.key)
		if s.count(test.want+":focus") != 1 {
			t.Errorf("after a key on %s, the focus is not on %s", test.from, test.want)
		}
	}
}

func TestFilterFindsASeedAndSurvivesBack(t *testing.T) {
	b, address := newWindow(t), serve(t, crowdOfRuns(t))
	b.visit(address, "#runs", 1280, 800)
	b.click(`input[value="holds"]`)
	b.do(chromedp.Focus(chromedp.CSS("#filter")), chromedp.KeyEvent("seed 12"))
	b.visit(address+"/dead-record/redis-getset/seed-5/report.html", "p", 1280, 800)
	b.do(chromedp.NavigateBack(), chromedp.WaitReady(chromedp.CSS("#runs tr[hidden]")))
	if b.seeds() != "12" || b.count(`input[value="holds"]:checked`) != 0 {
		t.Errorf("after Back it shows the seeds %q", b.seeds())
	}
}
