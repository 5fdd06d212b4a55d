package summary

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// SavedRun is a run of a campaign that has a directory.
type SavedRun struct {
	Seed uint64
	// Place is the directory, relative to the output directory.
	Place string

	story   *story.Story
	plan    []string
	diagram string // in Mermaid's language
}

// diagramFile is written by reports.WriteFolder for most violations.
const diagramFile = "story.mmd"

// NewSavedRun describes a violation that has been written to place, in the output directory out.
func NewSavedRun(out, place string, seed uint64, plan faults.Plan, story *story.Story) *SavedRun {
	diagram, _ := os.ReadFile(filepath.Join(out, place, diagramFile))
	r := &SavedRun{Seed: seed, Place: place, story: story, diagram: string(diagram)}
	for _, fault := range plan {
		r.plan = append(r.plan, fault.String())
	}
	return r
}

// Shows reports whether a counterexample is about the violation of the saved one.
func (r *SavedRun) Shows(s *story.Story) bool {
	return r.story != nil && r.story.Violation.Is(s.Violation)
}

// describe adds the run to the problem that it was saved for.
func (r *SavedRun) describe(p *ci.Problem) {
	p.Folder, p.Plan, p.Diagram = filepath.ToSlash(r.Place), r.plan, r.diagram
	p.Sentence, p.Story = r.story.Headline, r.story.String()
	if file := repositoryPath(r.story.Source.File); file != "" {
		p.File, p.Line = file, r.story.Source.Line
	}
}

func (s *Summary) problem(row *campaign.Row, reason campaign.Reason) ci.Problem {
	p := ci.Problem{
		Kind: string(reason.Kind), Property: string(reason.Property), Severity: severityOf(reason.Conclusion),
		Text: reason.Text, Weight: int(reason.Conclusion), Defects: reason.Defects,
	}
	if p.File, p.Line = InRepository(reason.File, reason.Line); len(reason.Seeds) > 0 {
		p.Seeds, p.Command = reason.Seeds.String(), s.Rerun(row, reason)
	}
	return p
}

// severityOf ranks a conclusion: a difference is an error, and what could not be decided is a warning.
func severityOf(c campaign.Conclusion) ci.Severity {
	switch c {
	case campaign.AsExpected:
		return ci.Note
	case campaign.NothingRan, campaign.Inconclusive:
		return ci.Warning
	default:
		return ci.Error
	}
}

func (s *Summary) defects() (all []ci.Defect) {
	for _, d := range s.Defects {
		own := ci.Defect{
			Name: d.Entry.Name, Implementation: d.Row.Implementation, Status: string(d.Status), Seeds: d.Seeds,
			About: d.About, Source: d.Source, Reason: d.Entry.Reason, Row: slices.Index(s.Rows, d.Row),
			Signatures: d.Signatures, Needs: d.Needs, Note: strings.Join(d.Notes(), "; "),
			Level: string(d.Severity.Level()), Effect: string(d.Severity.Effect), Precondition: string(d.Severity.Needs),
			Impact: Impact(d), Part: d.Part, Identity: d.Identity(), Under: d.Under, UnderPart: d.UnderPart,
		}
		if d.Seeds > 0 {
			own.Fix = Fix(d)
		}
		if d.Status != decide.Accepted {
			own.Problem = new(s.defectProblem(d))
		}
		all = append(all, own)
	}
	return all
}

// defectProblem describes a failing or waived defect as the problems of rows are described.
func (s *Summary) defectProblem(d decide.Defect) ci.Problem {
	i := slices.IndexFunc(d.Row.Judgement.Reasons, func(r campaign.Reason) bool {
		return slices.Contains(r.Defects, d.Entry.Name) && (d.Status == decide.New || r.Text == d.Objection())
	})
	reason := campaign.Reason{Conclusion: campaign.Inconclusive, Kind: campaign.KindViolated} // a waived one has none
	if i >= 0 {
		reason = d.Row.Judgement.Reasons[i]
	}
	if !d.Open() {
		return s.problem(d.Row, reason)
	}
	reason.Property, reason.Seeds, reason.Text = d.Property, nil, cmp.Or(d.Objection(), DefectLine(d))
	p := s.problem(d.Row, reason)
	if i := slices.IndexFunc(s.Counterexamples, func(c Counterexample) bool { return c.Same(d) }); i >= 0 {
		if c := s.Counterexamples[i]; c.Saved != nil {
			d = c.Defect // it may be another seed
			c.Saved.describe(&p)
		} else {
			p.Story = c.Text + "\n"
		}
	}
	p.Seeds, p.Command, p.Defects = fmt.Sprint(d.Seed), s.RerunDefect(d), []string{d.Entry.Name}
	return p
}

// RerunDefect returns the command line that shows the seed of a defect again.
func (s *Summary) RerunDefect(d decide.Defect) string {
	reason := campaign.Reason{Property: d.Property, Seeds: scenarios.Seeds{{First: d.Seed, Last: d.Seed}}}
	if accepted.IsWarning(d.Name) {
		reason.Kind, reason.Defects = campaign.KindWarning, []string{d.Name}
	} else if d.HasHistory() {
		reason.Kind = campaign.KindViolated
	}
	return s.Rerun(d.Row, reason)
}
