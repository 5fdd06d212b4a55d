package lockcode

import (
	"io/fs"
	"os"
	"sync"
	"testing"
)

func TestFork(t *testing.T) {
	type state struct {
		counts map[string]*int
		order  []int
		slot   chan bool
		held   sync.Map
		self   *state
		err    *fs.PathError
		out    *os.File
	}
	original := &state{
		counts: map[string]*int{"a": new(1)}, order: []int{1}, slot: make(chan bool, 2), err: &fs.PathError{}, out: os.Stdout,
	}
	original.self = original
	original.slot <- true
	original.held.Store("a", 1)
	c := Fork(original).(*state)
	if _, held := c.held.LoadAndDelete("a"); !held || *c.counts["a"] != 1 || len(c.slot) != 1 || cap(c.slot) != 2 {
		t.Fatal("the copy does not start as the original")
	}
	*c.counts["a"], c.order[0] = 2, 2
	<-c.slot
	_, held := original.held.Load("a")
	if !held || *original.counts["a"] != 1 || original.order[0] != 1 || len(original.slot) != 1 {
		t.Error("a change of the copy reached the original")
	}
	if c.self != c || c.err != original.err || c.out != os.Stdout {
		t.Error("an identity was lost")
	}
}
