package main

import (
	"fmt"
	"slices"
	"strings"
)

// part is a set of runs that can be selected.
type part struct {
	name  string
	steps []step
	slow  bool // left out by default
}

// step is one command, whose output is recorded.
type step struct {
	name string
	// args are those of picklock, or with corpus those of go test. $TREE is the root of the version's files.
	args   string
	corpus bool
	serial bool // the command refuses --jobs
}

const (
	// A time limit would make the shrunk counterexample depend on the machine's load.
	shrunk   = " --shrink-budget 24h"
	unshrunk = " --shrink-budget 0s"

	suiteRuns = "run crossed extremes generated --seeds 1-5" + unshrunk
	guestRuns = "run crash late-release release-faults --seeds 1-2" + unshrunk

	// slowRows matches the corpus's rows in other languages, and one that spins until a watchdog ends it.
	slowRows = `^TestRows$/(^(python|node|java)-|^job-.*-node$)|^TestRows$/^statistics$/^spins$`
)

var allParts = []part{
	{name: "library", steps: []step{
		{name: "all", args: "run --seeds 1-3" + unshrunk},
		// Saving a run is slow, so only these have counterexamples.
		{name: "saved", args: "run dead-record zk-lost-wakeup --seeds 1-3 --keep first" + unshrunk},
	}},
	{name: "suite", steps: []step{
		{name: "redis", args: suiteRuns + " --impl redis/locker"},
		{name: "zookeeper", args: suiteRuns + " --impl zk/locker"},
	}},
	{name: "hunt", steps: []step{
		{name: "seeds", args: "hunt dead-record --impl redis/getset --find R1" + shrunk},
		{name: "exhaustive", serial: true, args: "hunt small-race --impl redis/getset --strategy exhaustive" + shrunk},
	}},
	{name: "compare", steps: []step{{name: "published", args: "compare --impl published"}}},
	{name: "sweep", steps: []step{
		{name: "steady", args: "sweep --vary clients=2,8"},
		{name: "faults", args: "sweep dead-record --vary latency=1ms,2ms --seeds 1-20"},
	}},
	{name: "go", steps: []step{
		{name: "lock", args: "run --in $TREE/examples/textbook --seeds 1" + unshrunk},
		{name: "jobs", args: "run --in $TREE/examples/jobs --impl TestWait,TestLead --seeds 1" + unshrunk},
	}},
	{name: "python", steps: []step{
		{name: "lock", args: guestRuns +
			" --in $TREE/examples/guests/python/pairs.py --impl python/Lock,python/BrokenCheckThenDelete"},
		{name: "job", args: "run --seeds 1" + unshrunk +
			" --in $TREE/examples/guests/python/jobs/get_then_set.py --impl python/Job"},
	}},
	{name: "node", steps: []step{{name: "lock", args: guestRuns +
		" --in $TREE/examples/guests/node/pairs.js --impl node/lock,node/lockBrokenCheckThenDelete"}}},
	{name: "java", steps: []step{{name: "lock", args: guestRuns +
		" --in $TREE/examples/guests/java/Pairs.java --impl java/Lock,java/BrokenCheckThenDelete"}}},
	{name: "corpus", steps: []step{{name: "rows", corpus: true, args: "-run ^TestRows$ -skip " + slowRows}}},
	{name: "corpus-slow", slow: true, steps: []step{{name: "rows", corpus: true, args: "-run " + slowRows}}},
}

func selectParts(list string) (selected, omitted []part, err error) {
	wanted := strings.Split(list, ",")
	for _, name := range wanted {
		exists := slices.ContainsFunc(allParts, func(p part) bool { return p.name == name })
		if !exists && name != "all" && name != "default" {
			return nil, nil, fmt.Errorf("-parts: there is no part %q; use default, all, or any of %s", name, names(allParts))
		}
	}
	for _, p := range allParts {
		isDefault := !p.slow && slices.Contains(wanted, "default")
		if isDefault || slices.Contains(wanted, "all") || slices.Contains(wanted, p.name) {
			selected = append(selected, p)
		} else {
			omitted = append(omitted, p)
		}
	}
	return selected, omitted, nil
}

func names(parts []part) string {
	var all []string
	for _, p := range parts {
		all = append(all, p.name)
	}
	return strings.Join(all, ", ")
}
