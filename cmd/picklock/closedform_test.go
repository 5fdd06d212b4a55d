package main

import (
	"encoding/csv"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestSweepMatchesClosedForm runs the tutorial's sweep of the GETSET race, and compares the plotted shares with the
// probability that the first two of n uniform arrivals are close enough for it.
func TestSweepMatchesClosedForm(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	const window, seeds = 100 * time.Millisecond, 400
	page, folder := read(t, filepath.Join(docs, "tutorials", "getset-race.md")), t.TempDir()
	write(t, filepath.Join(folder, "window.yaml"), regexp.MustCompile("(?s)# window.yaml\n[^`]*").FindString(page))
	printed, code := run(t, folder, "sweep", "window.yaml", "--impl", "redis/getset,redis/getset-classic",
		"--find", "clobber", "--vary", "clients=3,5,9", "--vary", "latency=1ms,4ms", "--seeds", fmt.Sprint("1-", seeds),
		"--out", "window")
	if code != cli.ExitExpected {
		t.Fatalf("exit code %d: %s", code, printed)
	}
	points := 0
	for lock, closeEnough := range map[string]func(latency time.Duration) time.Duration{
		"redis-getset": func(latency time.Duration) time.Duration { return 4 * latency },
		// Two contenders in the same millisecond write the same value.
		"redis-getset-classic": func(latency time.Duration) time.Duration { return 2*latency - time.Millisecond/2 },
	} {
		file := filepath.Join(folder, "window", "violated-map-"+lock+".csv")
		rows, err := csv.NewReader(strings.NewReader(read(t, file))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows[1:] {
			number := func(column int) float64 { v, _ := strconv.ParseFloat(row[column], 64); return v }
			latency, _ := time.ParseDuration(row[2])
			low, high := number(4), number(5)
			want := 1 - math.Pow(1-float64(closeEnough(latency))/float64(window), number(1)-1)
			if number(6) != seeds || want < low || high < want {
				t.Errorf("%q: want %d runs, and %.3f within the interval", row, seeds, want)
			}
			points++
		}
	}
	if points != 12 {
		t.Errorf("the sweep has %d points, want 12", points)
	}
}
