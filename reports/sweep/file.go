package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/reports/stats"
)

// sweepFormat is the version of what Save writes.
const sweepFormat = 2

// mostSweepCells bounds a file that Read takes, since drawing it is quadratic in them.
const mostSweepCells = 10_000

// Save writes the totals for Read.
func (t *Totals) Save(w io.Writer) error {
	saved := storedSweep{Format: sweepFormat, Version: t.Origin.Version, Command: t.Origin.Command}
	for _, c := range t.Cells {
		saved.Cells = append(saved.Cells, storeCell(c))
	}
	return json.NewEncoder(w).Encode(saved)
}

// Read reads what Save has written, so that its figures can be drawn again.
func Read(text []byte) (*Totals, error) {
	var saved storedSweep
	err := textfile.DecodeJSON(string(text), &saved)
	switch {
	case saved.Format > sweepFormat:
		return nil, fmt.Errorf("it has format %d, and this picklock reads up to %d; upgrade", saved.Format, sweepFormat)
	case err != nil:
		return nil, fmt.Errorf("it is damaged (%w); run the sweep again", err)
	case saved.Format < 1 || len(saved.Cells) == 0:
		return nil, errors.New("it is not a saved sweep; name the directory that \"picklock sweep\" wrote")
	case len(saved.Cells) > mostSweepCells:
		return nil, fmt.Errorf("it has %d points, and at most %d can be drawn again", len(saved.Cells), mostSweepCells)
	}
	t := &Totals{Origin: Origin{Version: saved.Version, Command: saved.Command}}
	for _, stored := range saved.Cells {
		t.Cells = append(t.Cells, stored.cell())
	}
	if i := slices.IndexFunc(t.Cells, func(c *Cell) bool { return !c.plausible() }); i >= 0 {
		return nil, fmt.Errorf("it is damaged (cell %d is impossible); run the sweep again", i+1)
	}
	if saved.Format == 1 {
		err = upgradeFormat1(text, t.Cells)
		if err != nil {
			return nil, fmt.Errorf("it is damaged (%w); run the sweep again", err)
		}
	}
	if !t.HasPlan() {
		t.implyPlan()
	}
	return t, nil
}

// plausible refuses numbers that no sweep gives and no axis can show.
func (c *Cell) plausible() bool {
	if c == nil || c.Measured < 0 || c.Runs < c.Measured || c.Unknown < 0 || c.Unknown > c.Measured {
		return false
	}
	if c.Unexplained < 0 || c.Unexplained > c.Unknown {
		return false
	}
	if c.Planned < 0 || c.Planned > 0 && c.Planned < c.Runs || c.expected() > math.MaxInt/(8*mostSweepCells) {
		return false
	}
	if w := c.Window; w != nil && (w.Rounds < 0 || w.Queued < 0 || w.Waited < 0) {
		return false
	}
	if !plausibleFactors(c.WaitFactors) || !plausibleFactors(c.HandoffFactors) {
		return false
	}
	for _, counts := range []map[string]int{
		{"": c.Found}, c.FoundBy, c.Unchecked, c.Undecided, c.Unexercised, c.MissedFaults,
	} {
		for _, runs := range counts { // order-free: all must hold
			if runs < 0 || runs > c.Measured {
				return false
			}
		}
	}
	for _, s := range c.Figures { // order-free: all must hold
		if s.N < 1 || s.Squares < 0 || s.Squares > 1e40 || s.Mean < 0 || s.Mean > 1e15 || s.Mean > 0 && s.Mean < 1e-15 {
			return false
		}
		if rounding := s.Mean / 1e9; s.Mean+rounding < s.Least || s.Mean-rounding > s.Greatest {
			return false
		}
	}
	return c.plausibleGroups()
}

func plausibleFactors(f stats.Factors) bool {
	for _, factor := range f { // order-free: all must hold
		if factor != 0 && factor < 1 {
			return false
		}
	}
	return true
}
