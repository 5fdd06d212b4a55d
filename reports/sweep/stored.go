package sweep

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/stats"
)

// storedSweep is the format of sweep.json. A change to the types in this file changes that format.
type storedSweep struct {
	Format  int           `json:"sweep_format"`
	Version string        `json:"picklock_version,omitempty"`
	Command string        `json:"command,omitempty"`
	Cells   []*storedCell `json:"cells"`
}

// storedCell is a cell in the file. Each field means the same as that of Cell.
type storedCell struct {
	Scenario       string                  `json:"scenario"`
	Lock           string                  `json:"lock"`
	Quantity       string                  `json:"quantity"`
	Value          string                  `json:"value"`
	Number         int64                   `json:"number"`
	Besides        string                  `json:"besides,omitempty"`
	Find           string                  `json:"find,omitempty"`
	Profile        string                  `json:"profile,omitempty"`
	Timing         string                  `json:"timing"`
	Clients        int                     `json:"clients"`
	Steady         bool                    `json:"steady,omitzero"`
	Real           bool                    `json:"real,omitzero"`
	Saturated      bool                    `json:"saturated,omitzero"`
	BusyProfile    bool                    `json:"busy_profile,omitzero"`
	RoundTrip      time.Duration           `json:"round_trip,omitzero"`
	Workload       *measure.Workload       `json:"workload,omitempty"`
	Planned        int                     `json:"planned,omitzero"`
	Seeds          []storedSeeds           `json:"seeds"`
	Results        map[checker.Result]int  `json:"results"`
	Shown          map[string]int          `json:"shown"`
	Runs           int                     `json:"runs"`
	Measured       int                     `json:"measured"`
	Found          int                     `json:"found"`
	FoundBy        map[string]int          `json:"found_by"`
	Unknown        int                     `json:"unknown"`
	Got            int                     `json:"got"`
	Requests       int                     `json:"requests"`
	Handed         int                     `json:"handed"`
	Span           time.Duration           `json:"span"`
	Busy           time.Duration           `json:"busy"`
	Jain           int64                   `json:"jain"`
	EndsAtLastHold bool                    `json:"ends_at_last_hold,omitzero"`
	Loop           bool                    `json:"loop,omitzero"`
	Window         *measure.Window         `json:"window,omitempty"`
	Waits          storedHistogram         `json:"waits"`
	Unfinished     storedHistogram         `json:"unfinished"`
	Handoffs       storedHistogram         `json:"handoffs"`
	Figures        map[string]storedSpread `json:"figures"`
	WaitFactors    map[int]float64         `json:"wait_factors,omitempty"`
	HandoffFactors map[int]float64         `json:"handoff_factors,omitempty"`
	MissedFault    int                     `json:"missed_fault,omitzero"` // the varied one
	MissedOthers   map[string]int          `json:"missed_faults,omitempty"`
	Unchecked      map[string]int          `json:"unchecked,omitempty"`
	Undecided      map[string]int          `json:"undecided,omitempty"`
	Unexercised    map[string]int          `json:"unexercised,omitempty"`
	Unexplained    int                     `json:"unexplained,omitzero"`
	Caveats        []storedCaveat          `json:"caveats,omitempty"`
	GateView       bool                    `json:"gate_view,omitzero"`
	TableResults   bool                    `json:"table_results,omitzero"`
	Starved        int                     `json:"starved,omitzero"`
	StuckRuns      int                     `json:"stuck_runs,omitzero"`
	StuckUncounted bool                    `json:"stuck_uncounted,omitzero"`
	Mixed          *storedGroups           `json:"mixed,omitempty"`
}

type storedGroups struct {
	Working *storedCell `json:"working"`
	Stuck   *storedCell `json:"stuck"`
}

type storedSpread struct {
	N        int     `json:"n"`
	Mean     float64 `json:"mean"`
	Squares  float64 `json:"squares"`
	Least    float64 `json:"least"`
	Greatest float64 `json:"greatest"`
}

type storedCaveat struct {
	Text    string   `json:"text"`
	Kinds   []string `json:"kinds,omitempty"`
	Missing bool     `json:"missing,omitzero"`
}

func storeCell(c *Cell) *storedCell {
	s := &storedCell{
		Scenario:       c.Scenario,
		Lock:           c.Lock,
		Quantity:       c.Quantity,
		Value:          c.Value,
		Number:         c.Number,
		Besides:        c.Besides,
		Find:           c.Find,
		Profile:        c.Profile,
		Timing:         c.Timing,
		Clients:        c.Clients,
		Steady:         c.Steady,
		Real:           c.Real,
		Saturated:      c.Saturated,
		BusyProfile:    c.BusyProfile,
		RoundTrip:      c.RoundTrip,
		Workload:       c.Workload,
		Planned:        c.Planned,
		Results:        c.Results,
		Shown:          c.Shown,
		Runs:           c.Runs,
		Measured:       c.Measured,
		Found:          c.Found,
		FoundBy:        c.FoundBy,
		Unknown:        c.Unknown,
		Got:            c.Got,
		Requests:       c.Requests,
		Handed:         c.Handed,
		Span:           c.Span,
		Busy:           c.Busy,
		Jain:           c.Jain,
		EndsAtLastHold: c.EndsAtLastHold,
		Loop:           c.Loop,
		Window:         c.Window,
		Waits:          storedHistogram{c.Waits},
		Unfinished:     storedHistogram{c.Unfinished},
		Handoffs:       storedHistogram{c.Handoffs},
		WaitFactors:    c.WaitFactors,
		HandoffFactors: c.HandoffFactors,
		MissedFault:    c.MissedFaults[measure.VariedFault],
		MissedOthers:   maps.Clone(c.MissedFaults),
		Unchecked:      c.Unchecked,
		Undecided:      c.Undecided,
		Unexercised:    c.Unexercised,
		Unexplained:    c.Unexplained,
		GateView:       c.GateView,
		TableResults:   c.TableResults,
		Starved:        c.Starved,
		StuckRuns:      c.StuckRuns,
		StuckUncounted: c.StuckUncounted,
		Seeds:          convertSlice(c.Seeds, func(r stats.SeedRange) storedSeeds { return storedSeeds(r) }),
		Figures:        convertMap(c.Figures, func(f stats.Spread) storedSpread { return storedSpread(f) }),
		Caveats:        convertSlice(c.Caveats, func(v Caveat) storedCaveat { return storedCaveat(v) }),
	}
	delete(s.MissedOthers, measure.VariedFault)
	if c.Mixed != nil {
		s.Mixed = &storedGroups{Working: storeCell(c.Mixed.Working), Stuck: storeCell(c.Mixed.Stuck)}
	}
	return s
}

// cell is the inverse of storeCell. It returns nil for a null in a damaged file.
func (s *storedCell) cell() *Cell {
	if s == nil {
		return nil
	}
	c := &Cell{
		Scenario:       s.Scenario,
		Lock:           s.Lock,
		Quantity:       s.Quantity,
		Value:          s.Value,
		Number:         s.Number,
		Besides:        s.Besides,
		Find:           s.Find,
		Profile:        s.Profile,
		Timing:         s.Timing,
		Clients:        s.Clients,
		Steady:         s.Steady,
		Real:           s.Real,
		Saturated:      s.Saturated,
		BusyProfile:    s.BusyProfile,
		RoundTrip:      s.RoundTrip,
		Workload:       s.Workload,
		Planned:        s.Planned,
		Results:        s.Results,
		Shown:          s.Shown,
		Runs:           s.Runs,
		Measured:       s.Measured,
		Found:          s.Found,
		FoundBy:        s.FoundBy,
		Unknown:        s.Unknown,
		Got:            s.Got,
		Requests:       s.Requests,
		Handed:         s.Handed,
		Span:           s.Span,
		Busy:           s.Busy,
		Jain:           s.Jain,
		EndsAtLastHold: s.EndsAtLastHold,
		Loop:           s.Loop,
		Window:         s.Window,
		Waits:          s.Waits.Histogram,
		Unfinished:     s.Unfinished.Histogram,
		Handoffs:       s.Handoffs.Histogram,
		WaitFactors:    s.WaitFactors,
		HandoffFactors: s.HandoffFactors,
		MissedFaults:   map[string]int{},
		Unchecked:      s.Unchecked,
		Undecided:      s.Undecided,
		Unexercised:    s.Unexercised,
		Unexplained:    s.Unexplained,
		GateView:       s.GateView,
		TableResults:   s.TableResults,
		Starved:        s.Starved,
		StuckRuns:      s.StuckRuns,
		StuckUncounted: s.StuckUncounted,
		Seeds:          convertSlice(s.Seeds, func(r storedSeeds) stats.SeedRange { return stats.SeedRange(r) }),
		Figures:        convertMap(s.Figures, func(f storedSpread) stats.Spread { return stats.Spread(f) }),
		Caveats:        convertSlice(s.Caveats, func(v storedCaveat) Caveat { return Caveat(v) }),
	}
	maps.Copy(c.MissedFaults, s.MissedOthers)
	if s.MissedFault != 0 {
		c.MissedFaults[measure.VariedFault] = s.MissedFault
	}
	if s.Mixed != nil {
		c.Mixed = &Groups{Working: s.Mixed.Working.cell(), Stuck: s.Mixed.Stuck.cell()}
	}
	return c
}

// convertSlice keeps nil apart from empty, as JSON does.
func convertSlice[From, To any](from []From, convert func(From) To) []To {
	if from == nil {
		return nil
	}
	to := make([]To, len(from))
	for i, v := range from {
		to[i] = convert(v)
	}
	return to
}

// convertMap keeps nil apart from empty, as JSON does.
func convertMap[From, To any](from map[string]From, convert func(From) To) map[string]To {
	if from == nil {
		return nil
	}
	to := make(map[string]To, len(from))
	for key, v := range from { // order-free: a copy
		to[key] = convert(v)
	}
	return to
}

// storedHistogram is written as histogramCounts.
type storedHistogram struct{ stats.Histogram }

type histogramCounts struct {
	Rounded bool       `json:"rounded,omitzero"`
	Counts  [][2]int64 `json:"counts,omitempty"` // of a value and how often it occurs
}

// MarshalJSON implements json.Marshaler.
func (h *storedHistogram) MarshalJSON() ([]byte, error) {
	saved := histogramCounts{Rounded: h.Rounded}
	for value, times := range h.Counts {
		saved.Counts = append(saved.Counts, [2]int64{value, int64(times)})
	}
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (h *storedHistogram) UnmarshalJSON(text []byte) error {
	var saved histogramCounts
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	h.Histogram = stats.Histogram{Rounded: saved.Rounded}
	for _, count := range saved.Counts {
		if count[0] < 0 || count[1] < 1 || count[1] > math.MaxInt/1000-int64(h.N)-1 {
			return fmt.Errorf("impossible count %v", count)
		}
		h.Add(count[0], int(count[1]))
	}
	return nil
}

// storedSeeds is written as [first, last].
type storedSeeds stats.SeedRange

// MarshalJSON implements json.Marshaler.
func (r *storedSeeds) MarshalJSON() ([]byte, error) { return json.Marshal([2]uint64{r.First, r.Last}) }

// UnmarshalJSON implements json.Unmarshaler.
func (r *storedSeeds) UnmarshalJSON(text []byte) error {
	var ends [2]uint64
	if err := json.Unmarshal(text, &ends); err != nil {
		return err
	}
	r.First, r.Last = min(ends[0], ends[1]), max(ends[0], ends[1])
	return nil
}
