// Package probe counts the hooks that the lock calls. It does without picklock, so that it builds quickly.
package probe

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	_ "unsafe"

	"example.com/locks/turnstile"
)

//go:linkname preempt sync.machinePreempt
var preempt func() //picklock:shared

//go:linkname variable sync.machineVariable
var variable func(any, map[any]func()) any //picklock:shared

func TestMain(*testing.M) {
	points, uses, embedded := 0, 0, ""
	preempt = func() { points++ }
	variable = func(original any, _ map[any]func()) any { uses++; return original }
	turnstile.Lock(func(script string) bool { embedded = script; return true })
	preempt, variable = nil, nil
	file, line := turnstile.Position()
	_, err := os.Stat(file)
	fmt.Printf("%d points, %d uses, %.2s, %s:%d, %v", points, uses, embedded, filepath.Base(file), line, err)
}
