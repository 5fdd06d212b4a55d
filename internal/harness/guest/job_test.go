package guest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// jobCases name a job or a loop of jobs.txtar. A file that has none of that name leaves the case out.
var jobCases = []struct{ name, program, fault, want string }{
	{"Plain", "run 800ms", "", `^done\n--\n0.0s acquire ok.*\n0.8s return(?s:.*)"billing\.\w+"`},
	{
		"Plain", "run 800ms and fail", "",
		`^--\n0.0s acquire ok.*\n0.4s return .*Work(Error|Exception): the work has failed`,
	},
	{"Async", "run 800ms", "", `^done\n--\n0.0s acquire ok.*\n0.8s return`},
	{"Async", "run 800ms and fail", "", `^--\n0.0s acquire ok.*\n0.4s return .*WorkError`},
	{"Async", "run 800ms, run 100ms", "cancel caller of c1 at 200ms", `^done\n--\n(?s:.*)0.2s return(?s:.*)0.3s return`},
	{
		"Interruptible", "run 800ms, run 100ms", "cancel caller of c1 at 200ms",
		`^done\n--\n(?s:.*)0.2s return(?s:.*)0.3s return`,
	},
	{"Offloaded", "run 800ms", "", `^--\n0.0s acquire ok.*\n0.8s return`},
	{"Stops", "run 800ms", "", `^--\n0.0s acquire ok.*\n0.3s lost.*\n0.3s return`},
	{"AsyncStops", "run 800ms", "", `^--\n0.0s acquire ok.*\n0.3s lost.*\n0.3s return`},
	{"Undeclared", "run 800ms", "", `^--\n0.0s acquire ok.*\n0.8s return`},
	{"Skips", "run 800ms", "", `^--\n0.0s return.*taken.*\n0.0s acquire fail`},
	{"Misspelled", "run 800ms", "", `abort info .* panic (NameError|ReferenceError)`},
	{"Missing", "run 800ms", "", `unsupported .*m.replace\(.absent.\)`},
	{"Exits", "run 100ms, run 100ms", "", `^(call 1\nthe process exits: .*\n){2}--\n(?s:.*)0.1s acquire ok`},
	{"Files", "run 100ms, run 100ms", "", `^0 old\n1 old\+\n--`},
	{
		"Resigns", "loop", "cancel caller of c1 at 250ms",
		`^resigned\n--\n(.*duty.*\n){3}.*fault.*\n0.\ds stop.*\n0.\ds return`,
	},
	{"Cancelled", "loop", "cancel caller of c1 at 250ms", `^--\n(.*duty.*\n){3}.*fault.*\n0.\ds stop.*\n0.\ds return`},
	{
		"AsyncResigns", "loop", "cancel caller of c1 at 250ms",
		`^resigned\n--\n(.*duty.*\n){3}.*fault.*\n0.\ds stop.*\n0.\ds return`,
	},
	{"Crashes", "loop", "", `^(began\nthe process exits: .*\n){2}`},
}

func TestJobs(t *testing.T) {
	root := unpack(t, "jobs.txtar")
	t.Chdir(root)
	for _, file := range []string{"job.py", "job.cjs", "Jobs.java"} {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: file}))
			unused := map[string]bool{}
			for _, l := range s.Locks {
				unused[l.Entry.Name] = true
			}
			delete(unused, "python/Job") // these two are only base classes
			delete(unused, "python/Leader")
			for _, c := range jobCases {
				named := regexp.MustCompile(`/(job|leader)?` + c.name + `$`)
				i := slices.IndexFunc(s.Locks, func(l Lock) bool { return named.MatchString(l.Entry.Name) })
				if i < 0 {
					continue
				}
				delete(unused, s.Locks[i].Entry.Name)
				t.Run(c.name, func(t *testing.T) {
					first, second := playJob(t, s.Locks[i], c.program, c.fault), playJob(t, s.Locks[i], c.program, c.fault)
					if !regexp.MustCompile(c.want).MatchString(first) || second != first {
						t.Errorf("want %s twice, got:\n%s\nand:\n%s", c.want, first, second)
					}
				})
			}
			if len(unused) > 0 {
				t.Errorf("no case has run %v", unused)
			}
			state, _ := os.ReadFile("state")
			if _, err := os.Stat("job.pid"); string(state) != "old\n" || err == nil {
				t.Errorf("a job has changed the real files: state is %q, job.pid gives %v", state, err)
			}
		})
	}
}

// playJob has c1 run a program, and c2 do so later. It returns c1's transcript, the files of the evidence and the hash.
func playJob(t *testing.T, l Lock, program, fault string) string {
	t.Helper()
	const layout = "name: case\nclients: 2\nlock: {lease: 1s}\nprogram: {c1: [%s], c2: [wait 2s, %[1]s]}\n" +
		"heal: 1s\nuntil: 4s\nfaults: %q\n"
	scenario, err := scenarios.Parse("case.yaml", fmt.Appendf(nil, layout, program, fault))
	if err != nil {
		t.Fatal(err)
	}
	setup := setupOf((*runner.Locks)(nil).With(l.Entry), l, scenario, 1)
	setup.Trace = sim.Full
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	evidence, err := json.Marshal(outcome.Evidence)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.TrimPrefix(transcript(outcome), "\n")
	for _, path := range slices.Compact(regexp.MustCompile(`/[^"]+\.(py|cjs|java)`).FindAllString(string(evidence), -1)) {
		text += fmt.Sprintf("%q ", filepath.Base(path))
	}
	return fmt.Sprint(text, outcome.Hash)
}

func TestApplicationLineIsCited(t *testing.T) {
	const lock, app = "/v/site-packages/redis/lock.py", "/v/site-packages/app/tasks.py"
	for stack, want := range map[string]string{
		lock + " /billing.py /job.py":            "/billing.py",
		lock + " /job.py":                        "/job.py",
		lock + " " + app + " /job.py":            app,
		"/node_modules/redlock/a.js /billing.js": "/billing.js",
		"/node_modules/redlock/a.js":             "/node_modules/redlock/a.js",
		lock:                                     lock,
	} {
		var frames []runtime.Frame
		for file := range strings.FieldsSeq(stack) {
			frames = append(frames, runtime.Frame{File: file})
		}
		if got := fromApplication(frames, "job.py")[0].File; got != want {
			t.Errorf("%s cites %s, want %s", stack, got, want)
		}
	}
}

func TestRehearse(t *testing.T) {
	root := unpack(t, "jobs.txtar")
	for file, imported := range map[string]string{"job.py": "billing.py", "job.cjs": "billing.cjs"} {
		s := start(t, prepare(t, File{Path: filepath.Join(root, file)}))
		err := s.Rehearse()
		if err != nil || !slices.ContainsFunc(s.Sources, func(path string) bool { return filepath.Base(path) == imported }) {
			t.Errorf("%s: got %v and the sources %q", file, err, s.Sources)
		}
	}
	path := writeFile(t, "job.py", pythonJob+"  lease, longest = 9, 1\n  def __init__(self, m): import absent")
	err := start(t, prepare(t, File{Path: path})).Rehearse()
	if !regexp.MustCompile(`^ModuleNotFoundError.*m.replace\("absent"\).*\(job.py:4\)$`).MatchString(fmt.Sprint(err)) {
		t.Errorf("a job that cannot be constructed gives %v", err)
	}
}

func TestApplicationClassesBesideALock(t *testing.T) {
	for file, text := range map[string]string{
		"lock.py":  pythonLock + "class Job:\n  name = 'a record, with nothing to call'\n",
		"lock.mjs": "export const lock = () => {}, job = {}, jobs = () => {};",
	} {
		if s := start(t, prepare(t, File{Path: writeFile(t, file, text)})); len(s.Locks) != 1 {
			t.Errorf("%s has %d locks, want 1", file, len(s.Locks))
		}
	}
}
