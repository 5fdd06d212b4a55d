package source

import (
	"path/filepath"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
)

// FailedTests are the rows for the tests of --in that failed when they were asked for their locks.
func (in *LockSource) FailedTests() (rows []ci.Row) {
	if in.Pkg == nil {
		return nil
	}
	name := filepath.ToSlash(in.Pkg.Name)
	for _, f := range in.Pkg.Failed {
		rows = append(rows, summary.FailedTest(name, f.Name, ci.Problem{
			Text:  "the test fails without running a lock, so its locks may be missing; correct it",
			Story: artifact.Lines(f.Output) + "\n",
		}))
	}
	if e := in.unloadable; e != nil {
		p, at := ci.Problem{Text: visible.Line(e.Message)}, lockcode.Blame(lockcode.Parse(e.Detail))
		p.File, p.Line = summary.InRepository(at.File, at.Line)
		rows = append(rows, summary.FailedTest(name, "loading", p))
	}
	return rows
}
