package save

import (
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/live"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Progress draws a progress bar on a terminal. Elsewhere it logs an occasional line.
type Progress struct {
	out     io.Writer
	task    string
	columns int // of the terminal; 0 = out is not one
	now     func() time.Time
	budget  time.Duration // 0 = none

	log     pace.Log
	stage   string    // of its own lines, see pace.Log
	begin   time.Time // of the units
	resumed int       // units that were done at the first update; -1 before it
}

const (
	redrawEvery = 100 * time.Millisecond
	barWidth    = 16
	eraseLine   = "\r\x1b[K"
)

// NewProgress starts to report the progress of a task on out.
func NewProgress(out io.Writer, task string) *Progress {
	now := time.Now()
	return &Progress{
		out: out, task: task, columns: TerminalWidth(out), now: time.Now, begin: now, log: pace.NewLog(now), resumed: -1,
	}
}

// Within limits the estimate of the remaining time to a budget.
func (p *Progress) Within(budget time.Duration) *Progress {
	p.budget = budget
	return p
}

// Promptly has the first line in a log come sooner, for work whose speed depends on the user's code.
func (p *Progress) Promptly(prompt bool) *Progress {
	if prompt {
		p.stage = p.task
	}
	return p
}

// TerminalWidth returns the width of a terminal, or 0 for any other writer.
func TerminalWidth(out io.Writer) int {
	file, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return 0
	}
	if columns, _, err := term.GetSize(int(file.Fd())); err == nil && columns > 0 {
		return columns
	}
	return cli.HelpWidth
}

// Show reports the state of work whose size is unknown.
func (p *Progress) Show(state string) { p.print(p.stage, p.task+": "+state) }

func (p *Progress) print(stage, line string) {
	switch now := p.now(); {
	case p.columns > 0 && now.Sub(p.log.Printed) >= redrawEvery:
		fmt.Fprintf(p.out, "%s%.*s", eraseLine, p.columns-1, line) // a wrapped line could not be erased
		p.log.Printed = now
	case p.columns == 0 && p.log.Due(now, stage):
		fmt.Fprintln(p.out, line)
	}
}

// While shows a stage of the preparation until work returns. Nothing else may write to the output meanwhile.
func (p *Progress) While(stage string, work func()) {
	defer p.End()
	pace.While(work, func() { p.prepare(stage, visible.Line(stage)) })
}

func (p *Progress) prepare(stage, state string) {
	p.begin = p.now() // the speed of the units leaves this time out
	p.print(stage, fmt.Sprintf("preparing (%v): %s", p.begin.Sub(p.log.Began).Round(time.Second), state))
}

// Count reports that done of all units are finished.
func (p *Progress) Count(done, all int, unit string, details ...string) {
	if p.resumed < 0 {
		p.resumed = done
	}
	state := fmt.Sprintf("%d of %s", done, quantity.Plural(all, unit))
	elapsed, share := p.now().Sub(p.begin).Seconds(), float64(done)/float64(max(all, 1))
	// The first units also pay for starting workers, so an earlier estimate would be many times too long.
	settled := done-p.resumed >= (all-p.resumed)/10 || elapsed >= time.Minute.Seconds()
	if elapsed >= 1 && done > p.resumed && (settled || p.budget > 0) {
		const longest = 1e9 // seconds; more would overflow a Duration
		left := min(elapsed*float64(all-done)/float64(done-p.resumed), longest)
		if budget := p.budget.Seconds(); budget > 0 {
			spent := p.now().Sub(p.log.Began).Seconds()
			left, share = min(left, budget-spent), max(share, spent/budget)
		}
		state += fmt.Sprintf(", %v left", time.Duration(max(math.Ceil(left), 0))*time.Second)
	}
	p.Show(p.Bar(share) + strings.Join(append([]string{state}, details...), ", "))
}

// Bar draws a share on a terminal, and nothing elsewhere.
func (p *Progress) Bar(share float64) string {
	if p.columns == 0 {
		return ""
	}
	return fmt.Sprintf("[%-*s] ", barWidth, strings.Repeat("=", int(min(share, 1)*barWidth)))
}

// End erases the bar.
func (p *Progress) End() {
	if p.columns > 0 {
		fmt.Fprint(p.out, eraseLine)
	}
}

// Runs shows how many runs are done.
func (p *Progress) Runs(done, all int) { p.Count(done, all, "run") }

// Campaign shows how far a campaign is.
func (p *Progress) Campaign(now campaign.Progress) {
	if now.Preparing != nil {
		p.prepare(live.Preparation(now.Preparing))
		return
	}
	if now.Sighted != nil {
		p.End()
		fmt.Fprintln(p.out, live.Sighting(now.Sighted))
	}
	if now.Slow != nil {
		p.End()
		fmt.Fprintln(p.out, live.Slow(now.Slow))
	}
	if now.Untestable != nil {
		p.End()
		fmt.Fprintln(p.out, live.Untestable(now.Untestable))
	}
	var details []string
	if now.Failing > 0 {
		details = append(details, quantity.Plural(now.Failing, "row")+" failing")
	}
	if now.Workers > 0 {
		details = append(details, quantity.Plural(now.Workers, "worker"))
	}
	if speed := p.Speed(now.Done); speed > 0 {
		details = append(details, fmt.Sprintf("%d/s", speed))
	}
	p.Count(now.Done, now.All, "seed", details...)
}

// Speed returns the units per second so far.
func (p *Progress) Speed(done int) int {
	if p.resumed < 0 {
		return 0
	}
	return int(float64(done-p.resumed) / max(p.now().Sub(p.begin), redrawEvery).Seconds())
}

// Row logs a finished row if all rows are wanted, or if it failed by something other than a defect.
func (p *Progress) Row(row *campaign.Row, all bool) {
	unnamed := slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool {
		named := r.Kind == campaign.KindViolated || r.Kind == campaign.KindLeak && len(r.Defects) > 0
		return r.Conclusion > campaign.Inconclusive && !named
	})
	if !row.Interrupted && (all && !row.EndedEarly || unnamed && p.columns == 0) {
		p.End()
		fmt.Fprintf(p.out, "%s %s: %s after %s in %.1fs\n", row.Scenario.Name, row.Implementation,
			summary.ResultWord(row), quantity.Plural(row.Ran, "seed"), row.Elapsed.Seconds())
	}
}
