package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	counts "github.com/picklock-dev/picklock/scenarios/effort"
)

// scalingCase is a command whose input has a size.
type scalingCase struct {
	name  string
	usual int
	// command has SIZE for the size, POINTS for as many values, and the files s.yaml and h.edn.
	command  string
	scenario string // with SIZE too
	history  func(size int) drawnHistory
	before   string // makes the command's input, and is not measured
	status   int
}

const (
	contendedScenario = `name: contended
lock: {name: job, lease: 1s}
clients: %s
program:
  others: [wait 2ms..20ms, lock for 16s, write, work 4ms..20ms, write, unlock, repeat]
until: %s
heal: 0s
grace: 10s
`
	// Each waiter is served once, and then c1 outlasts its lease.
	overstayScenario = `name: overstay
lock: {name: job, lease: 1s}
clients: SIZE
program:
  c1: [lock, work 300ms, unlock, wait 2s, lock, work 3s, unlock]
  c2: [wait 2500ms, lock, work 10ms, unlock]
  others: [wait 100ms..200ms, lock, work 1ms, unlock]
until: 8s
`
	// The fault comes after many rounds.
	lateScenario = `name: late
lock: {name: job, lease: 200ms}
clients: 3
program:
  others: [wait 2ms..20ms, lock for 2s, write, work 5ms..20ms, write, unlock, repeat]
faults: pause holder for 500ms at SIZEs
until: SIZE.5s
`
	raceScenario = `name: race
lock: {name: job, lease: 200ms}
clients: SIZE
program:
  c1: [lock, work 1s, unlock]
  others: [wait 160ms..204ms, lock for 2s, write, work 5ms..20ms, write, unlock]
faults: crash c1 on c1 after SETNX
heal: 100ms
until: 1s
grace: 1s
`
)

func scalingCases() []scalingCase {
	const (
		run, saved = "run s.yaml --impl redis/locker --seeds ", " --out saved"
		sweep      = "sweep s.yaml --grants 0 --impl "
		race       = "hunt s.yaml --impl redis/getset"
	)
	crowded, long := fmt.Sprintf(contendedScenario, "SIZE", "2s"), fmt.Sprintf(contendedScenario, "8", "SIZEs")
	short := fmt.Sprintf(contendedScenario, "4", "500ms")
	keys := func(n int) drawnHistory { return drawnHistory{clients: 5, keys: n, holds: 4 * n} }
	lasting := func(n int) drawnHistory { return drawnHistory{clients: 5, keys: 1, holds: n} }
	queue := func(n int) drawnHistory { return drawnHistory{clients: n, keys: 1, holds: 2 * n, overlaps: true} }
	plainQueue := func(n int) drawnHistory { return drawnHistory{clients: n, keys: 1, holds: n} }
	unreleased := func(n int) drawnHistory { return drawnHistory{clients: n, keys: 1, holds: n, neverReleases: true} }
	return []scalingCase{
		{name: "run/clients", usual: 16, command: run + "1", scenario: crowded},
		{name: "run/time", usual: 5, command: run + "1", scenario: long},
		{name: "run/seeds", usual: 10, command: run + "1-SIZE", scenario: short},
		{name: "hunt/clients", usual: 30, command: race, scenario: raceScenario, status: 1},
		{name: "hunt/time", usual: 2, command: "hunt s.yaml --impl redis/getset-classic", scenario: lateScenario, status: 1},
		{name: "replay/time", usual: 5, before: run + "1" + saved, command: "replay saved/latest", scenario: long},
		{name: "plot/time", usual: 5, before: run + "1" + saved, command: "plot saved/latest", scenario: long},
		{name: "sweep/clients-redis", usual: 32, command: "sweep --impl redis/locker --seeds 1 --vary clients=SIZE"},
		{name: "sweep/clients-zk", usual: 32, command: "sweep --impl zk/fair --seeds 1 --vary clients=SIZE"},
		{name: "sweep/clients-herd", usual: 16, command: "sweep --impl zk/herd --seeds 1 --vary clients=SIZE"},
		{
			name: "sweep/clients-overlap", usual: 50, scenario: overstayScenario,
			command: sweep + "redis/setnx-px --seeds 1-3 --vary clients=SIZE",
		},
		{name: "sweep/time", usual: 10, command: sweep + "redis/pubsub --seeds 1 --vary clients=8", scenario: long},
		{name: "sweep/seeds", usual: 20, command: sweep + "redis/pubsub --seeds 1-SIZE --vary clients=4", scenario: short},
		{name: "sweep/points", usual: 20, command: sweep + "redis/pubsub --seeds 1 --vary lease=POINTS", scenario: short},
		{
			name: "envelope/seeds", usual: 5, scenario: short,
			command: "envelope s.yaml --impl redis/setnx-px --seeds 1-SIZE --vary work=1ms,2s",
		},
		{name: "compare/seeds", usual: 20, command: "compare crash --impl redis/locker --plots=false --seeds 1-SIZE"},
		{name: "check/keys", usual: 1000, command: "check h.edn", history: keys},
		{name: "check/time", usual: 5000, command: "check h.edn", history: lasting},
		{name: "check/time-lease", usual: 2000, command: "check h.edn --lease 1s", history: lasting},
		{name: "check/clients", usual: 100, command: "check h.edn", history: queue, status: 1},
		{name: "check/queue-lease", usual: 500, command: "check h.edn --lease SIZEms", history: plainQueue},
		{name: "check/unreleased", usual: 4000, command: "check h.edn", history: unreleased, status: 1},
		{name: "check/unreleased-lease", usual: 4000, command: "check h.edn --lease 1s", history: unreleased, status: 1},
		{name: "convert/time", usual: 5000, command: "convert h.edn --out h.jsonl", history: lasting},
		{name: "export/keys", usual: 1000, command: "export h.edn --out h.json", history: keys},
	}
}

// BenchmarkScaling runs each command at a usual size and at ten times that. It reports by what factor the CPU time,
// the peak memory and the work grow. The work is the simulated events, or else the size.
func BenchmarkScaling(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes minutes")
	}
	program := buildCommand(b, "../..")
	other := ""
	if *beside != "" {
		other = buildCommand(b, *beside)
	}
	for _, c := range scalingCases() {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				small, large := c.cost(b, program, c.usual), c.cost(b, program, 10*c.usual)
				b.ReportMetric(large.seconds, "CPU-s")
				b.ReportMetric(large.megabytes, "MB")
				b.ReportMetric(large.seconds/small.seconds, "x-CPU")
				b.ReportMetric(large.megabytes/small.megabytes, "x-MB")
				b.ReportMetric(large.work/small.work, "x-work")
				if other != "" {
					small, large = c.cost(b, other, c.usual), c.cost(b, other, 10*c.usual)
					b.ReportMetric(large.seconds/small.seconds, "x-CPU-beside")
					b.ReportMetric(large.megabytes/small.megabytes, "x-MB-beside")
				}
			}
		})
	}
}

type scalingCost struct{ seconds, megabytes, work float64 }

func (c scalingCase) cost(b *testing.B, program string, size int) (cost scalingCost) {
	b.Helper()
	points := make([]string, size)
	for i := range points {
		points[i] = fmt.Sprintf("%dms", 1000+i)
	}
	sized := strings.NewReplacer("SIZE", fmt.Sprint(size), "POINTS", strings.Join(points, ","))
	directory, file, input := b.TempDir(), "s.yaml", sized.Replace(c.scenario)
	if c.history != nil {
		file, input = "h.edn", c.history(size).text()
	}
	if err := os.WriteFile(filepath.Join(directory, file), []byte(input), 0o600); err != nil {
		b.Fatal(err)
	}
	picklock := func(line, log string) *exec.Cmd {
		command := exec.Command(program, strings.Fields(sized.Replace(line))...)
		command.Dir, command.Env = directory, append(os.Environ(), counts.Variable+"="+log)
		return command
	}
	if c.before != "" {
		costOf(b, picklock(c.before, ""))
	}
	log := filepath.Join(directory, "effort")
	cost.seconds, cost.megabytes = costWithStatus(b, picklock(c.command, log), c.status)
	cost.work = float64(size)
	if total, err := counts.Sum(log); err == nil && total.Events > 0 {
		cost.work = float64(total.Events)
	}
	return cost
}

// drawnHistory is that of fair locks for which all clients wait. If it overlaps, its last hold but one is not released.
type drawnHistory struct {
	clients, keys, holds int
	overlaps             bool
	neverReleases        bool
}

func (h drawnHistory) text() string {
	var text strings.Builder
	r, now := rand.New(rand.NewPCG(1, 0)), 0
	add := func(hold int, result, f string) {
		now += 1 + r.IntN(1_000_000)
		fmt.Fprintf(&text, "{:process %d :type :%s :f :%s :key \"k%d\" :time %d}\n", hold%h.clients, result, f,
			hold*h.keys/h.holds, now)
	}
	if h.neverReleases { // so nobody waits either
		for hold := range h.holds {
			add(hold, "invoke", "acquire")
			add(hold, "ok", "acquire")
		}
		return text.String()
	}
	for hold := range h.clients {
		add(hold, "invoke", "acquire")
	}
	for hold := range h.holds {
		add(hold, "ok", "acquire")
		if !h.overlaps || hold != h.holds-2 {
			add(hold, "invoke", "release")
			add(hold, "ok", "release")
		}
		if hold+h.clients < h.holds {
			add(hold+h.clients, "invoke", "acquire")
		}
	}
	return text.String()
}
