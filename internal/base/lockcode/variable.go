package lockcode

import (
	"cmp"
	"debug/elf"
	"debug/macho"
	"os"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"unsafe"
)

// Memory finds the object that an address lies in, and those of its words that may be pointers; base is 0 for none.
// Static data has no known end.
type Memory func(address uintptr) (base uintptr, words []uintptr, static bool)

// Bounds of the search.
const (
	mostObjects = 1 << 20
	staticWords = 32 // of a literal such as &T{}, which has no symbol
)

// VariableLeadingTo names the package-level variable, outside Go and picklock, from which the fewest pointers lead to
// an address, and says where it is. The name is "" if there is none, if the program has no symbol table, or if memory
// is nil.
func VariableLeadingTo(address uintptr, memory Memory) (name string, at uintptr) {
	if memory == nil {
		return "", 0
	}
	type node struct {
		words    []uintptr
		variable symbol
	}
	var queue []node
	all := symbols()
	foreign := foreignPackages(all)
	for _, s := range all {
		if _, words, static := memory(s.address); static && foreign[packageOf(s.name)] && !strings.Contains(s.name, "..") {
			queue = append(queue, node{words[:min(len(words), int(s.size/unsafe.Sizeof(address)))], s})
		}
	}
	target, _, _ := memory(address)
	seen := map[uintptr]bool{0: true}
	for ; len(queue) > 0 && len(seen) < mostObjects; queue = queue[1:] {
		for i := range queue[0].words {
			base, words, static := memory(peek(queue[0].words, i))
			if seen[base] {
				continue
			}
			if seen[base] = true; base == target {
				return queue[0].variable.name, queue[0].variable.address
			}
			if static {
				words = words[:min(len(words), staticWords, int(unnamed(all, base)/unsafe.Sizeof(address)))]
			}
			queue = append(queue, node{words, queue[0].variable})
		}
	}
	return "", 0
}

// peek reads memory that other goroutines own.
//
//go:norace
//go:noinline
func peek(words []uintptr, i int) uintptr { return words[i] }

// unnamed is how many bytes from an address on belong to no symbol.
func unnamed(all []symbol, address uintptr) uintptr {
	next, at := slices.BinarySearchFunc(all, address, func(s symbol, a uintptr) int { return cmp.Compare(s.address, a) })
	if at || next == len(all) || next > 0 && address < all[next-1].address+all[next-1].size {
		return 0
	}
	return all[next].address - address
}

// foreignPackages are those with a function that is neither Go's nor picklock's.
func foreignPackages(all []symbol) map[string]bool {
	foreign := map[string]bool{}
	for _, s := range all {
		if f := runtime.FuncForPC(s.address); f != nil {
			file, _ := f.FileLine(s.address)
			frame := runtime.Frame{Function: s.name, File: file}
			if path.Ext(file) == ".go" && f.Name() == s.name && !isStandard(frame) && !isHarness(frame) {
				foreign[packageOf(s.name)] = true
			}
		}
	}
	return foreign
}

func packageOf(symbol string) string {
	directory, last := path.Split(symbol)
	name, _, _ := strings.Cut(last, ".")
	return directory + name
}

type symbol struct {
	name          string
	address, size uintptr
}

// symbols reads the running program's symbol table, sorted by the addresses at which it is loaded.
func symbols() (all []symbol) {
	program, _ := os.Executable()
	if file, err := elf.Open(program); err == nil {
		defer file.Close()
		table, _ := file.Symbols()
		for _, s := range table {
			all = append(all, symbol{s.Name, uintptr(s.Value), uintptr(s.Size)})
		}
	} else if file, err := macho.Open(program); err == nil && file.Symtab != nil {
		defer file.Close()
		for _, s := range file.Symtab.Syms {
			all = append(all, symbol{strings.TrimPrefix(s.Name, "_"), uintptr(s.Value), unsafe.Sizeof(uintptr(0))})
		}
	}
	anchor := slices.IndexFunc(all, func(s symbol) bool { return s.name == "runtime.GC" })
	if anchor < 0 {
		return nil
	}
	shift := reflect.ValueOf(runtime.GC).Pointer() - all[anchor].address
	for i := range all {
		all[i].address += shift
	}
	slices.SortFunc(all, func(a, b symbol) int { return cmp.Compare(a.address, b.address) })
	return all
}
