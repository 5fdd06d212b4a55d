package ci

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// The elements of JUnit's XML.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Skipped    int             `xml:"skipped,attr"`
		File       string          `xml:"file,attr,omitempty"`
		Properties []junitProperty `xml:"properties>property"`
		Case       junitCase       `xml:"testcase"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string      `xml:"name,attr"`
		Class   string      `xml:"classname,attr"`
		Skipped *junitWords `xml:"skipped"`
		Error   *junitWords `xml:"error"`
		Failure *junitWords `xml:"failure"`
		Out     *junitText  `xml:"system-out"`
	}
	junitWords struct {
		Type    string `xml:"type,attr"`
		Message string `xml:"message,attr"`
		Text    string `xml:",cdata"`
	}
	junitText struct {
		Text string `xml:",cdata"`
	}
)

// The kinds of problems that JUnit calls an error: there the run is to blame, not the lock.
var junitErrors = map[string]bool{"failed": true, "not-deterministic": true}

// WriteJUnit writes the campaign as JUnit XML.
func WriteJUnit(w io.Writer, c *Campaign) error {
	document := junitSuites{Name: "picklock"}
	for i := range c.Defects {
		document.Suites = append(document.Suites, junitOfDefect(&c.Defects[i]))
	}
	for _, x := range c.unfinished() {
		document.Suites = append(document.Suites, junitOfGap(x.problem))
	}
	for i := range c.Rows {
		suite := junitOf(&c.Rows[i])
		for _, g := range c.Gaps {
			if slices.Contains(g.Rows, i) {
				suite.Case.Out.Text += visible.Line(g.Text) + "\n"
			}
		}
		document.Suites = append(document.Suites, suite)
	}
	for _, suite := range document.Suites {
		document.Tests++
		document.Failures += suite.Failures
		document.Errors += suite.Errors
	}
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	encoder := xml.NewEncoder(w)
	encoder.Indent("", "  ")
	if err := encoder.Encode(document); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}

// junitOfDefect is the suite of a defect. An accepted or waived one is skipped, as expected failures usually are.
func junitOfDefect(d *Defect) junitSuite {
	lock := visible.Line(d.Implementation)
	suite := junitSuite{Name: d.label() + " " + lock, Tests: 1, Case: junitCase{Name: d.label(), Class: lock}}
	suite.property("defect", d.Name)
	suite.property("implementation", d.Implementation)
	suite.property("status", d.Status)
	suite.property("level", d.Level)
	suite.property("impact", d.Impact)
	suite.property("fix", d.Fix)
	if !d.Fails() {
		why := visible.Line(cmp.Or(d.Reason, d.rating()))
		suite.Skipped, suite.Case.Skipped = 1, &junitWords{Type: d.Status, Message: why}
		return suite
	}
	suite.File = visible.Line(d.Problem.File)
	suite.fail([]Problem{*d.Problem})
	return suite
}

// junitOfGap is an error for an unfinished campaign. Its rows are only skipped, which readers take for a pass.
func junitOfGap(p *Problem) junitSuite {
	kind := visible.Line(p.Kind)
	suite := junitSuite{Name: kind, Tests: 1, Case: junitCase{Name: kind, Class: "campaign"}}
	suite.property("verdict", "unknown")
	suite.Errors, suite.Case.Error = 1, &junitWords{Type: kind, Message: visible.Line(p.Text)}
	return suite
}

func (s *junitSuite) property(name, value string) {
	if value != "" {
		s.Properties = append(s.Properties, junitProperty{name, visible.Line(value)})
	}
}

// junitOf is the suite of a row.
func junitOf(row *Row) junitSuite {
	suite := junitSuite{
		Name: visible.Line(row.Scenario + " " + row.Implementation), Tests: 1, File: visible.Line(row.File),
	}
	suite.Case = junitCase{
		Name: visible.Line(row.Implementation), Class: visible.Line(row.Scenario), Out: &junitText{junitOutput(row)},
	}
	property := suite.property
	property("scenario", row.Scenario)
	property("implementation", row.Implementation)
	property("transport", row.Transport)
	property("verdict", row.Result)
	property("seeds", row.Seeds)
	property("hash", row.Hash)
	if row.LeftOut {
		suite.Skipped = 1
		suite.Case.Skipped = &junitWords{Type: "left-out", Message: "skipped: the limit of failed rows was reached"}
		if row.Result == NotChecked {
			suite.Case.Skipped = &junitWords{Type: "not-checked", Message: "not checked: no fault was injected"}
		} else if len(row.Problems) > 0 {
			suite.Case.Skipped.Message = visible.Line(row.Problems[0].Text)
		}
		return suite
	}
	if !row.Passed && len(row.Problems) > 0 {
		suite.fail(row.Problems)
	}
	return suite
}

// fail makes the case fail by some problems, of which the first is the worst.
func (s *junitSuite) fail(problems []Problem) {
	worst := problems[0]
	s.property("seed", worst.Seeds)
	s.property("fault", strings.Join(worst.Plan, "; "))
	s.property("replay", worst.Command)
	s.property("folder", worst.Folder)
	s.property("defects", strings.Join(worst.Defects, " "))
	words := &junitWords{Type: worst.rule(), Message: visible.Line(worst.words()), Text: junitProblems(problems)}
	if junitErrors[worst.Kind] {
		s.Errors, s.Case.Error = 1, words
	} else {
		s.Failures, s.Case.Failure = 1, words
	}
}

// junitProblems lists problems, each with the command that shows it.
func junitProblems(problems []Problem) string {
	var b strings.Builder
	for _, p := range problems {
		fmt.Fprintf(&b, "\n%s\n", visible.Line(p.Text))
		for _, fault := range p.Plan {
			fmt.Fprintf(&b, "  fault: %s\n", visible.Line(fault))
		}
		if p.Command != "" {
			fmt.Fprintf(&b, "  %s\n", visible.Line(p.Command))
		}
		if p.Story != "" {
			fmt.Fprintf(&b, "\n%s", visible.Text(p.Story))
		}
	}
	return b.String()
}

// junitOutput tells what the row counted.
func junitOutput(row *Row) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d of %d seeds, hash %s\n", row.Ran, row.Wanted, row.Hash)
	for _, m := range row.Mechanisms {
		fmt.Fprintf(&b, "%s (%s): %d seeds, the first is %d\n", m.Number, m.Name, m.Seeds, m.Seed)
	}
	for _, p := range row.Properties {
		if p.First != nil {
			fmt.Fprintf(&b, "%s is violated in %d seeds, the first is %d\n", p.Property, p.Violated, p.Seed)
		}
	}
	for _, k := range row.Known {
		fmt.Fprintf(&b, "known: %s: %s\n", k.Find, visible.Line(k.Reason))
	}
	return b.String()
}
