package guest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// nodeActions constructs a subject on a traced machine, calls it and cancels the call.
func nodeActions(t *testing.T, g *Guest, d *declaration) []action {
	t.Helper()
	construct, method := "new", "lock"
	if d.kind != lockKind {
		construct, method = "new"+string(d.kind), map[kind]string{jobKind: "run", leaderKind: "lead"}[d.kind]
	}
	events := []event{
		newEvent("boot", 0, "0", "c0", "1", "1"),
		newEvent(construct, 1, encode(d.name), "1000000", "1", "redis:6379", encode("job")),
	}
	if !strings.HasSuffix(d.name, "Construct") {
		events = append(events, newEvent("call", 2, "1", method, "-1", "1000000", "1", encode("job")),
			newEvent("cancel", 2, "now"))
	}
	actions, err := g.offstage(events...)
	if err != nil {
		t.Fatal(err)
	}
	return actions
}

// nodeStages throw in the second line of their file, with a cause from the first that leads back to the error.
const nodeStages = `class Declined extends Error {}; const cause = new RangeError('limit');
const fail = () => { throw cause.cause = new Declined('no luck', { cause }); };
const stages = {
  Construct: fail,
  Call: () => fail,
  Background: () => () => void setImmediate(fail),
  Rejection: () => () => void Promise.resolve().then(fail),
  Stop: () => ({ signal }) => new Promise(() => signal.addEventListener('abort', fail)),
};
for (const [name, make] of Object.entries(stages)) {
  exports['job' + name] = Object.assign(() => make(), { lease: 1000, longest: 1000 });
  exports['leader' + name] = Object.assign(() => make(), { lease: 1000, within: 3000 });
  if (name !== 'Call') exports['lock' + name] = () => ({ lock: make(), unlock() {} });
}
`

func TestNodeErrorsOfEachStage(t *testing.T) {
	const text = `^Declined: no luck( \(unhandled rejection\))?; caused by RangeError: limit \(app.cjs:1\)`
	wantRefusal(t, writeFile(t, "app.cjs", nodeStages+"fail();"), text)
	s := start(t, prepare(t, File{Path: writeFile(t, "app.cjs", nodeStages)}))
	for _, d := range s.declarations {
		reports := slices.DeleteFunc(nodeActions(t, s.Guest, d), func(a action) bool {
			return a.verb != "raised" && (a.verb != "abort" || a.word == "exit")
		})
		if len(reports) != 1 || !regexp.MustCompile(text+"$").MatchString(reports[0].text) ||
			lockcode.Parse(reports[0].detail)[0].Line != 2 {
			t.Errorf("%s reports %+v", d.name, reports)
		}
	}
}

func TestNodeActions(t *testing.T) {
	for name, c := range map[string]struct{ call, want string }{
		"rejection without a stack": {`Promise.reject('text')`, `abort Error: 'text' \(unhandled rejection\) \(app.cjs:2`},
		"value without a text":      {`throw Object.create(null)`, `raised Uncaught: .*\nreturn`},
		"much output": {
			`for (let i = 0; i < 99; i++) console.log('x'.repeat(1 << 15))`,
			`idle \n(log x+\n){2}log \(further output omitted\)\nreturn`,
		},
	} {
		text := "exports.options = { lease: 1000, longest: 1000 };\nexports.job = () => () => { " + c.call + " };"
		s := start(t, prepare(t, File{Path: writeFile(t, "app.cjs", text)}))
		var got strings.Builder
		for _, a := range nodeActions(t, s.Guest, s.declarations[0]) {
			fmt.Fprintf(&got, "%s %.80s%s\n", a.verb, a.text, stackEnds(a.detail))
		}
		if !regexp.MustCompile(c.want).MatchString(got.String()) {
			t.Errorf("%s: want %s, got:\n%s", name, c.want, &got)
		}
	}
}

func TestNodeUnmatchedReplacement(t *testing.T) {
	s := start(t, prepare(t, File{Path: writeFile(t, "app.cjs", `exports.options = { lease: 1000, longest: 1000 };
exports.job = (m) => { m.replace('pg'); m.replace('gp'); return require('pg/client').run; };
exports.jobWaits = async (m) => { m.replace('later'); await new Promise(() => {}); };`)}))
	err := s.Rehearse()
	if err != nil || len(s.Warnings) != 1 || !strings.HasPrefix(s.Warnings[0], `m.replace("gp") (app.cjs:2)`) {
		t.Errorf("got %v and the warnings %q", err, s.Warnings)
	}
}

func TestNodeUnawaitedRequestIsCited(t *testing.T) {
	root := withNodeLibraries(t, writeTree(t, map[string]string{"job.cjs": `const { Redis } = require('ioredis');
exports.options = { lease: 1000, longest: 1000 };
exports.job = (m) => () => void new Redis(m.url).set('key', 'value', 'bogus');`}))
	got := playJob(t, start(t, prepare(t, File{Path: root + "/job.cjs"})).Locks[0], "run 100ms", "")
	if !regexp.MustCompile(`\(reply to SET\) \(unhandled rejection\).*\n.*job.cjs:3\n`).MatchString(got) {
		t.Errorf("the stack does not begin at the request:\n%s", got)
	}
}
