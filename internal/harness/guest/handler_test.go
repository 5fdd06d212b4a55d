package guest

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

const (
	secondEnds = `^0.0s a works\n0.1s 7 works\n0.4s 7 writes 7=\["é"\]\n0.4s 7 returns \n`
	bothEnd    = secondEnds + `0.8s a writes a=\["é"\]\n0.8s a returns \n`
	userLine   = `\((job|Plain)\.\w+:\d+`
)

// handlerCases has what playHandler gives for each job of handlers.txtar.
var handlerCases = map[string]string{
	"Plain": bothEnd, "Pooled": bothEnd, "Scheduled": bothEnd, "Async": bothEnd, "Mixed": bothEnd,

	"Timer":      secondEnds + `0.4s  works\n0.6s  returns \n0.8s a writes`,
	"Exits":      `^0.0s a works\n(0.1s . returns .+\n){2}(0.6s a works\n){2}`,
	"Races":      `a=1\n.*a=2\n.*a=3\n`,
	"Unstorable": `refused: m.store takes only JSON values.*` + userLine,
	"Holds":      `asserted: \n`,
	"Asserts":    `AssertionError.*too many.*` + userLine,
	"Denies":     `it returned false`,
	"Misspelled": `refused: the invariant .*(NameError|ReferenceError|NullPointerException).*` + userLine,
	"Counts":     `refused: the invariant returned a value of type (int|number)`,
	"Hasty":      `refused: .*await each access`,
	"Undeclared": `refused: .*an invariant that is not declared`,
	"Incomplete": `refused: .*with the method refund`,
}

func TestHandlers(t *testing.T) {
	root := unpack(t, "handlers.txtar")
	for _, file := range []string{"job.py", "job.cjs", "Plain.java"} {
		t.Run(file, func(t *testing.T) {
			for _, l := range start(t, prepare(t, File{Path: filepath.Join(root, file)})).Locks {
				name := strings.TrimPrefix(path.Base(l.Entry.Name), "job")
				if name == "Job" {
					continue
				}
				want, first, second := handlerCases[name], playHandler(t, l), playHandler(t, l)
				if want == "" || !regexp.MustCompile(want).MatchString(first) || second != first {
					t.Errorf("%s: want %s twice (equal: %t), got:\n%s", name, want, first == second, first)
				}
			}
		})
	}
}

// playHandler has two threads of one process make overlapping calls. Each line names the input of its call.
func playHandler(t *testing.T, l Lock) string {
	t.Helper()
	scenario, err := scenarios.Parse("case.yaml", []byte("name: case\nclients: 2\nlock: {lease: 1s}\nprogram:\n"+
		"  c1: [run 800ms, wait 500ms, run 1s]\n  c1/2: [wait 100ms, run 300ms as refund 7, wait 500ms, run 1s]\n"+
		"  c2: [wait 1s]\nheal: 1s\nuntil: 3s\n"))
	if err != nil {
		t.Fatal(err)
	}
	setup := setupOf((*runner.Locks)(nil).With(l.Entry), l, scenario, 1)
	setup.Trace = sim.Full
	outcome, err := runner.Finish(t, setup)
	if err != nil || outcome.Err != nil {
		t.Fatal(l.Entry.Name, err, outcome)
	}
	var text strings.Builder
	for _, e := range outcome.Timeline.Events {
		switch at := fmt.Sprintf("%.1fs %s", e.Time.Seconds(), e.Keys); {
		case e.F == history.Unsupported:
			fmt.Fprintln(&text, "refused:", e.Error)
		case e.F == history.Asserted:
			fmt.Fprintln(&text, "asserted:", e.Error)
		case e.Node != "c1":
		case e.F == history.Acquire && e.Type == history.OK:
			fmt.Fprintln(&text, at, "works")
		case e.F == history.Access && e.Accepted:
			fmt.Fprintln(&text, at, "writes", e.Key+"="+e.Value)
		case e.F == history.Return:
			fmt.Fprintln(&text, at, "returns", e.Error)
		}
	}
	return fmt.Sprint(text.String(), outcome.Hash)
}

const timedJob = pythonJob + "  lease, longest = 9, 1\n  "

func TestWrongHandlerDeclarations(t *testing.T) {
	const (
		node = "export const job = () => {}, options = {lease: 900, longest: 9, "
		java = ") public class A implements picklock.Handler { public A(picklock.JobMachine m) {} }"
	)
	for _, c := range []struct{ file, text, want string }{
		{"flat.py", timedJob + "calls = ('run', 'a')", "entry 1 of calls is not a call"},
		{"set.py", timedJob + "calls = {('run',)}", "calls is not a list"},
		{"missing.py", timedJob + "calls = [('pay', 'a')]", "calls names 'pay': define a method"},
		{"arity.py", timedJob + "calls = [('run', 'a')]", "cannot call run('a'): too many"},
		{"invariant.py", timedJob + "concurrent = True\n  def invariant(self, m): pass", "cannot call invariant(): missing"},
		{"fenced.py", timedJob + "fenced = True", "fenced and has no invariant"},
		{"typo.py", timedJob + "concurent = True", `did you mean "concurrent"`},
		{"flat.mjs", node + "calls: ['pay', 'a']}", "want an entry point and its inputs"},
		{"object.mjs", node + "calls: [['pay', {}]]}", "want an entry point and its inputs"},
		{"empty.mjs", node + "calls: [[]]}", "want an entry point and its inputs"},
		{"invariant.mjs", node + "invariant: true}", "invariant is not a function"},
		{"A.java", `@picklock.Options(calls = "pay a"` + java, "needs the public method pay(String)"},
	} {
		t.Run(c.file, func(t *testing.T) {
			g, err := Start(t.Context(), prepare(t, File{Path: writeFile(t, c.file, c.text)}))
			if skipOtherVersion(t, err); err == nil {
				g.Close()
			}
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %s", err, c.want)
			}
		})
	}
}

func TestOwnMembersDeclareNoHandler(t *testing.T) {
	text := timedJob + "calls, concurrent, fence = [], 4, True\n  def check(self): 1/0\n  def run_all(self): 1/0"
	s := start(t, prepare(t, File{Path: writeFile(t, "job.py", text)}))
	if got := s.Locks[0].Entry.Guarantees.Job; got != (impl.Job{Longest: got.Longest}) || len(s.Warnings) != 1 {
		t.Errorf("got %+v and the warnings %q, want a plain job and a warning about concurrent", got, s.Warnings)
	}
}
