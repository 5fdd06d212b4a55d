package main

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/gap"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// cutCampaign has a subject's scenario with crashes, and then its enumerated cases.
type cutCampaign struct {
	campaign.Campaign
	t         *testing.T
	subject   testSubject
	lock      campaign.Description
	interrupt func()
}

// after calls a function once so many seeds have run. Unlike a timer, that always cuts at the same seed.
func (c *cutCampaign) after(seeds int, cut func()) {
	c.Progress = func(now campaign.Progress) {
		if now.Done >= seeds && cut != nil {
			cut()
			cut = nil
		}
	}
}

func (c *cutCampaign) budget(seeds int) {
	enough := make(chan struct{})
	if c.Enough = enough; seeds == 0 {
		close(enough)
	} else {
		c.after(seeds, func() { close(enough) })
	}
}

// idle is a scenario whose fault waits for a command that is never sent.
func (c *cutCampaign) idle() *scenarios.Scenario {
	file := filepath.Join(c.t.TempDir(), "idle.yaml")
	write(c.t, file, "name: idle\nseeds: 2\nclients: 2\nprogram: {others: ["+c.subject.call+"]}\n"+
		"faults: maybe 1/1 crash c1 on c1 after GETSET\nheal: 1s\nuntil: 3s\n")
	s, err := c.lock.Load(file)
	if err != nil {
		c.t.Fatal(err)
	}
	return s
}

// changeSteps replaces the enumerated cases by some with the survey in their text.
func (c *cutCampaign) changeSteps(change func(*scenarios.Scenario)) {
	s := *runner.Enumerate(c.t, runner.Setup{Scenario: c.Scenarios[1], Implementation: c.lock.Name, Locks: c.Locks})
	change(&s)
	s.Text = s.YAML()
	c.Scenarios[1] = &s
}

func fewCases(c *cutCampaign) { c.changeSteps(func(s *scenarios.Scenario) { s.Seeds = 12 }) }

// surveyed adds a fact to the survey. The root package tests that a survey learns such facts from programs.
func surveyed(fact string) func(*cutCampaign) {
	return func(c *cutCampaign) {
		fewCases(c)
		c.changeSteps(func(s *scenarios.Scenario) { s.Survey = strings.Replace(s.Survey, "{", "{"+fact+",", 1) })
	}
}

var cuts = []struct {
	name   string
	before prelude
	cut    func(*cutCampaign)
	// gap is the kind that must be reported.
	gap                      gap.Kind
	exit, passed, notChecked int
}{
	{name: "nothing", cut: func(*cutCampaign) {}, passed: 2},
	{name: "budget", cut: func(c *cutCampaign) { c.budget(12) }, gap: gap.Budget, exit: cli.ExitUnknown},
	{name: "budget before any seed", cut: func(c *cutCampaign) { c.budget(0) }, gap: gap.Budget, exit: cli.ExitNothingRan},
	{
		name: "budget in the last row", gap: gap.Budget, exit: cli.ExitUnknown, passed: 1,
		cut: func(c *cutCampaign) { fewCases(c); c.budget(13) },
	},
	{
		name: "budget with own seeds", gap: gap.Budget, passed: 2,
		cut: func(c *cutCampaign) { c.Seeds = scenarios.SeedsUpTo(1000); c.budget(16) },
	},
	{
		name: "interrupt", gap: gap.Interrupted, exit: cli.ExitUnknown, passed: 1,
		cut: func(c *cutCampaign) { c.after(c.Scenarios[0].Seeds+2, c.interrupt) },
	},
	{name: "limit of cases", cut: fewCases, gap: gap.CasesNotRun, passed: 2},
	{
		name: "limit of a base run", cut: surveyed(`"unfinished":true`), gap: gap.CallTooLong, exit: cli.ExitUnknown,
		passed: 1,
	},
	{name: "limit of requests", cut: surveyed(`"cut":1`), gap: gap.BaseRunCut, passed: 2},
	{name: "limit of steps", cut: surveyed(`"omitted":1`), gap: gap.TooManySteps, passed: 2},
	{name: "failed base run", cut: surveyed(`"failure":"no"`), gap: gap.SurveyFailed, exit: cli.ExitUnknown, passed: 1},
	{name: "cases left out", cut: surveyed(`"no_cancel":true`), gap: gap.CasesLeftOut, passed: 2},
	{name: "no lock key", cut: surveyed(`"no_key":true`), gap: gap.NoLockKey, passed: 2},
	{
		name: "step not reached", gap: gap.NotReached, passed: 2,
		cut: func(c *cutCampaign) {
			fewCases(c)
			c.changeSteps(func(s *scenarios.Scenario) { s.Survey = strings.Replace(s.Survey, ` #1"`, ` #999"`, 1) })
		},
	},
	{
		name: "a row without a fault", gap: gap.NoFault, passed: 1, notChecked: 1,
		cut: func(c *cutCampaign) { c.Scenarios[1] = c.idle() },
	},
	{
		name: "no row with a fault", gap: gap.Untested, exit: cli.ExitUnknown,
		cut: func(c *cutCampaign) { c.Scenarios = []*scenarios.Scenario{c.idle()} },
	},
	{
		name: "unsupported command", gap: gap.Unsupported, exit: cli.ExitUnknown,
		before: func(ctx context.Context, db *redis.Client) { db.Do(ctx, "MIGRATE", "host", 1, "k", 0, 1) },
		cut:    func(c *cutCampaign) { c.Scenarios = c.Scenarios[:1] },
	},
}

// TestEveryFormatShowsWhatWasCutShort cuts a campaign of each subject short in each way.
func TestEveryFormatShowsWhatWasCutShort(t *testing.T) {
	long.ForChange(t)
	chance.Prepare(t)
	for name, subject := range testSubjects {
		for _, test := range cuts {
			t.Run(name+"/"+test.name, func(t *testing.T) {
				ctx, interrupt := context.WithCancel(t.Context())
				defer interrupt()
				c := newCutCampaign(t, subject, test.before, interrupt)
				test.cut(c)
				out := c.report(ctx)
				result := out.result(t)
				if out.exit != test.exit || result.Passed != test.passed || result.NotChecked() != test.notChecked {
					t.Errorf("exit code %d with %d rows passed and %d not checked, want %d, %d and %d\n%s", out.exit,
						result.Passed, result.NotChecked(), test.exit, test.passed, test.notChecked, out.text)
				}
				i := slices.IndexFunc(result.Gaps, func(g ci.Gap) bool { return g.Kind == string(test.gap) })
				if test.gap == "" {
					out.agree(t, nil)
				} else if i < 0 || result.Gaps[i].Blocking != (test.exit != cli.ExitExpected) {
					t.Fatalf("want a gap %s, got %+v", test.gap, result.Gaps)
				} else {
					out.agree(t, &result.Gaps[i])
				}
			})
		}
	}
}

func TestBudgetStartsWithTheEnumeratedCases(t *testing.T) {
	chance.Prepare(t)
	c := newCutCampaign(t, testSubjects["job"], nil, nil)
	c.budget(10)
	rows, err := c.Run(t.Context())
	if err != nil || rows[0].Ran != 0 || len(rows[1].Cases) != 10 {
		t.Errorf("%d written seeds and %d cases ran: %v", rows[0].Ran, len(rows[1].Cases), err)
	}
}

func newCutCampaign(t *testing.T, subject testSubject, before prelude, interrupt func()) *cutCampaign {
	entry := subject.with(t, before)
	c := &cutCampaign{t: t, subject: subject, lock: campaign.DescriptionOf(entry, 1, subjectLease), interrupt: interrupt}
	c.Implementations, c.Locks = []string{entry.Name}, (*runner.Locks)(nil).With(entry)
	suite := c.lock.Suite()
	for _, name := range []string{subject.crash, subject.steps} {
		i := slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == name })
		c.Scenarios = append(c.Scenarios, suite[i])
	}
	c.Scenarios[0].Seeds = 4
	return c
}

// outputs has a result in every format.
type outputs struct {
	exit                                     int
	text, json, junit, sarif, summary, index string
}

func (c *cutCampaign) report(ctx context.Context) outputs {
	t, dir := c.t, c.t.TempDir()
	rows, err := c.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	in := &source.LockSource{Pkg: &locktest.Package{Locks: []campaign.Description{c.lock}}, Locks: c.Locks}
	r := &reporter{in: in, out: dir, formatNames: []string{"text"}}
	for _, format := range []string{"json", "junit", "sarif", "github"} {
		r.formatNames = append(r.formatNames, format+"="+filepath.Join(dir, format))
	}
	if err := r.readFormats(); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	cmd := &cobra.Command{}
	cmd.SetContext(ctx)
	cmd.SetOut(&text)
	cmd.SetErr(io.Discard)
	o := r.options(cmd, &c.Campaign, save.NewProgress(io.Discard, ""))
	o.Rows = rows
	_, exit := cli.Outcome(r.runGate(cmd, o))
	file := func(name string) string { return read(t, filepath.Join(dir, name)) }
	return outputs{exit, text.String(), file("json"), file("junit"), file("sarif"), file("github"), file("index.html")}
}

func (o outputs) result(t *testing.T) *ci.Campaign {
	result, err := ci.ReadJSON(strings.NewReader(o.json))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// agree checks that each format has the answer of the exit code, the same passed rows, and the gap if there is one.
func (o outputs) agree(t *testing.T, g *ci.Gap) {
	t.Helper()
	result, pass := o.result(t), o.exit == cli.ExitExpected
	var junit struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	var sarif struct {
		Runs []struct {
			Results     []any
			Invocations []struct {
				ExitCode                   int
				ToolExecutionNotifications []struct{ Descriptor struct{ ID string } }
			}
		}
	}
	if xml.Unmarshal([]byte(o.junit), &junit) != nil || json.Unmarshal([]byte(o.sarif), &sarif) != nil {
		t.Fatalf("JUnit or SARIF is malformed:\n%s\n%s", o.junit, o.sarif)
	}
	lines := strings.Split(strings.TrimSpace(o.text), "\n")
	last, run := lines[len(lines)-1], sarif.Runs[0]
	heading, _, _ := strings.Cut(o.summary, "\n")
	closing := fmt.Sprintf("%d passed, 0 failed", result.Passed)
	tag := regexp.MustCompile(`<p class="sum">\s*<span class="tag (\w+)"`).FindStringSubmatch(o.index)[1]
	blocked := slices.ContainsFunc(result.Gaps, func(g ci.Gap) bool { return g.Blocking })
	for format, shows := range map[string]struct{ pass, unknown bool }{
		"the last line": {last == closing, strings.Contains(last, "the result is unknown")},
		"the summary":   {strings.HasSuffix(heading, closing), strings.HasSuffix(heading, "the result is unknown")},
		"JSON":          {result.Result == "as expected" && result.ExitCode == 0, result.Unknown() && blocked},
		"JUnit":         {junit.Failures+junit.Errors == 0, junit.Failures+junit.Errors > 0},
		"SARIF":         {len(run.Results) == 0, len(run.Results) > 0 && run.Invocations[0].ExitCode == o.exit},
		"the index":     {tag == "holds", tag == "unknown"},
	} {
		if shows.pass != pass || shows.unknown == pass {
			t.Errorf("the exit code is %d, but %s shows %+v", o.exit, format, shows)
		}
	}
	for format, passed := range map[string]int{
		"JSON":        strings.Count(o.json, `"passed": true`),
		"JUnit":       junit.Tests - junit.Failures - junit.Errors - strings.Count(o.junit, "<skipped"),
		"the summary": strings.Count(o.summary, "&#x2714;"),
		"the index":   strings.Count(o.index, `<tr class="holds"><td>`),
	} {
		if passed != result.Passed {
			t.Errorf("%s has %d passed rows, want %d", format, passed, result.Passed)
		}
	}
	if g == nil {
		if i := slices.IndexFunc(result.Gaps, func(g ci.Gap) bool { return g.Kind != string(gap.NotExercised) }); i >= 0 {
			t.Errorf("a whole campaign has the gap %+v", result.Gaps[i])
		}
		return
	}
	start, _, _ := strings.Cut(g.Text, " and left ") // the text of an interrupt goes on with how to resume
	for format, text := range map[string]string{
		"the text": o.text, "JUnit": o.junit, "SARIF": strings.ReplaceAll(o.sarif, `\"`, `"`), "the summary": o.summary,
		"the index": o.index,
	} {
		if !strings.Contains(html.UnescapeString(text), start) {
			t.Errorf("%s does not say %q", format, start)
		}
	}
}
