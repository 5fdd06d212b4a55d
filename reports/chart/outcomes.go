package chart

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/wording"
)

// outcomePlot draws the outcomes of calls over time, with a strip for each operation.
func outcomePlot(s Sample) (*Figure, error) {
	if len(s.Calls) == 0 {
		return nil, errors.New("the history has no calls")
	}
	var operations []string
	for _, c := range s.Calls {
		if !slices.Contains(operations, c.F) {
			operations = append(operations, c.F)
		}
	}
	const bins, full = 100, 0.85
	width, n := s.End/bins+1, len(operations)
	f := &Figure{
		title: "Outcomes of calls" + ofRun(&s.Header), x: timeAxis(0, s.End), y: laneAxis(operations),
		height: frameHeight + 54*vg.Length(n), rows: [][]string{{"f", "from_s", "to_s", "outcome", "calls"}},
		caption: fmt.Sprintf("A column covers %s. Each strip is scaled to its fullest column.",
			quantity.Length(width)),
	}
	counts := make([][bins][measure.Open + 1]int, n)
	most := make([]int, n) // calls in the fullest column of a strip
	for i := range s.Calls {
		c := &s.Calls[i]
		strip := slices.Index(operations, c.F)
		column := &counts[strip][min(max(c.Time/width, 0), bins-1)]
		column[c.Outcome]++
		sum := 0
		for _, calls := range column {
			sum += calls
		}
		most[strip] = max(most[strip], sum)
	}
	for _, o := range outcomes {
		f.series = append(f.series, series{fill: o.dot.Color, hatched: o.outcome >= measure.Unknown})
	}
	for i, name := range operations {
		for bin, column := range counts[i] {
			from, bottom := width*time.Duration(bin), lane(i, n)-0.5
			for k, o := range outcomes {
				calls := column[o.outcome]
				if calls == 0 {
					continue
				}
				f.rows = append(f.rows, []string{
					name, wording.Seconds(int64(from)), wording.Seconds(int64(from + width)), o.outcome.String(), strconv.Itoa(calls),
				})
				top := bottom + full*float64(calls)/float64(most[i])
				right := min((from + width*9/10).Seconds(), f.x.high)
				f.series[k].name = o.name
				f.series[k].areas = append(f.series[k].areas, area{from.Seconds(), right, bottom, top})
				bottom = top
			}
		}
	}
	return f, nil
}
