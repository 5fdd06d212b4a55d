package gate

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// isComplete reports whether all seeds have run. Counts from fewer would fail the next campaign that runs them all.
func isComplete(rows []*campaign.Row) bool {
	return !slices.ContainsFunc(rows, func(row *campaign.Row) bool {
		return row.Interrupted || row.EndedEarly || row.LeftOut
	})
}

// writeBaseline accepts the defects of the rows, and judges the rows under the new baseline, which it returns.
func (g *gate) writeBaseline(rows []*campaign.Row) (*campaign.Baseline, error) {
	c := &g.Campaign
	reason := "recorded by picklock " + artifact.Version() + "; no reason given yet"
	text, err := withComments(g.WriteBaseline, decide.Accepting(c.Baseline, rows, g.decideOptions(), reason).String())
	if err == nil {
		err = passing.WriteFile(g.WriteBaseline, text)
	}
	if err == nil {
		c.Baseline, err = campaign.ReadBaselineFor(c.Locks, g.WriteBaseline)
	}
	if err != nil {
		return nil, &WriteError{"write-baseline", err}
	}
	for _, row := range rows {
		row.Rejudge(c.Baseline)
	}
	return c.Baseline, nil
}

// withComments adds those of the file that the text is to replace.
func withComments(file, text string) (string, error) {
	_, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return text, nil
	}
	old, err := document.Read(file, "baseline")
	if err != nil {
		return "", err
	}
	return document.KeepComments(string(old), text, "implementation", "name", "scenario", "find", "file")
}
