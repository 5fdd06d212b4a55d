package chart

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// sweepFormat is the version of what Save writes.
const sweepFormat = 2

// mostSweepCells bounds a file that ReadSweep takes, since drawing it is quadratic in them.
const mostSweepCells = 10_000

type savedSweep struct {
	Format int          `json:"sweep_format"`
	Cells  []*sweepCell `json:"cells"`
}

// Save writes the totals for ReadSweep.
func (t *SweepTotals) Save(w io.Writer) error {
	for _, c := range t.cells {
		c.cacheFactors()
	}
	return json.NewEncoder(w).Encode(savedSweep{sweepFormat, t.cells})
}

// ReadSweep reads what Save has written, so that its figures can be drawn again.
func ReadSweep(text []byte) (*SweepTotals, error) {
	var saved savedSweep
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
	if i := slices.IndexFunc(saved.Cells, func(c *sweepCell) bool { return !c.plausible() }); i >= 0 {
		return nil, fmt.Errorf("it is damaged (cell %d is impossible); run the sweep again", i+1)
	}
	if saved.Format == 1 {
		err = upgradeFormat1(text, saved.Cells)
		if err != nil {
			return nil, fmt.Errorf("it is damaged (%w); run the sweep again", err)
		}
	}
	t := &SweepTotals{cells: saved.Cells}
	if !t.HasPlan() {
		t.implyPlan()
	}
	return t, nil
}

// plausible refuses numbers that no sweep gives and no axis can show.
func (c *sweepCell) plausible() bool {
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
	if !c.WaitFactors.plausible() || !c.HandoffFactors.plausible() {
		return false
	}
	for _, counts := range []map[string]int{{"": c.Found}, c.FoundBy, c.Unchecked, c.Undecided, c.Unexercised} {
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

func (f factors) plausible() bool {
	for _, factor := range f { // order-free: all must hold
		if factor != 0 && factor < 1 {
			return false
		}
	}
	return true
}

type savedHistogram struct {
	Rounded bool       `json:"rounded,omitzero"`
	Counts  [][2]int64 `json:"counts,omitempty"` // of a value and how often it occurs
}

// MarshalJSON implements json.Marshaler.
func (h *histogram) MarshalJSON() ([]byte, error) {
	saved := savedHistogram{Rounded: h.rounded}
	for value, times := range h.Counts {
		saved.Counts = append(saved.Counts, [2]int64{value, int64(times)})
	}
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (h *histogram) UnmarshalJSON(text []byte) error {
	var saved savedHistogram
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	*h = histogram{rounded: saved.Rounded}
	for _, count := range saved.Counts {
		if count[0] < 0 || count[1] < 1 || count[1] > math.MaxInt/1000-int64(h.n)-1 {
			return fmt.Errorf("impossible count %v", count)
		}
		h.add(count[0], int(count[1]))
	}
	return nil
}

// MarshalJSON implements json.Marshaler.
func (r *seedRange) MarshalJSON() ([]byte, error) { return json.Marshal([2]uint64{r.first, r.last}) }

// UnmarshalJSON implements json.Unmarshaler.
func (r *seedRange) UnmarshalJSON(text []byte) error {
	var ends [2]uint64
	if err := json.Unmarshal(text, &ends); err != nil {
		return err
	}
	r.first, r.last = min(ends[0], ends[1]), max(ends[0], ends[1])
	return nil
}
