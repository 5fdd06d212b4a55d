package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf16"

	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// resave returns text as some editor might save it.
func resave(text string, random *rand.Rand) []byte {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	ending := pick("\n", "\r\n", "\r")
	var b strings.Builder
	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		b.WriteString(pick("", "", "", ending, " \t"+ending) + line + pick("", "", "  ", "\t") + ending)
	}
	text = strings.TrimSuffix(b.String(), ending) + pick("", ending, ending+ending)
	order := []binary.AppendByteOrder{nil, binary.LittleEndian, binary.BigEndian}[random.IntN(3)]
	if order == nil {
		return []byte(pick("", "\ufeff") + text)
	}
	var encoded []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		encoded = order.AppendUint16(encoded, unit)
	}
	return encoded
}

func fixture(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestReadersIgnoreEncodingAndSpacing(t *testing.T) {
	long.ForChange(t)
	readHistory := func(name string) (any, error) {
		r, _, err := new(cli.HistoryReader).Read(nil, name)
		if err == nil { // without the line of each event, which blank lines change
			r = &foreign.Recording{History: r.History, Format: r.Format, Object: r.Object, Assumed: r.Assumed}
		}
		return r, err
	}
	stored := func(name string) string { return fixture(t, "stored/f77446a/"+name) }
	scenario := fixture(t, "stored/277a72d/gate.yaml")
	for name, test := range map[string]struct {
		text string
		read func(name string) (any, error)
	}{
		"scenario.yaml": {strings.Replace(scenario, "Three", "Três 🔒", 1), func(name string) (any, error) {
			s, err := scenarios.Load(name)
			return cmp.Or(s, &scenarios.Scenario{}).YAML(), err
		}},
		"replay.txt": {stored("run/replay.txt"), func(name string) (any, error) {
			r, _, err := search.Files{}.ReadReplay(name)
			return r, err
		}},
		"shrunk.txt": {fixture(t, "stored/277a72d/run/shrunk/shrunk.txt"), func(name string) (any, error) {
			s, err := search.Files{}.ReadScript(name)
			if err == nil {
				s.Scenario.AsFile()
			}
			return s, err
		}},
		"faults.txt": {"# two faults\ncrash c1 at 1s\npause c2 for 2s on c2 after GET #2\n", func(name string) (any, error) {
			text, _ := os.ReadFile(name)
			return faults.ParseTemplates(string(text), time.Second)
		}},
		"trace.jsonl": {fixture(t, "run/trace.jsonl"), func(name string) (any, error) {
			return traceOf(new(source.LockSource), name)
		}},
		"history.jsonl": {stored("run/history.jsonl"), readHistory},
		"history.edn":   {"; é\n[{:process 0 :type :invoke\n:f :lock}\n{:process 0 :type :ok :f :lock}]\n", readHistory},
		"history.json":  {"[\n{\"process\":0,\n\"type\":\"invoke\",\"f\":\"lock\"\n}]\n", readHistory},
		"history.txt":   {"0\t:invoke\t:acquire\tnil\n0\t:fail\t:acquire\tnil\t:timeout\n", readHistory},
	} {
		t.Run(name, func(t *testing.T) {
			file, random := filepath.Join(t.TempDir(), name), rand.New(rand.NewPCG(1, 1))
			read := func(text []byte) any {
				if err := os.WriteFile(file, text, 0o600); err != nil {
					t.Fatal(err)
				}
				got, err := test.read(file)
				if err != nil {
					t.Fatalf("%v in %.300q", err, text)
				}
				return got
			}
			want := read([]byte(test.text))
			for range 40 {
				if text := resave(test.text, random); !reflect.DeepEqual(read(text), want) {
					t.Fatalf("the result differs for %.300q", text)
				}
			}
		})
	}
}

func TestDecodingByteByByte(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		text := resave("a é\n🔒\nb\n", random)
		whole, _ := io.ReadAll(textfile.NewReader(bytes.NewReader(text)))
		got, err := io.ReadAll(iotest.OneByteReader(textfile.NewReader(iotest.OneByteReader(bytes.NewReader(text)))))
		if err != nil || !bytes.Equal(got, whole) || strings.Join(strings.Fields(string(got)), "") != "aé🔒b" {
			t.Fatalf("%q is read as %q and as %q (%v)", text, got, whole, err)
		}
	}
}

func TestScenarioSpellings(t *testing.T) {
	const crash, rows = "crash c1 on c1 after SET", "implementations:\n  redis/getset:\n    "
	for written, want := range map[string]string{
		"until: 200 ms":                     "until: 200ms",
		"lock:\n\u00a0\u00a0lease:\u00a03s": "lease: 3s",
		"until: 200MS":                      "until: 200ms",
		"until: 1min":                       "until: 1m",
		"until: 1,5s": `error: x:4:8: until: duration "1,5s": want a number with a unit, ` +
			`such as 500ms or 1.5s`,
		"network: 1..2ms":           "network: 1ms..2ms",
		"network: 1 ms .. 3 ms":     "network: 1ms..3ms",
		"network: 0.1...9 leases":   "is ambiguous",
		"retries: 010":              "retries: 10",
		"server: ZooKeeper":         "server: zookeeper",
		"differ: {c1: {n: 010}}":    `"010"`,
		"until: &t 2s\ngrace: *t":   "grace: 2s",
		"grace: *t":                 `error: x:4:8: alias "t" has no anchor`,
		"---\n# no second document": "[lock for 2s, work 1ms..5ms, unlock, repeat 2]",

		"faults: " + crash + " #2 # twice":               crash + " #2\n",
		"faults: " + crash + " # 2nd try":                crash + "\n",
		"faults: " + crash + "\n#2 is a comment":         crash + "\n",
		"faults: crash c1 on c1\n  after SET #2":         crash + " #2\n",
		"faults:\n- " + crash + " #3\n- crash c2 at 1 s": crash + " #3\n  crash c2 at 1s\n",
		"faults: [crash c1 at 1s, crash c2 ta 1s]":       "error: x:4:35: fault:",
		"faults: |\n\n  crash c2 ta 1s":                  "error: x:6:12: fault:",
		rows + "faults: []":                              `    faults: ""`,
		rows + "allow: [herd, deadlock, leaks]":          "allow: [herd, deadlock, leaks]",
		rows + "allow: []":                               "allow: []",
		rows + "allow: [peace]":                          `error: x:6:13: allow "peace"`,
		"about: " + strings.Repeat("[", 1000):            "nested more than 100 deep",
	} {
		const base = "name: x\nclients: 2\nprogram: {Others: [Lock for 2 s, Work 1 .. 5 ms, UNLOCK, Repeat 2]}\n"
		s, err := scenarios.Parse("x", []byte(base+written+"\n"))
		got := fmt.Sprint("error: ", err)
		if err == nil {
			got = string(s.YAML())
		}
		if !strings.Contains(got, want) {
			t.Errorf("%.60q: want %q in\n%s", written, want, got)
		}
	}
}

func TestHugeFilesAreRefused(t *testing.T) {
	huge := filepath.Join(t.TempDir(), "huge.jsonl")
	if err := cmp.Or(os.WriteFile(huge, nil, 0o600), os.Truncate(huge, textfile.MaxHistory()+1)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, command := range [][]string{
		{"run"}, {"replay"}, {"check"}, {"plot"}, {"convert"}, {"replay", huge, "--against"},
	} {
		var out strings.Builder
		code := execute(t.Context(), append(command, huge), streams{out: &out, err: &out})
		if code != cli.ExitUsage ||
			!regexp.MustCompile(`^.*larger than the limit of \d+ MiB.*\n$`).MatchString(out.String()) {
			t.Errorf("%v: exit %d: %s", command, code, &out)
		}
	}
	if _, err := io.ReadAll(textfile.Limit(strings.NewReader("four"), 3)); err == nil {
		t.Error("a stream beyond its limit was truncated silently")
	}
}

func TestChangedHashOfTheSameVersionIsNondeterminism(t *testing.T) {
	defer func(version string) { thisVersion = version }(thisVersion)
	file := filepath.Join(t.TempDir(), "replay.txt")
	for version, want := range map[string]int{"v1.0.0": cli.ExitNotDeterministic, "v1.0.0+dirty": cli.ExitViolation} {
		thisVersion = version
		text := strings.NewReplacer("devel", version, "hash 6", "hash 0").Replace(fixture(t, "stored/f77446a/run/replay.txt"))
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := execute(t.Context(), []string{"replay", file}, streams{out: io.Discard, err: io.Discard}); got != want {
			t.Errorf("%s: exit %d, want %d", version, got, want)
		}
	}
}

// TestRealHistories checks histories that other projects recorded, which cannot be redistributed here.
func TestRealHistories(t *testing.T) {
	dir := os.Getenv("PICKLOCK_HISTORIES")
	if dir == "" {
		t.Skip("PICKLOCK_HISTORIES does not name a directory with the histories in testdata/README.md")
	}
	for file, want := range map[string]string{
		"knossos-etcd-mutex.edn": `563 operations.*holds +mutual-exclusion +132 .*violated +linearizability`,
		"atlasdb-lock.json":      `1405 operations.* 4 locks.*holds +mutual-exclusion +54 `,
	} {
		var out strings.Builder
		execute(t.Context(), []string{"check", filepath.Join(dir, file), "--model", "mutex"}, streams{out: &out, err: &out})
		if !regexp.MustCompile("(?s)" + want).MatchString(out.String()) {
			t.Errorf("%s: want %s in\n%s", file, want, &out)
		}
	}
	for kind, violated := range map[string]bool{"good": false, "bad": true} {
		files, _ := filepath.Glob(filepath.Join(dir, "knossos", kind, "*.edn"))
		if len(files) == 0 {
			t.Errorf("%s has no %s histories of Knossos", dir, kind)
		}
		for _, file := range files {
			var out strings.Builder
			code := execute(t.Context(), []string{"check", file}, streams{out: &out, err: &out})
			if (code == cli.ExitViolation) != violated || code == cli.ExitUsage {
				t.Errorf("exit code %d: %s", code, &out)
			}
		}
	}
}
