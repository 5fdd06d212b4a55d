package summary

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// WarningList has the warnings that fail nothing, the strongest first. Unless verbose, those that many correct
// locks get take one line together, and none beside a defect. strictFlag makes
// one a failure, such as "--strict NAME".
func (s *Summary) WarningList(strictFlag string, verbose bool) string {
	warnings := s.Warnings
	if !verbose && len(decide.Showing(s.Defects)) > 0 { // they would only distract from the defects
		isCommon := func(w decide.Warning) bool { return w.Strength == decide.Common }
		warnings = slices.DeleteFunc(slices.Clone(warnings), isCommon)
	}
	if len(warnings) == 0 {
		return ""
	}
	var text strings.Builder
	var common []string
	several := slices.ContainsFunc(s.Rows, func(row *campaign.Row) bool {
		return row.Implementation != s.Rows[0].Implementation
	})
	for _, w := range warnings {
		if w.Strength != decide.Common || verbose {
			s.writeWarning(&text, w, several)
		} else if several {
			common = append(common, w.Name+" ("+w.Row.Implementation+")")
		} else {
			common = append(common, w.Name)
		}
	}
	if len(common) > 0 {
		names := strings.Join(common, ", ")
		fmt.Fprintln(&text, visible.Line("warnings that many correct locks get too (-v explains them): "+names))
	}
	return text.String() + strictFlag + " makes a warning a failure, and prints its fix"
}

func (s *Summary) writeWarning(out io.Writer, w decide.Warning, namesLock bool) {
	where := fmt.Sprintf("seed %d of %s", w.Seed, w.Row.Scenario.Name)
	if namesLock {
		where += ", " + w.Row.Implementation
	}
	fmt.Fprintln(out, visible.Line(fmt.Sprintf("warning %s: %s (%s)", w.Name, w.About, where)))
	if !w.IsStrong() {
		return
	}
	var facts []string
	if i := slices.IndexFunc(s.Counterexamples, func(c Counterexample) bool { return c.Same(w.Defect) }); i >= 0 {
		if line := s.Counterexamples[i].Cites.String(); line != "" {
			facts = append(facts, "at "+line)
		}
	}
	if w.Strength == decide.WithoutFault {
		facts = append(facts, "seen without any fault")
	}
	if len(facts) > 0 {
		fmt.Fprintf(out, "   %s\n", strings.Join(facts, "; "))
	}
	table.Wrap(out, "   fix: ", "        ", Fix(w.Defect))
	fmt.Fprintf(out, "   counterexample: %s\n", s.RerunDefect(w.Defect))
}
