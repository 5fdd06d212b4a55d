// Package sample has what tests of reports compare with: histories in which known things are to be found, and golden
// files.
package sample

import (
	"bytes"
	"embed"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

//go:embed histories
var histories embed.FS

// Example is a history from testdata with what was found in it.
type Example struct {
	Name     string
	History  *history.History
	Verdicts []checker.Verdict
	Findings []mechanism.Finding
}

// Read reads and judges a history from testdata.
func Read(t testing.TB, name string) Example {
	t.Helper()
	f, err := histories.Open("histories/" + name + ".jsonl")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	h, err := history.Decode(f)
	if err != nil {
		t.Fatal(err)
	}
	plain := h.Header.Implementation == "redis/getset"
	queue := strings.HasPrefix(h.Header.Implementation, "zk/")
	options := checker.Options{
		Guarantees: checker.Guarantees{
			Reentrant: plain || queue, Fenced: !plain && !queue, Leased: !plain && !queue, Fair: queue,
			Renewed: h.Header.Implementation == "renewing",
		},
		LivenessBound: time.Second, Overtakes: 20,
	}
	tl := checker.NewTimeline(&h)
	verdicts := checker.CheckTimeline(tl, options)
	return Example{Name: name, History: &h, Verdicts: verdicts, Findings: mechanism.Find(tl, verdicts)}
}

// All lists all histories in testdata.
func All(t testing.TB) []Example {
	t.Helper()
	files, err := histories.ReadDir("histories")
	if err != nil {
		t.Fatal(err)
	}
	var all []Example
	for _, file := range files {
		all = append(all, Read(t, strings.TrimSuffix(file.Name(), ".jsonl")))
	}
	return all
}

// Finding is what explains a violation, nil if nothing does.
func (x *Example) Finding(p checker.Property, v checker.Violation) *mechanism.Finding {
	for i := range x.Findings {
		if f := &x.Findings[i]; f.Property == p && cmp.Equal(f.Violation, v) {
			return f
		}
	}
	return nil
}

// Trace is a trace that fits the beginning of a history: c1 asks, the server makes the record, the answer comes;
// then the machine crashes and a reply is lost.
const Trace = `{"index":1,"time":1000000,"kind":"timer","from":"c1","text":"timer"}
{"index":2,"time":1000000,"kind":"send","from":"c1","to":"redis","cause":1,"text":"SETNX job x"}
{"index":3,"time":2000000,"kind":"deliver","from":"c1","to":"redis","cause":2,"skew":5000000000,"text":"SETNX job x"}
{"index":4,"time":2000000,"kind":"send","from":"redis","to":"c1","cause":3,"skew":5000000000,"text":"\":1\\r\\n\""}
{"index":5,"time":3000000,"kind":"deliver","from":"redis","to":"c1","cause":4,"text":"\":1\\r\\n\""}
{"index":6,"time":4000000,"kind":"node","from":"c1","cause":5,"text":"crashed, its peers see a reset"}
{"index":7,"time":4000000,"kind":"send","from":"redis","to":"c1","cause":6,"skew":5000000000,"text":"\":2\\r\\n\""}
{"index":8,"time":5000000,"kind":"drop","from":"redis","to":"c1","cause":7,"text":"\":2\\r\\n\": nobody takes it"}
`

var rewrite = flag.Bool("rewrite", false, "write files of expected results anew")

// Golden compares with a file in testdata, or writes it.
func Golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, got, 0o666); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v; to write it, run the test with -rewrite", err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s differs; if that is meant, run the test with -rewrite:\n%s", path, cmp.Diff(string(want), string(got)))
	}
}

// Rewrite reports whether files of expected results are to be written anew.
func Rewrite() bool { return *rewrite }
