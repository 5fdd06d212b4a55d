package main

import (
	"encoding/csv"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// textbookFigure runs a command on a scenario, checks that its figure for print has some texts, and returns its rows.
func textbookFigure(t *testing.T, scenario, figure string, args, texts []string) [][]string {
	t.Helper()
	long.ForChange(t)
	t.Parallel()
	folder := t.TempDir()
	write(t, filepath.Join(folder, "s.yaml"), scenario)
	printed, code := run(t, folder, append(args, "s.yaml", "--width", "85mm", "--out", "out")...)
	if code != cli.ExitExpected || strings.Contains(printed, "note: ") {
		t.Fatalf("exit code %d: %s", code, printed)
	}
	svg := read(t, filepath.Join(folder, "out", figure+".svg"))
	for _, text := range texts {
		if !strings.Contains(svg, text+"<") {
			t.Errorf("the figure lacks %q", text)
		}
	}
	rows, err := csv.NewReader(strings.NewReader(read(t, filepath.Join(folder, "out", figure+".csv")))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}

func numberIn(t *testing.T, cell string) float64 {
	t.Helper()
	n, err := strconv.ParseFloat(cell, 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A server whose clock is fast by d ends a lease after lease/(1+d), so it breaks the lock from d = lease/work - 1.
func TestDriftThresholdMatchesFormula(t *testing.T) {
	rows := textbookFigure(t, `name: drift
lock: {lease: 1s}
clients: 2
network: 1ms
program:
  c1: [lock, work 800ms, unlock]
  c2: [wait 450ms, lock, work 500ms, unlock]
until: 5s
`, "envelope", []string{
		"envelope", "--impl", "redis/setnx-px:retry=2ms:retry-max=2ms", "--vary", "drift server=0%,90%",
		"--vary", "work=0.55 leases,0.95 leases", "--points", "7,5", "--seeds", "1",
		"--predicted", "1/work - 1", "--label", "predicted=lease / work - 1",
	}, []string{"clock drift (%)", "work per critical section (leases)", ">lease / work - 1"})
	if len(rows) != 35 {
		t.Errorf("the diagram has %d cells, want 35", len(rows))
	}
	for _, row := range rows {
		drift, work := numberIn(t, row[0])/100, numberIn(t, row[1])
		if broke := row[3] == "1"; broke != (drift > 1/work-1) {
			t.Errorf("%q: the threshold is a drift of %.3f", row, 1/work-1)
		}
	}
}

// Redlock has two holders if a majority of its servers lose the key, and each does so with the same probability.
func TestRedlockQuorumMatchesBinomial(t *testing.T) {
	rows := textbookFigure(t, `name: steps
servers: 3
lock: {lease: 1s}
clients: 2
network: 1ms
program:
  c1: [lock, work 300ms, unlock]
  c2: [wait 200ms, lock for 50ms, work 10ms, unlock]
faults: maybe 1/2 clock server step +2s at 100ms
until: 1s
`, "violated-map", []string{
		"sweep", "--impl", "redis/redlock", "--find", "mutual-exclusion", "--seeds", "1-100",
		"--vary", "maybe ?/4 clock server step +2s at 100ms=1,3", "--vary", "servers=3,7",
	}, []string{"clock step", ">1/4", ">3/4"})
	if len(rows) != 4 {
		t.Errorf("the map has %d cells, want 4", len(rows))
	}
	for _, row := range rows {
		p, n := numberIn(t, row[1])/4, numberIn(t, row[2])
		want, ways := 0.0, 1.0
		for k := n; k > n/2; k-- {
			want += ways * math.Pow(p, k) * math.Pow(1-p, n-k)
			ways *= k / (n - k + 1)
		}
		if want < numberIn(t, row[4]) || want > numberIn(t, row[5]) {
			t.Errorf("%q: want %.3f within the interval", row, want)
		}
	}
}
