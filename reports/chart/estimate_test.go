package chart

import (
	"bytes"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/sample"
)

func TestSavedSweepDrawsTheSame(t *testing.T) {
	totals := totalsOf(sweepOf(t)[:4])
	var saved bytes.Buffer
	if err := totals.Save(&saved); err != nil {
		t.Fatal(err)
	}
	sample.Golden(t, "sweep-format-2.json", saved.Bytes())
	read, err := readSweep(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range mutexKinds() {
		want, err := totals.Draw(kind)
		got, again := read.Draw(kind)
		if err != nil || again != nil {
			t.Fatal(kind, err, again)
		}
		if got.caption != want.caption || !slices.EqualFunc(got.rows, want.rows, slices.Equal) {
			t.Errorf("%s is drawn as %v, want %v", kind, got.rows, want.rows)
		}
	}
}

func FuzzReadSweep(f *testing.F) {
	if stored, err := os.ReadFile("testdata/sweep-format-1.json"); err == nil {
		f.Add(stored)
	}
	f.Add([]byte(`{"sweep_format":1,"cells":[{"runs":1,"measured":1,"found":1,"besides":"a=1"}]}`))
	f.Add([]byte(`{"sweep_format":1,"cells":[null]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		totals, err := readSweep(text)
		if err != nil {
			return
		}
		figures := totals.HeatMaps()
		for _, kind := range SweepKinds() {
			if figure, err := totals.Draw(kind); err == nil {
				figures = append(figures, NamedFigure{kind, figure})
			}
		}
		if err := totals.WritePage(io.Discard, figures, ""); err != nil {
			t.Error(err)
		}
	})
}

func TestPageKeepsLabelsAsText(t *testing.T) {
	totals := totalsOf(sweepOf(t))
	totals.Labels = map[string]string{"some/queue": "<script>"}
	figure, err := totals.Draw("requests")
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	if err := totals.WritePage(&page, []NamedFigure{{"requests", figure}}, ""); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(page.String(), "<script>") || !strings.Contains(page.String(), "<td>&lt;script&gt;</td>") {
		t.Error("the label is missing, or is markup")
	}
}
