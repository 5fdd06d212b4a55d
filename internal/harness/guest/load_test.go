package guest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/impl"
)

const pythonLock = "class Lock:\n  def lock(self, call): pass\n  def unlock(self): pass\n"

const pythonJob = "class Job:\n  def run(self): pass\n"

const javaLock = `public static class L implements picklock.Lock {
  public L(picklock.Machine m) {}
  public boolean lock(long wait, Runnable lost) { return true; }
  public void unlock() {}
}`

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFilesThatCannotBeLoaded(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{"syntax.py", "\ndef (", `^SyntaxError: .*syntax.py, line 2`},
		{"import.py", "\nimport no_such_module", `^ModuleNotFoundError(?s:.*)import.py:2`},
		{"empty.py", "", `defines no class Lock`},
		{"typo.py", pythonLock + "  renew = True", `^Lock: unknown option "renew"; did you mean "renews"`},
		{"camel.py", pythonLock + "  cleansUp = 'yes'", `^Lock: cleansUp is 'yes': want true or false`},
		{"lease.py", pythonLock + "  lease = '1s'", `^Lock: lease is '1s': want a`},
		{"both.py", pythonLock + "  zookeeper = True\n  servers = 3", `ZooKeeper and several Servers`},
		{"waits.py", "import time\ntime.sleep(1)", `waits for a server or a timer while it loads`},
		{
			"partial.py", pythonLock + "class Odd:\n  def __repr__(self): raise OSError('no repr')\nclass B(Lock): x = Odd()",
			`^OSError: no repr`,
		},
		{"known.py", pythonLock + "  known = [{'name': 'busy-waiting', 'seed': 1}]", `^Lock: known: want a list .*"seed"`},
		{"known.js", "export const lock = () => {}, options = {known: 'busy-waiting'}", `^lock: known: want a list`},
		{"syntax.js", "\nlet (;", `^SyntaxError: .*\n.*syntax.js:2`},
		{"syntax.mjs", "\nexport (", `^SyntaxError: .*\n.*syntax.mjs:2`},
		{"require.js", "\nrequire('./missing')", `Cannot find module(?s:.*)require.js:2`},
		{"empty.js", "", `exports no function named lock`},
		{"typo.js", "export const lock = () => {}, options = {ttl: 1}", `^lock: unknown option "ttl"; known: `},
		{"nolongest.py", pythonJob + "  lease = 30", `^Job: the Job has no longest: .*\(times are in seconds\)$`},
		{"beside.py", pythonLock + pythonJob + "  lease = 30", `^Job: the Job has no longest`},
		{"beside.mjs", "export const lock = () => {}, job = () => {}, options = {lease: 3000}", `^job: .* no longest`},
		{"millis.py", pythonJob + "  lease, longest = 900000, 5", `^Job: the Job's lease is 250h0m0s: .*in seconds\)$`},
		{"text.py", pythonJob + "  lease, longest = 30, '2m'", `^Job: longest is '2m': want a number of seconds`},
		{"stop.py", pythonJob + "  lease, longest, stop = 30, 5, True", `^Job: unknown option "stop"; did you mean "stops"`},
		{"norun.py", "class Leader:\n  lease, within = 3, 9", `^Leader needs the method run`},
		{"seconds.mjs", "export const job = () => {}, options = {lease: 30, longest: 5}", `is 30ms: .*in milliseconds\)$`},
		{"nowithin.mjs", "export const leader = () => {}, options = {lease: 3000}", `^leader: the Leader has no within`},
		{"renews.mjs", "export const job = () => {}, options = {renews: true}", `^job: unknown option "renews"`},
		{"lock.ts", "", `lock.ts needs a compiler: run "npm install --save-dev typescript"`},
		{"text.mjs", "export const job = () => {}, options = {lease: '30s'}", `^job: lease is '30s': want .* milliseconds`},
		{"static.mjs", "\nimport 'absent';", `m.replace.*inside the exported function(?s:.*)static.mjs:2`},
		{"client.js", "require('iovalkey')", `'iovalkey' \(install it\)`},
		{"alias.js", "require('@/billing')", `'@/billing'\n`},
		{"Syntax.java", "\nclass {", `does not compile.*\n.*Syntax.java:2`},
		{"Two.java", "class Two { class A {" + javaLock + "} class B {" + javaLock + "} }", `^two locks are named L`},
		{"Empty.java", "package a.b; class Empty {}", `no class in it implements picklock.Lock`},
	} {
		t.Run(c.file, func(t *testing.T) {
			needRuntime(t, c.file)
			path := writeFile(t, c.file, c.text)
			launch, err := File{Path: path}.Prepare(t.Context(), t.TempDir())
			if err == nil {
				var g *Guest
				if g, err = Start(t.Context(), launch); err == nil {
					g.Close()
				}
			}
			skipOtherVersion(t, err)
			got := fmt.Sprint(err)
			if failure, is := errors.AsType[*LoadError](err); is {
				got += "\n" + failure.Detail
			}
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("want %s, got %s", c.want, got)
			}
		})
	}
}

func TestKnownDefects(t *testing.T) {
	const reason = `"it's \"é\", [later]"`
	entry := impl.KnownDefect{Name: "stuck/leaked/no-ttl", Seeds: 9, Reason: `it's "é", [later]`}
	signed := entry
	signed.Signatures, signed.Needs = "Lock: SET; TryLock: SET", "a fault"
	for _, c := range []struct {
		file, text string
		want       []impl.KnownDefect
	}{
		{"own.py", pythonLock + "  known = {'a', 'b'}", nil},
		{
			"lock.py", pythonLock + "  known = [{'name': 'stuck/leaked/no-ttl', 'seeds': 9, 'reason': " + reason + "}]",
			[]impl.KnownDefect{entry},
		},
		{
			"lock.js", "export const lock = () => {}, options = {known: [{name: 'stuck/leaked/no-ttl', seeds: 9, reason: " +
				reason + "}]}",
			[]impl.KnownDefect{entry},
		},
		{
			"A.java", `class A { @picklock.Options(known = @picklock.Known(name = "stuck/leaked/no-ttl", seeds = 9, reason = ` +
				strings.ReplaceAll(reason, "é", `\u00e9`) + ")) " + javaLock + "}",
			[]impl.KnownDefect{entry},
		},
		{
			"signed.py", pythonLock + "  known = [{'name': 'stuck/leaked/no-ttl', 'seeds': 9, " +
				"'signatures': 'Lock: SET; TryLock: SET', 'needs': 'a fault', 'reason': " + reason + "}]",
			[]impl.KnownDefect{signed},
		},
		{
			"signed.js", "export const lock = () => {}, options = {known: [{name: 'stuck/leaked/no-ttl', seeds: 9, " +
				"signatures: 'Lock: SET; TryLock: SET', needs: 'a fault', reason: " + reason + "}]}",
			[]impl.KnownDefect{signed},
		},
		{
			"B.java", `class B { @picklock.Options(known = @picklock.Known(name = "stuck/leaked/no-ttl", seeds = 9, ` +
				`signatures = "Lock: SET; TryLock: SET", needs = "a fault", reason = ` +
				strings.ReplaceAll(reason, "é", `\u00e9`) + ")) " + javaLock + "}",
			[]impl.KnownDefect{signed},
		},
	} {
		t.Run(c.file, func(t *testing.T) {
			needRuntime(t, c.file)
			launch, err := File{Path: writeFile(t, c.file, c.text)}.Prepare(t.Context(), t.TempDir())
			var g *Guest
			if err == nil {
				g, err = Start(t.Context(), launch)
			}
			if skipOtherVersion(t, err); err != nil {
				t.Fatal(err)
			}
			defer g.Close()
			if got := g.Locks[0].Entry.Known; !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestParseAction(t *testing.T) {
	got, err := parseAction("write 3 4 00ff \n")
	if want := (action{verb: "write", id: 3, number: 4, text: "\x00\xff"}); got != want || err != nil {
		t.Errorf("got %+v, %v", got, err)
	}
	for _, line := range []string{
		"", "idle", "idle x", "idle 1 2", "log 0 zz", "hello 0", "token 1 99999999999999999999",
	} {
		if a, err := parseAction(line); err == nil {
			t.Errorf("%q is read as %+v", line, a)
		}
	}
}
