package clocks

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/sim"
)

const mapEntries = 40

func filled[K comparable](key func(int) K) map[K]bool {
	m := map[K]bool{}
	for i := range mapEntries {
		m[key(i)] = true
	}
	return m
}

var (
	madeAtStart   = filled(func(i int) string { return fmt.Sprint("key", i) })
	listedAtStart = slices.Collect(maps.Keys(madeAtStart))
)

// mapOrders has a line for each way to make a map, and each kind of key that the runtime treats apart.
func mapOrders(t *testing.T) (lines []string) {
	add := func(name string, order any) { lines = append(lines, fmt.Sprint("order ", name, order)) }
	sim.Run(t, sim.Config{Seed: 1}, func(*sim.World) {
		add("made at start", slices.Collect(maps.Keys(madeAtStart)))
		add("listed at start", listedAtStart)
		add("int32", slices.Collect(maps.Keys(filled(func(i int) int32 { return int32(i) }))))
		add("int64", slices.Collect(maps.Keys(filled(func(i int) int64 { return int64(i) }))))
		add("any", slices.Collect(maps.Keys(filled(func(i int) any { return [3]int{i} }))))

		onStack, shared := map[int]bool{}, sync.Map{}
		for i := range mapEntries {
			onStack[i] = true
			shared.Store(i, true)
		}
		var ofStack, ofShared []any
		for key := range onStack {
			ofStack = append(ofStack, key)
		}
		for key := range shared.Range {
			ofShared = append(ofShared, key)
		}
		add("on the stack", ofStack)
		add("sync.Map", ofShared)
	})
	return lines
}

func TestLargeMapsHaveOneOrderInAllProcesses(t *testing.T) {
	const isChild = "PRINT_MAP_ORDERS"
	own := mapOrders(t)
	if os.Getenv(isChild) != "" {
		fmt.Println(strings.Join(own, "\n"))
		return
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), isChild+"=1")
	out, err := child.Output()
	if err != nil || len(own) == 0 {
		t.Fatalf("%v, with the orders %q", err, own)
	}
	for _, line := range own {
		if !strings.Contains(string(out), line) {
			t.Errorf("another process does not have the %s", line)
		}
	}
}
