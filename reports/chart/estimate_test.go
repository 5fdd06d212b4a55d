package chart

import (
	"bytes"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

func TestConfidenceInterval(t *testing.T) {
	e := spread{}.with(1).with(2).with(6).estimate() // the standard error is sqrt(7/3)
	if e.value != 3 || e.low != 0 || math.Abs(e.high-9.573) > 0.001 || e.least != 1 || e.greatest != 6 {
		t.Errorf("the estimate is %+v", e)
	}
	if got := studentT(30); math.Abs(got-2.042) > 0.001 {
		t.Errorf("t for 30 degrees of freedom is %v", got)
	}
}

func TestUnfinishedWaitsCount(t *testing.T) {
	var c sweepCell
	c.Waits.addAll(measure.Distribution{1, 2, 5})
	c.Unfinished.addAll(measure.Distribution{3, 9}) // so 20, 40 and 70 % have ended after 1, 2 and 5
	if ns, atLeast := c.waitQuantile(500); ns != 5 || atLeast {
		t.Errorf("the median is %d, lower bound %v", ns, atLeast)
	}
	if ns, atLeast := c.waitQuantile(990); ns != 9 || !atLeast {
		t.Errorf("p99 is %d, lower bound %v", ns, atLeast)
	}
}

func TestSavedSweepDrawsTheSame(t *testing.T) {
	totals := totalsOf(sweepOf(t)[:4])
	var saved bytes.Buffer
	if err := totals.Save(&saved); err != nil {
		t.Fatal(err)
	}
	sample.Golden(t, "sweep-format-2.json", saved.Bytes())
	read, err := ReadSweep(saved.Bytes())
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

func TestReadSweepRefusesALostMean(t *testing.T) {
	for mean, valid := range map[string]bool{"2": true, "null": false, "4": false} {
		_, err := ReadSweep([]byte(`{"sweep_format": 1, "cells": [{"runs": 2, "measured": 2,
			"figures": {"throughput": {"n": 2, "least": 1, "greatest": 3, "mean": ` + mean + `}}}]}`))
		if (err == nil) != valid {
			t.Errorf("mean %s: %v", mean, err)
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
		totals, err := ReadSweep(text)
		if err != nil {
			return
		}
		figures := totals.HeatMaps()
		for _, kind := range SweepKinds() {
			if figure, err := totals.Draw(kind); err == nil {
				figures = append(figures, NamedFigure{kind, figure})
			}
		}
		if err := totals.WritePage(io.Discard, figures); err != nil {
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
	if err := totals.WritePage(&page, []NamedFigure{{"requests", figure}}); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(page.String(), "<script>") || !strings.Contains(page.String(), "<td>&lt;script&gt;</td>") {
		t.Error("the label is missing, or is markup")
	}
}

func TestLateGrantDoesNotStandForTimeouts(t *testing.T) {
	var finished, timedOut histogram
	finished.add(10, 80)
	finished.add(101, 1)
	timedOut.add(100, 19)
	if ns, atLeast := percentile(&finished, &timedOut, 990); ns != 101 || !atLeast {
		t.Errorf("the 99th percentile is %d, a lower bound: %v", ns, atLeast)
	}
}
