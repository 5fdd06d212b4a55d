package sim

import (
	"runtime"
	"testing"
	"weak"
)

func TestMemoryKeepsNoWorldAlive(t *testing.T) {
	w := &World{}
	w.recycle(&Message{})
	w.newMessage(&end{node: &Node{world: w}}, messageData) // it is still on its way when the world ends
	inherited, finished := w.memory, weak.Make(w)
	inherited.forgetWorld()
	runtime.GC()
	if finished.Value() != nil {
		t.Error("the memory that the next world inherits still refers to the finished one")
	}
	runtime.KeepAlive(inherited)
}
