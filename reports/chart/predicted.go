package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// addPredictions gives each formula a curve for each value of the further quantities.
func (s *sweepGrid) addPredictions(l *lines) {
	labels := sweep.PredictionNames(len(s.Predictions))
	others := s.Distinct(func(c *sweep.Cell) string { return c.Besides })
	for i, p := range s.Predictions {
		if p.Kind != l.kind.Name {
			continue
		}
		drawn := series{
			name: s.Label(labels[i], "predicted: "+p.Text),
			line: draw.LineStyle{Color: black, Width: 0.8, Dashes: l.freeDashes()},
		}
		for _, besides := range others {
			at := p.Along(besides)
			drawn.lines = append(drawn.lines, s.sampled(at, l))
			for _, v := range s.values {
				value := decimalsOf(at(sweep.NumberOf(v.text)))[0]
				row := []string{drawn.name, v.text, "predicted", value, "", "", "", "", "", sweep.NumberCell(v.text)}
				l.rows = append(l.rows, append(row, besidesValues(besides)...))
			}
		}
		l.predicted = append(l.predicted, drawn)
		l.formulas = wording.Sentences(l.formulas, curveNote(s.Label(labels[i], ""), s.FormulaWords(p.Text)))
		if len(others) > 1 {
			l.formulas += " It is drawn once for each line."
		}
	}
}

// freeDashes returns a pattern for a predicted curve that no line has yet, if one is left. It is never solid.
func (l *lines) freeDashes() []vg.Length {
	const patterns = 4
	drawn := slices.Clone(l.predicted)
	for _, c := range l.curves {
		drawn = append(drawn, c.line)
	}
	for i := range patterns {
		dashes := curve(1 + i).Dashes
		if !slices.ContainsFunc(drawn, func(s series) bool { return slices.Equal(s.line.Dashes, dashes) }) {
			return dashes
		}
	}
	return curve(1 + len(l.predicted)%patterns).Dashes
}

// curveNote gives the formula of a predicted curve in a caption. The label is the user's, or "".
func curveNote(label, formula string) string {
	if label == "" {
		return "The predicted curve is " + formula + "."
	}
	return `The curve "` + label + `" is the prediction ` + formula + "."
}

// sampled evaluates a function at the values of the quantity, and between them.
func (s *sweepGrid) sampled(at func(float64) float64, l *lines) (points plotter.XYs) {
	places := l.places
	const samplesPerInterval = 16
	for i := range (len(places)-1)*samplesPerInterval + 1 {
		left := i / samplesPerInterval
		right := min(left+1, len(places)-1)
		part := float64(i%samplesPerInterval) / samplesPerInterval
		between := func(from, to float64) float64 { return from + float64(part*(to-from)) }
		x := between(sweep.NumberOf(s.values[left].text), sweep.NumberOf(s.values[right].text))
		place := between(places[left], places[right])
		if s.Axis != nil && !l.x.ordinal { // the formula of the axis need not be linear
			place = min(max(float64(s.Axis.Place(x)), min(places[left], places[right])), max(places[left], places[right]))
		}
		points = append(points, plotter.XY{X: place, Y: at(x)})
	}
	return points
}

// clipPredictions breaks the curves where the vertical axis cannot show them, and returns the range of the rest.
func (l *lines) clipPredictions() (low, high float64) {
	low, high = math.Inf(1), math.Inf(-1)
	for i := range l.predicted {
		var parts []plotter.XYs
		for _, whole := range l.predicted[i].lines {
			joined := false
			for _, p := range whole {
				shown := sweep.IsDrawable(p.Y) && p.Y <= l.ceiling && (!l.y.logarithmic || p.Y >= 1/sweep.LargestPrediction)
				if shown && !joined {
					parts = append(parts, nil)
				}
				if shown {
					parts[len(parts)-1] = append(parts[len(parts)-1], p)
					low, high = min(low, p.Y), max(high, p.Y)
				}
				joined = shown
			}
		}
		l.predicted[i].lines = parts
		if parts == nil {
			l.warning = wording.Sentences(l.warning, "A formula lies beyond the vertical axis, and is not drawn.")
		}
	}
	return low, high
}
