package chart

import (
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
)

func TestDenseLineKeepsItsExtremes(t *testing.T) {
	var zigzag []vg.Point
	for i := range 10_000 {
		zigzag = append(zigzag, vg.Point{X: vg.Length(i) / 1000, Y: vg.Length(i % 7)})
	}
	zigzag[4321].Y, zigzag[4400].Y = 100, -100
	kept := withoutHiddenPoints(zigzag)
	if len(kept) > 80 {
		t.Errorf("20 columns have %d points", len(kept))
	}
	for _, i := range []int{0, 4321, 4400, len(zigzag) - 1} {
		if !slices.Contains(kept, zigzag[i]) {
			t.Errorf("point %d is lost", i)
		}
	}
}
