package overlay

// mapOrder makes the order of a map depend only on its keys, on the calls that filled it, and on the simulated time.
// Keys that are addresses still differ between processes.
var mapOrder = patch{
	changes: map[string][]change{
		// The portable hash function with a fixed key takes the place of the processor's.
		"internal/runtime/maps/runtime_alg.go": {{
			name: "AlgInit", was: "func()",
			first: "for i := range hashkey { hashkey[i] = uintptr(uint64(i+1) * 0x9e3779b97f4a7c15) }; return",
		}},
		"internal/runtime/maps/map.go":             unseeded("Map.PutSlot"),
		"internal/runtime/maps/runtime.go":         unseeded("runtime_mapassign"),
		"internal/runtime/maps/runtime_fast32.go":  unseeded("runtime_mapassign_fast32", "runtime_mapassign_fast32ptr"),
		"internal/runtime/maps/runtime_fast64.go":  unseeded("runtime_mapassign_fast64", "runtime_mapassign_fast64ptr"),
		"internal/runtime/maps/runtime_faststr.go": unseeded("runtime_mapassign_faststr"),
		// The seed of a sync.Map.
		"internal/sync/hashtriemap.go": {{name: "runtime_rand", was: "func() uint64"}},
		// Where an iteration starts. An init function may range over a map too, outside of any simulation.
		"runtime/rand.go": {{
			name: "maps_rand", was: "func() uint64",
			first: "if b := getg().bubble; b != nil { return uint64(b.now) * 0x9e3779b97f4a7c15 >> 32 }; return 0",
		}},
	},
	added: map[string]string{"internal/sync/machine.go": "package sync\n\nfunc runtime_rand() uint64 { return 0 }\n"},
}

// unseeded has some functions clear the seed of a map before its first entry. That cannot be done where maps are made,
// because the compiler draws the seed of a map on the stack itself.
func unseeded(functions ...string) (all []change) {
	for _, name := range functions {
		all = append(all, change{name: name, first: "if m != nil && m.used == 0 { m.seed = 0 }"})
	}
	return all
}
