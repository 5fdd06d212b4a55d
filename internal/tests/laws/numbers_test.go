package laws

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// TestNumbersCanBeRecomputed sweeps each scenario with three seeds, and compares all its CSV with the second opinion.
func TestNumbersCanBeRecomputed(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		s, grants := g.drawMeasurement()
		plan := campaign.Sweep{
			Entrants: []campaign.Entrant{{Scenario: s, Implementation: g.lock}}, Locks: locks, Grants: grants,
			Variations: [][]scenarios.Variation{{{Quantity: scenarios.VaryClients, Value: strconv.Itoa(s.Clients)}}},
			Seeds:      scenarios.SeedsUpTo(3),
		}
		var table bytes.Buffer
		var runs sample
		results := &sweep.Accumulator{Table: &table}
		err := plan.Each(t.Context(), func(run measure.SweepRun) error {
			if run.Summary == nil {
				return fmt.Errorf("seed %d: %s", run.Seed, run.Error)
			}
			runs = append(runs, g.repeat(&run))
			return results.Add(run)
		})
		if err != nil {
			t.Fatalf("%s: %v\n%s", g.lock, err, s.Text)
		}
		lines := g.readCSV(&table)
		for i, line := range lines {
			runs[i].columns["clients"], runs[i].columns["varied_value"] = float64(s.Clients), float64(s.Clients)
			columns := slices.Concat(slices.Collect(maps.Keys(line)), slices.Collect(maps.Keys(runs[i].columns)))
			g.compareLine(s, "sweep.csv", line, runs[i].columns, where(columns, isMeasure))
			if line["lower_bounds"] != "" && len(runs[i].unfinished) == 0 {
				g.violation(s, "sweep.csv has the lower bounds %s, although every wait has ended", line["lower_bounds"])
			}
		}
		totals := chart.Sweep{Totals: results.Totals()}
		for _, kind := range chart.SweepKinds() {
			g.compareFigure(s, totals, kind, expectedRows(kind, runs, lines))
		}
	})
}

func isMeasure(column string) bool {
	return !slices.Contains([]string{
		"varied", "scenario", "implementation", "knobs", "lease_s", "latency_least_s", "latency_most_s", "seed", "result",
		"shown", "error", "steady", "server", "lower_bounds",
	}, column)
}

// drawMeasurement draws a subject, and either a steady state or a short workload that may have a fault.
func (g *generator) drawMeasurement() (s *scenarios.Scenario, grants int) {
	subjects := []string{
		g.oneOf(allLocks...), semaphore, readWriteLock, job, loop, g.oneOf(allLocks...), g.oneOf(usersLock, noLock),
	}
	g.lock = subjects[g.seed%uint64(len(subjects))]
	steady := g.lock != loop && g.random.IntN(3) == 0
	clients := 3 + g.random.IntN(3)
	text := fmt.Sprintf("name: drawn\nclients: %d\nnetwork: 1ms..%s\nprofile: %s\nlock: {name: %s, lease: 1s}\n", clients,
		g.between(2, 6), g.oneOf("none", "loopback"), map[bool]string{true: "/lock", false: "job"}[g.onZooKeeper()])
	text += "program:\n"
	for i := range clients {
		text += fmt.Sprintf("  c%d: [%s]\n", i+1, g.drawProgram(steady))
	}
	if g.onZooKeeper() {
		text += "server: zookeeper\n"
	} else if g.lock == "redis/redlock" {
		text += "servers: 3\n"
	}
	if steady {
		text, grants = text+"grants: "+g.oneOf("2", "14")+"\n", 1
	} else {
		text += "heal: 3s\nuntil: 4s\n"
	}
	if !steady && g.random.IntN(3) > 0 {
		text += "faults: " + strings.ReplaceAll(g.fill(g.oneOf("crash CLIENT MANNER AT", "crash c1 MANNER AT",
			"pause CLIENT for SPAN AT", "cut c1-SERVER for SPAN MANNER AT", "down SERVER for SPAN AT")), "@", "") + "\n"
	}
	entry, err := locks.Lookup(g.lock)
	if err == nil {
		s, err = scenarios.Parse("drawn.yaml", []byte(text))
	}
	if err != nil {
		g.Fatalf("%s: %v\n%s", entry.Name, err, text)
	}
	return s, grants
}

func (g *generator) drawProgram(steady bool) string {
	think, work, end := g.between(10, 300), g.between(10, 700), g.oneOf("", ", repeat 2")
	if steady {
		think, work, end = g.between(2, 60), g.between(2, 40), ", repeat"
	}
	acquire := g.oneOf("lock", "lock", "lock", "lock for 300ms", "try")
	if strings.HasPrefix(g.lock, "users/") || g.lock == "zk/go-zookeeper" {
		acquire = "lock"
	}
	switch {
	case g.lock == loop:
		return fmt.Sprintf("wait 1ms..%s, loop", think)
	case g.lock == job:
		return fmt.Sprintf("wait 1ms..%s, run %s..%s%s", think, work/2, 2*work, end)
	case g.lock == readWriteLock:
		acquire = g.oneOf("lock", "read lock", "read lock")
	}
	return fmt.Sprintf("wait 1ms..%s, %s, work %s..%s, unlock%s", think, acquire, work/2, 2*work, end)
}

// repeat makes a run of a sweep again, for its history.
func (g *generator) repeat(run *measure.SweepRun) *recount {
	s, err := scenarios.Parse("ran.yaml", []byte(run.ScenarioText))
	if err != nil {
		g.Fatal(err)
	}
	setup := g.setup(s)
	setup.Seed, setup.WholeFlood, setup.ListsSkipped = run.Seed, true, true
	return newRecount(g.finish(setup), s.Grants > 0)
}

type line map[string]string

func (g *generator) readCSV(text *bytes.Buffer) (lines []line) {
	records, err := csv.NewReader(text).ReadAll()
	if err != nil {
		g.Fatal(err)
	}
	for _, record := range records[1:] {
		l := line{}
		for i, name := range records[0] {
			l[name] = record[i]
		}
		lines = append(lines, l)
	}
	return lines
}

// expectedRows takes the verdicts from sweep.csv, since other laws test those. Stuck runs get rows of their own.
func expectedRows(kind string, runs sample, lines []line) (all []row) {
	if kind == "violated" {
		return shareOfRuns(count(lines, func(l line) bool { return l["shown"] != "" }), float64(len(lines)))
	}
	var groups [2]sample
	for i, r := range runs {
		words, group := []string{"stuck"}, 0
		if r.header.Function() != "" {
			words = []string{"lost-wake-up", "orphan", "recovery"}
		}
		stuck := slices.ContainsFunc(words, func(word string) bool { return strings.Contains(lines[i]["shown"], word) })
		if stuck && kind != "overlap" && kind != "holders" {
			group = 1
		}
		groups[group] = append(groups[group], r)
	}
	var medians, tails []row
	for _, group := range where(groups[:], func(s sample) bool { return len(s) > 0 }) {
		rows := group.rows(kind)
		if kind == "wait" && len(rows) > 0 {
			rows, tails = rows[:1], append(tails, rows[1])
		}
		medians = append(medians, rows...)
	}
	return append(medians, tails...)
}

func (g *generator) compareFigure(s *scenarios.Scenario, totals chart.Sweep, kind string, want []row) {
	figure, err := totals.Draw(kind)
	if err != nil { // it need not be drawn if all is zero
		name := map[string]string{"violated": "share_of_runs", "handoff": "handoffs"}[kind] + means[kind].column
		if slices.ContainsFunc(want, func(r row) bool { return name == "" || r[name] > 0 }) {
			g.violation(s, "%s is not drawn (%v), want %v", kind, err, want)
		}
		return
	}
	var text bytes.Buffer
	if err := figure.WriteCSV(&text); err != nil {
		g.Fatal(err)
	}
	lines := g.readCSV(&text)
	if len(lines) != len(want) {
		g.violation(s, "%s.csv has %d rows, want %d", kind, len(lines), len(want))
		return
	}
	for i := range lines {
		g.compareLine(s, kind+".csv", lines[i], want[i], slices.Collect(maps.Keys(want[i])))
	}
}

var computedInIntegers = regexp.MustCompile(`jain|mean|readers|writers`)

// compareLine allows for the rounding of each cell.
func (g *generator) compareLine(s *scenarios.Scenario, file string, got line, want row, columns []string) {
	slices.Sort(columns)
	for _, name := range slices.Compact(columns) {
		value, known := want[name]
		if !known {
			value = missing
		}
		number, err := strconv.ParseFloat(got[name], 64)
		_, decimals, _ := strings.Cut(got[name], ".")
		tolerance := 0.51*math.Pow(10, -float64(len(decimals))) + 1e-8
		if computedInIntegers.MatchString(file + name) {
			tolerance += 2e-5
		}
		if (got[name] == "") != math.IsNaN(value) || got[name] != "" && (err != nil || math.Abs(number-value) > tolerance) {
			g.violation(s, "%s has %s = %q, want %v", file, name, got[name], value)
		}
	}
}
