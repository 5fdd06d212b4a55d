package browser

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

var shots = flag.String("shots", "", "folder into which pages and plots are drawn for a person to look at")

// patience is how long a browser may take; a test never waits for it to pass.
const patience = 90 * time.Second

// browser is one window of a real browser that shows a page.
type browser struct {
	t     testing.TB
	ctx   context.Context
	close context.CancelFunc
}

// TestMain ends the browser that the tests have started.
func TestMain(m *testing.M) {
	code := m.Run()
	if started {
		_, stop := chromium()
		stop()
	}
	os.Exit(code)
}

// findChromium skips without a browser, but fails where CI must have one.
func findChromium(t testing.TB) string {
	t.Helper()
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	if os.Getenv("CI") == "true" {
		t.Fatal("no chromium: install it, the pages must be looked at")
	}
	t.Skip("no chromium: the page is not opened in a browser")
	return ""
}

// program is the browser that findChromium has found, and started says that it runs.
var (
	program string
	started bool
	// starting keeps parallel tests from launching it twice.
	starting sync.Mutex
)

// chromium is the one browser of all tests; each test has a window of its own in it.
var chromium = sync.OnceValues(func() (context.Context, context.CancelFunc) {
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.NoSandbox, chromedp.Flag("hide-scrollbars", false), chromedp.ExecPath(program),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
		chromedp.Flag("disable-back-forward-cache", true), // or Back would have no load to wait for
	)
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, cancel := chromedp.NewContext(allocator)
	return ctx, func() { cancel(); stop() }
})

// newWindow opens an empty window.
func newWindow(t testing.TB) *browser {
	t.Helper()
	starting.Lock()
	defer starting.Unlock()
	program = findChromium(t)
	root, _ := chromium()
	started = true
	if err := chromedp.Do(root); err != nil { // starts it, so that its end is not the end of the first window
		t.Fatal(err)
	}
	ctx, closeWindow := chromedp.NewContext(root)
	t.Cleanup(closeWindow)
	ctx, cancel := context.WithTimeout(ctx, patience)
	t.Cleanup(cancel)
	return &browser{t: t, ctx: ctx, close: closeWindow}
}

// visit goes to a page and waits until it has an element.
func (b *browser) visit(address, ready string, width, height int) {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(int64(width), int64(height)), chromedp.Navigate(address),
		chromedp.WaitReady(chromedp.CSS(ready)))
	b.settle()
}

// open shows the page of a run in a window of its own.
func open(t testing.TB, path string, width, height int) *browser {
	t.Helper()
	b := newWindow(t)
	b.visit("file://"+filepath.ToSlash(path), `#picture[data-ready="true"]`, width, height)
	return b
}

func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, actions...); err != nil {
		b.t.Fatal(err)
	}
}

// settle waits until what was asked for has been painted.
func (b *browser) settle() {
	b.t.Helper()
	eval[bool](b, `new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))`)
}

// eval evaluates an expression of the page; a promise is waited for.
func eval[T any](b *browser, expression string) T {
	b.t.Helper()
	return get(b, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
}

// get runs one action for its value.
func get[T any](b *browser, action chromedp.Action[T]) T {
	b.t.Helper()
	value, err := chromedp.Run(b.ctx, action)
	if err != nil {
		b.t.Fatal(err)
	}
	return value
}

// count counts elements.
func (b *browser) count(selector string) int {
	b.t.Helper()
	return eval[int](b, fmt.Sprintf("document.querySelectorAll(%q).length", selector))
}

// text is the text of an element.
func (b *browser) text(selector string) string {
	b.t.Helper()
	return eval[string](b, fmt.Sprintf("document.querySelector(%q).textContent", selector))
}

// texts lists the texts of elements.
func (b *browser) texts(selector string) []string {
	b.t.Helper()
	return eval[[]string](b, fmt.Sprintf("[...document.querySelectorAll(%q)].map(e => e.textContent)", selector))
}

// press presses keys.
func (b *browser) press(keys ...string) {
	b.t.Helper()
	for _, key := range keys {
		b.do(chromedp.KeyEvent(key))
	}
	b.settle()
}

// click clicks into the middle of an element, as a mouse does.
func (b *browser) click(selector string) {
	b.t.Helper()
	b.do(chromedp.Click(chromedp.CSS(selector)))
	b.settle()
}

// picture draws what the window shows, if somebody wants to see it.
func (b *browser) picture(name string) {
	b.t.Helper()
	if *shots == "" {
		return
	}
	if err := os.WriteFile(filepath.Join(*shots, name+".png"), get(b, chromedp.CaptureScreenshot()), 0o666); err != nil {
		b.t.Fatal(err)
	}
}
