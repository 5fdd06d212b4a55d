package driver

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/launch"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
)

// results writes the machine-readable result of all locks that this process has tested. A test binary has no hook at
// its end, so each lock writes the files anew, with the locks before it.
type results struct {
	// files are replaced. stepSummary is GitHub's, to which each lock adds its own result.
	files, stepSummary []ci.Format
	annotates          bool
	stdout             io.Writer
}

// reported has the locks so far. Tests that get here are not parallel.
var reported struct {
	summary *summary.Summary
	text    []string
}

// readFormats reads -picklock.result-format.
func readFormats(formats string, stdout io.Writer) (r results, err error) {
	if formats == "" {
		return r, nil
	}
	r.stdout = stdout
	var files, others []string
	for word := range strings.SplitSeq(formats, ",") {
		name, file, hasFile := strings.Cut(word, "=")
		name = strings.ToLower(strings.TrimSpace(name))
		switch r.annotates = r.annotates || name == "github"; {
		case file != "" && !filepath.IsAbs(file):
			files = append(files, name+"="+launch.ResultFile(file))
		case hasFile || !slices.Contains(ci.Formats(), name): // ParseFormats says what is wrong with a name
			files = append(files, word)
		case name == "github":
			others = append(others, word)
		case name != "text": // the test's log has that anyway
			return r, fmt.Errorf("-picklock.result-format %s: it would be mixed with the output of go test; write %[1]s=FILE",
				name)
		}
	}
	if r.files, err = ci.ParseFormats(files); err == nil {
		r.stepSummary, err = ci.ParseFormats(others)
	}
	if err != nil {
		return results{}, fmt.Errorf("-picklock.result-format %w", err)
	}
	return r, nil
}

// checkOutputs refuses an output that would replace another.
func (tr *trial) checkOutputs() error {
	outputs := ci.Outputs("-picklock.result-format", slices.Concat(tr.results.files, tr.results.stepSummary))
	if tr.Options.Record {
		outputs = append(outputs, disk.Output{Option: recordOption, Path: recordFile()})
	}
	return gate.CheckOutputs(tr.outFolder(), outputs...)
}

func (r results) wanted() bool { return len(r.files)+len(r.stepSummary) > 0 }

// add reports one more lock. text is what the test logs for it.
func (r results) add(s summary.Summary, text string) (err error) {
	if !r.wanted() {
		return nil
	}
	own := s.Campaign()
	if reported.summary != nil {
		s = summary.Join(*reported.summary, s)
	}
	reported.summary, reported.text = &s, append(reported.text, text)
	if r.annotates {
		err = ci.WriteAnnotations(r.stdout, own)
	}
	err = cmp.Or(err, ci.Write(io.Discard, r.stepSummary, own, nil),
		ci.Write(io.Discard, r.files, s.Campaign(), func(w io.Writer) {
			fmt.Fprintln(w, strings.Join(reported.text, "\n\n"))
		}))
	if err != nil {
		return fmt.Errorf("-picklock.result-format %w", err)
	}
	return nil
}

// addError reports a lock that has no result. Without a row for it, the other locks would make the files show a pass.
func (r results) addError(lock string, err error) error {
	first, _, _ := strings.Cut(err.Error(), "\n")
	s := summary.Summary{Besides: []ci.Row{
		summary.FailedTest(".", lock, ci.Problem{Text: visible.Line(first), Story: artifact.Lines(err.Error()) + "\n"}),
	}}
	s.Conclusion, s.Complete = summary.ConcludeBesides(s.Besides), true
	return r.add(s, lock+": "+artifact.Lines(err.Error()))
}
