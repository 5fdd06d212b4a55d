package ci

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// example is a campaign with a row of each kind.
func example() *Campaign {
	first := tally.First{Seed: 5}
	return &Campaign{
		Schema: Schema, Version: "v1.2.3", Complete: true, Result: "differs", ExitCode: 3,
		Seeds: 110, AllSeeds: 150,
		Hash: "00c0ffee00c0ffee", Passed: 1, Failed: 3, LeftOut: 1,
		Rows: []Row{
			{
				Scenario: "dead-record", Implementation: "redis/getset-repaired", Transport: "direct", Result: "as expected",
				Passed: true, Seeds: "1-50", Wanted: 50, Ran: 50, Hash: "0000000000000001",
				File:       "scenarios/library/dead-record.yaml",
				Properties: []tally.Property{{Property: "mutual-exclusion", Holds: 50}, {Property: "order", Skipped: 50}},
				Faults:     []tally.Fault{{Text: "crash c1 on c1 after SETNX", Planned: 50, Struck: 48}},
				Problems:   []Problem{{Kind: "ended-early", Severity: Note, Text: "the budget ended after 50 of 60 seeds"}},
			},
			{
				Scenario: "mine", Implementation: "redis/mine", Transport: "wire", Result: "differs", Seeds: "1-30", Wanted: 30,
				Ran: 30, Hash: "0000000000000002", File: "locks/mine.yaml",
				Properties: []tally.Property{{Property: "mutual-exclusion", Holds: 20, Violated: 10, First: &first}},
				Mechanisms: []tally.Mechanism{{
					Number: "R1", Name: "loser-enters", Seeds: 10, First: first, Properties: []checker.Property{"mutual-exclusion"},
				}},
				Problems: []Problem{
					{
						Kind: "violated", Property: "mutual-exclusion", Severity: Error, Seeds: "5",
						Text:    "mutual-exclusion is violated in seed 5 (10 of 30 seeds), which the scenario does not expect",
						Command: "picklock hunt locks/mine.yaml --impl redis/mine --seeds 5 --property mutual-exclusion",
						Folder:  "mine/redis-mine/seed-5", Plan: []string{"crash c1 on c1 after SETNX"}, Weight: 4,
						Diagram: "sequenceDiagram\n  c2->>redis: GETSET job\n",
					},
					{Kind: "untested", Severity: Warning, Text: "no answer was found about order in 2 of 30 seeds"},
				},
			},
			{
				Scenario: "mine", Implementation: "redis/setnx-px", Transport: "direct", Result: "unknown", Seeds: "1-30",
				Wanted: 30, Ran: 20, Hash: "0000000000000003", File: "locks/mine.yaml",
				Problems: []Problem{
					{Kind: "interrupted", Severity: Warning, Text: "interrupted after 20 of 30 seeds"},
				},
			},
			{
				Scenario: "mine", Implementation: "zk/fair", Transport: "direct", Result: "not deterministic", Seeds: "1-30",
				Wanted: 30, Ran: 10, Hash: "0000000000000004", File: "locks/mine.yaml",
				Problems: []Problem{{
					Kind: "not-deterministic", Severity: Error, Seeds: "7",
					Text: "seed 7 ran differently when it was run again", Command: "picklock run locks/mine.yaml --seeds 7 --twice",
				}},
			},
			{
				Scenario: "mine", Implementation: "zk/polling", Transport: "direct", Result: "nothing ran", LeftOut: true,
				Seeds: "1-30", Wanted: 30, Hash: "0000000000000000", File: "locks/mine.yaml",
			},
		},
	}
}

// evil is a text that does something wherever it is not taken for text.
const evil = "</failure>]]><script>alert(1)</script>\"'&%0A::error::x\n::error::y\r|`${x}`" +
	"\x1b[31m../../etc\u202e\x00\xff```@me"

// hostile is the example with every text made evil.
func hostile() *Campaign {
	c := example()
	for i := range c.Rows {
		r := &c.Rows[i]
		r.Scenario, r.Implementation, r.Result, r.Seeds, r.File = evil, evil, evil, evil, "../../"+evil
		for j := range r.Problems {
			p := &r.Problems[j]
			p.Text, p.Command, p.Folder, p.Plan, p.Diagram = evil, evil, evil, []string{evil}, evil
		}
	}
	return c
}

// withDefects has two rows that fail by one defect, a second defect in one of them, and an accepted one.
func withDefects(text string) *Campaign {
	c := example()
	c.Rows = []Row{c.Rows[1], c.Rows[1]}
	c.Passed, c.Failed, c.LeftOut, c.Rows[1].Scenario = 0, 2, 0, "other"
	for i, name := range []string{"overlap/deleted/release", "overlap/deleted/clean-up"} {
		p := c.Rows[0].Problems[0]
		p.Defects, p.Text, p.File, p.Line = []string{name}, name+" in 10 seeds: "+text, "lock.go", 34+i
		c.Defects = append(c.Defects, Defect{
			Name: name, Implementation: "redis/mine", Status: "new", Seeds: 10, About: text, Source: "lock.go:34", Problem: &p,
		})
	}
	for i := range c.Rows {
		p := c.Rows[i].Problems[0]
		p.Defects = []string{c.Defects[0].Name, c.Defects[1].Name}[:2-i]
		c.Rows[i].Problems = []Problem{p}
	}
	c.Defects = append(c.Defects, Defect{
		Name: "busy-waiting", Implementation: "redis/mine", Status: "accepted", Seeds: 3, About: text, Reason: text,
	})
	return c
}

// TestDefectsAreTheUnit checks that a defect is reported once, however many rows it fails.
func TestDefectsAreTheUnit(t *testing.T) {
	c := withDefects("a cause")
	var log sarifLog
	var suites junitSuites
	err := errors.Join(json.Unmarshal(written(t, "picklock.sarif", c), &log),
		xml.Unmarshal(written(t, "junit.xml", c), &suites))
	if err != nil {
		t.Fatal(err)
	}
	results := log.Runs[0].Results
	if len(results) != 2 || results[1].Properties.Defect != "overlap/deleted/clean-up" {
		t.Fatalf("got the results %+v", results)
	}
	for _, r := range results {
		if rule := log.Runs[0].Tool.Driver.Rules[r.RuleIndex]; r.RuleID != r.Properties.Defect || rule.ID != r.RuleID {
			t.Errorf("%s has the rule %s, which points to %s", r.Properties.Defect, r.RuleID, rule.ID)
		}
	}
	for _, key := range []string{fingerprintKey, defectKey, githubKey} {
		if results[0].Fingerprints[key] == results[1].Fingerprints[key] {
			t.Errorf("two defects of one row share the fingerprint %s", key)
		}
	}
	if s := suites.Suites; len(s) != 5 || s[0].Case.Name != "overlap/deleted/release" || s[0].Failures != 1 ||
		s[2].Skipped != 1 {
		t.Errorf("got the suites %+v", s)
	}
	if text := string(written(t, "annotations.txt", c)); strings.Count(text, "::error ") != 2 ||
		!strings.Contains(text, "overlap/deleted/clean-up,file=lock.go,line=35::") {
		t.Errorf("got the annotations\n%s", text)
	}
}

// kinds are campaigns of all kinds.
func kinds() map[string]*Campaign {
	return map[string]*Campaign{
		"example": example(), "hostile": hostile(), "empty": {}, "crowd": crowd(20), "defects": withDefects(evil),
	}
}

// writers are all formats, by the names of their goldens.
var writers = map[string]func(io.Writer, *Campaign) error{
	"result.json": WriteJSON, "junit.xml": WriteJUnit,
	"picklock.sarif": WriteSARIF, "annotations.txt": WriteAnnotations,
	"summary.md": WriteSummary,
}

func written(t testing.TB, name string, c *Campaign) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := writers[name](&b, c); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestGoldens compares each format with what is kept, for an ordinary campaign and for one that is made of hostile
// texts.
func TestGoldens(t *testing.T) {
	for name := range writers {
		for kind, c := range map[string]*Campaign{"": example(), "hostile-": hostile()} {
			got := written(t, name, c)
			sample.Golden(t, kind+name, got)
			if i := strings.IndexFunc(string(got), func(r rune) bool { return unicode.IsControl(r) && r != '\n' }); i >= 0 {
				t.Errorf("%s has a control character at byte %d", kind+name, i)
			}
		}
	}
}

// TestFull writes an empty campaign, and one with more rows than anybody reads, in each format.
func TestFull(t *testing.T) {
	long.ForChange(t)
	for name := range writers {
		written(t, name, &Campaign{Schema: Schema})
		if got := written(t, name, crowd(300)); name == "summary.md" && len(got) > mostSummary {
			t.Errorf("the summary has %d bytes", len(got))
		}
	}
}

// crowd is a campaign with many rows, each with a long problem.
func crowd(rows int) *Campaign {
	c := &Campaign{Schema: Schema, Failed: rows}
	for i := range rows {
		row := example().Rows[1]
		row.Implementation = fmt.Sprintf("redis/mine-%d", i)
		row.Problems[0].Text = strings.Repeat("long ", 5000)
		row.Problems[0].Diagram = strings.Repeat("x", mostDiagram+1)
		c.Rows = append(c.Rows, row)
	}
	return c
}

// TestJUnitFitsSchema validates JUnit XML with xmllint.
func TestJUnitFitsSchema(t *testing.T) {
	lint := long.Program(t, "xmllint") // of Debian's libxml2-utils
	schema := filepath.Join("testdata", "junit.xsd")
	for kind, c := range kinds() {
		command := exec.Command(lint, "--noout", "--schema", schema, "-")
		command.Stdin = bytes.NewReader(written(t, "junit.xml", c))
		if out, err := command.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", kind, err, out)
		}
	}
	command := exec.Command(lint, "--noout", "--schema", schema, "-")
	command.Stdin = strings.NewReader(strings.Replace(string(written(t, "junit.xml", example())), "</failure>",
		"</failure><failure/>", 1))
	if err := command.Run(); err == nil {
		t.Error("the schema takes a case with two failures")
	}
}

// TestJUnitReadsBack checks what a reader finds, hostile or not.
func TestJUnitReadsBack(t *testing.T) {
	for _, c := range []*Campaign{example(), hostile()} {
		var read struct {
			Tests    int `xml:"tests,attr"`
			Failures int `xml:"failures,attr"`
			Errors   int `xml:"errors,attr"`
			Suites   []struct {
				Properties []junitProperty `xml:"properties>property"`
				Cases      []struct {
					Class   string       `xml:"classname,attr"`
					Failure []junitWords `xml:"failure"`
					Error   []junitWords `xml:"error"`
					Skipped []junitWords `xml:"skipped"`
				} `xml:"testcase"`
			} `xml:"testsuite"`
		}
		if err := xml.Unmarshal(written(t, "junit.xml", c), &read); err != nil {
			t.Fatal(err)
		}
		if read.Tests != 5 || read.Failures != 2 || read.Errors != 1 {
			t.Errorf("%d tests, %d failures, %d errors", read.Tests, read.Failures, read.Errors)
		}
		broken := read.Suites[1]
		if got := broken.Cases[0].Failure[0].Message; got != visible.Line(c.Rows[1].Problems[0].Text) {
			t.Errorf("the message is %q", got)
		}
		if got := broken.Cases[0].Class; got != visible.Line(c.Rows[1].Scenario) {
			t.Errorf("the class is %q", got)
		}
		properties := map[string]string{}
		for _, p := range broken.Properties {
			properties[p.Name] = p.Value
		}
		worst := c.Rows[1].Problems[0]
		for name, want := range map[string]string{
			"seed": worst.Seeds, "fault": worst.Plan[0], "replay": worst.Command, "verdict": c.Rows[1].Result,
		} {
			if properties[name] != visible.Line(want) {
				t.Errorf("property %s is %q, want %q", name, properties[name], want)
			}
		}
		if len(read.Suites[3].Cases[0].Error) != 1 || len(read.Suites[4].Cases[0].Skipped) != 1 {
			t.Error("a run that failed is no error, or a row that was left out is not skipped")
		}
	}
}

// TestJSONReadsBack checks that JSON loses nothing but what is not meant for it.
func TestJSONReadsBack(t *testing.T) {
	want := example()
	want.Rows[1].Problems[0].Weight, want.Rows[1].Problems[0].Diagram = 0, ""
	got, err := ReadJSON(bytes.NewReader(written(t, "result.json", example())))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	for _, bad := range []string{"", "[]", "{}", `{"schema":"picklock-result/99"}`} {
		if _, err := ReadJSON(strings.NewReader(bad)); err == nil {
			t.Errorf("%q is read", bad)
		}
	}
}

// FuzzReadJSON checks that no input breaks the reader.
func FuzzReadJSON(f *testing.F) {
	f.Add(written(f, "result.json", example()))
	f.Add([]byte(`{"schema":"picklock-result/1","rows":[{}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		c, err := ReadJSON(bytes.NewReader(text))
		if err != nil {
			return
		}
		for name := range writers {
			written(t, name, c)
		}
	})
}

func TestSummaryIsCutOff(t *testing.T) {
	got := string(written(t, "summary.md", crowd(300)))
	for _, want := range []string{"and 100 more rows", "The rest is left out here", "**not finished**"} {
		if !strings.Contains(got, want) {
			t.Errorf("the summary does not say %q", want)
		}
	}
	if strings.Contains(got, "mermaid") {
		t.Error("the summary has a diagram that is too large to read")
	}
	if n := strings.Count(string(written(t, "summary.md", example())), "```mermaid"); n != 1 {
		t.Errorf("the summary of the example has %d diagrams, want that of the first violation", n)
	}
}

// TestSummaryHasNoMarkup checks that of hostile texts nothing is left that Markdown or HTML would act on.
func TestSummaryHasNoMarkup(t *testing.T) {
	code := false
	for line := range strings.Lines(string(written(t, "summary.md", hostile()))) {
		if fence := strings.HasPrefix(strings.TrimPrefix(line, "  "), "```"); fence {
			code = !code
			continue
		}
		if !code && (strings.ContainsAny(line, "<>@$") || strings.Contains(line, "](")) {
			t.Errorf("the summary has %q", line)
		}
	}
	if code {
		t.Error("a hostile text has opened a block of code")
	}
}

func TestFingerprintSurvivesAnotherFix(t *testing.T) {
	c := withDefects("a cause")
	fingerprints := func() (all []string) {
		var log sarifLog
		if err := json.Unmarshal(written(t, "picklock.sarif", c), &log); err != nil {
			t.Fatal(err)
		}
		for _, r := range log.Runs[0].Results {
			all = append(all, r.Fingerprints["picklockDefect/v2"])
		}
		return all
	}
	for i, identity := range []string{"after release", "not held"} {
		c.Defects[i].Name, c.Defects[i].Part, c.Defects[i].Identity = "leader/two/not-owner", i+1, identity
	}
	before := fingerprints()
	if released := "b8bd990c1abbb1ba69a095bdd4936d3f"; before[0] != released {
		t.Errorf("got %s, but the alerts of ca5355ba have %s", before[0], released)
	}
	c.Defects = c.Defects[1:]
	c.Defects[0].Part = 0
	if after := fingerprints(); before[0] == before[1] || after[0] != before[1] {
		t.Errorf("%q became %q", before, after)
	}
}
