package lua51

import (
	"math"
	"math/bits"
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// The length of a table with holes is any index that precedes a nil. gopher-lua takes the last one. Lua 5.1 searches
// from the end of the table's array part, whose size depends on how the table has grown. This file repeats that for
// the arrays of cmsgpack, which is how clients pass optional arguments.

// layout is where Lua 5.1 keeps the positive integer keys of a table.
type layout struct {
	table *lua.LTable
	array int
	nodes []int // the keys in the hash part; 0 = unused
	free  int   // the nodes from here on have been used
}

// keepLength gives the operator # the result of Lua 5.1 for a table whose keys 1 to n were assigned in order.
func keepLength(L *lua.LState, table *lua.LTable, n int) {
	l := &layout{table: table}
	for key := 1; key <= n; key++ {
		l.insert(key)
	}
	table.Metatable = L.SetFuncs(L.NewTable(), map[string]lua.LGFunction{
		"__len": func(L *lua.LState) int { return push(L, lua.LNumber(l.border())) },
	})
}

func (l *layout) has(key int) bool { return l.table.RawGetInt(key) != lua.LNil }

// home is the node to which a key is hashed.
func (l *layout) home(key int) int {
	number := math.Float64bits(float64(key))
	return int((uint32(number) + uint32(number>>32)) % uint32((len(l.nodes)-1)|1))
}

// insert finds a place for a new key, even if its value is nil.
func (l *layout) insert(key int) {
	if key <= l.array {
		return
	}
	if len(l.nodes) > 0 && !l.has(l.nodes[l.home(key)]) {
		l.nodes[l.home(key)] = key
		return
	}
	for l.free > 0 && l.nodes[l.free-1] != 0 {
		l.free--
	}
	if l.free == 0 {
		l.grow(key)
		l.insert(key)
		return
	}
	l.free--
	home := l.home(key)
	if other := l.nodes[home]; l.home(other) != home { // it has only borrowed the node
		l.nodes[home], key = key, other
	}
	l.nodes[l.free] = key
}

// grow makes room for a key. The array part becomes the largest power of two that is more than half full.
func (l *layout) grow(key int) {
	old, live, inArray := *l, 0, 0
	l.array = 0
	for i := 1; i < 2*key; i++ {
		if i == key || i < key && l.has(i) {
			live++
		}
		if i&(i-1) == 0 && live > i/2 {
			l.array, inArray = i, live
		}
	}
	if l.nodes, l.free = nil, 0; live > inArray {
		l.free = 1 << bits.Len(uint(live-inArray-1))
		l.nodes = make([]int, l.free)
	}
	for i := l.array + 1; i <= old.array; i++ {
		if l.has(i) {
			l.insert(i)
		}
	}
	for _, moved := range slices.Backward(old.nodes) {
		if l.has(moved) {
			l.insert(moved)
		}
	}
}

func (l *layout) border() int {
	low, high := 0, l.array
	if l.array == 0 || l.has(l.array) {
		for low, high = l.array, l.array+1; l.has(high); {
			low, high = high, 2*high
		}
	}
	for high-low > 1 {
		if middle := (low + high) / 2; l.has(middle) {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}
