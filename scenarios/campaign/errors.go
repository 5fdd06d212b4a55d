package campaign

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Blame is the line of the code under test that kept a seed from a verdict.
type Blame struct {
	Seed uint64 `json:"seed"`
	File string `json:"file"`
	Line int    `json:"line"`
}

func blame(seed uint64, file string, line int) Blame {
	if file == "" {
		return Blame{}
	}
	return Blame{seed, file, line}
}

func (t *Tally) joinErrors(next *Tally) {
	t.Errors = tally.JoinErrors(t.Errors, next.Errors)
	if t.Blame = cmp.Or(t.Blame, next.Blame); next.Calls != nil {
		t.Calls = cmp.Or(t.Calls, &tally.Calls{})
		t.Calls.Add(next.Calls)
	}
}

// locate gives a reason the cause and the line of a seed without a verdict.
func (j *judging) locate(r *Reason, first Remark) {
	if isBlackBox(j.row) {
		r.Cause = first.Text
	}
	if b := j.row.Blame; b.Seed == first.Seed {
		r.File, r.Line = b.File, b.Line
	}
}

// addObstacles says what may have kept an application from its stand-in.
func (j *judging) addObstacles(r *Reason) {
	calls := j.row.Calls
	if calls == nil {
		return
	}
	r.Cause = r.Text
	if all := slices.Concat(calls.Errors, calls.FaultErrors); len(all) > 0 {
		r.Text += "; the first error was " + all[0].Text
		if r.File, r.Line = all[0].File, all[0].Line; r.File != "" {
			r.Text += " (" + lockcode.Site(runtime.Frame{File: r.File, Line: r.Line}) + ")"
		}
	}
	if len(calls.Unreachable) > 0 {
		r.Text += "; it dialed " + strings.Join(calls.Unreachable, ", ") +
			", where nothing is simulated: use the machine's servers, or localhost with their port"
	}
}
