package corpus

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// clients gives each program a client.
func clients(programs ...string) string {
	text := fmt.Sprintf("clients: %d\nprogram:\n", len(programs))
	for i, program := range programs {
		text += fmt.Sprintf("  c%d: [%s]\n", i+1, program)
	}
	return text
}

// holds is a program that waits for a time and then holds the lock for a length of time.
func holds(from, length string) string { return "wait " + from + ", lock, work " + length + ", unlock" }

// faults is the scenario key with these faults.
func faults(lines ...string) string { return "faults: |\n  " + strings.Join(lines, "\n  ") + "\n" }

// inlineDefaults apply to an inline scenario that omits their keys. Its servers are the lock's, and so is its lease if
// the lock declares one. Otherwise the lease is 1s, or 4s on ZooKeeper.
var inlineDefaults = []string{"name: corpus", "network: 1ms", "heal: 2s", "until: 3s"}

// file holds the case of a row without an inline scenario. It is a script without expected events.
func (r row) file() string { return filepath.Join("testdata", r.fileName()) }

// fileName is DESIGN/BUG.txt or DESIGN/BUG.LABEL.txt.
func (r row) fileName() string {
	return filepath.FromSlash(strings.TrimSuffix(r.lockName(r.bug)+"."+slug(r.label), ".") + ".txt")
}

// setup reads the row's case. l is the row's lock.
func (r row) setup(l *testedLock) (runner.Setup, error) {
	if r.step != "" {
		return r.enumerated(l)
	} else if r.scenario == "" {
		script, err := search.Files{Locks: l.locks}.ReadScript(r.file())
		if err != nil {
			return runner.Setup{}, fmt.Errorf("%w; give the row a scenario, or run it with -pin", err)
		}
		return script.Setup, nil
	}
	text := strings.TrimSpace(r.scenario) + "\n"
	for _, line := range inlineDefaults {
		if key, _, _ := strings.Cut(line, " "); !strings.Contains("\n"+text, "\n"+key) {
			text += line + "\n"
		}
	}
	lease := time.Second
	if l.entry.Backend == scenarios.ZooKeeperMachine {
		lease = 4 * time.Second
	}
	s, err := scenarios.ParseFor(r.name(), []byte(text), l.entry, l.servers, cmp.Or(l.lease, lease))
	return runner.Setup{Scenario: s, Seed: cmp.Or(r.seed, 1)}, err
}
