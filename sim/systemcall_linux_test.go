package sim

import (
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyCallsInABubbleCount(t *testing.T) {
	pipe := make([]int, 2)
	if err := syscall.Pipe(pipe); err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(pipe[0])
	read := func(*testing.T) { _, _ = syscall.Read(pipe[0], make([]byte, 1)) }
	go read(t)
	if IsInSystemCall() {
		t.Error("a goroutine outside any bubble counts")
	}
	go func() {
		for !IsInSystemCall() {
			time.Sleep(time.Millisecond)
		}
		syscall.Close(pipe[1]) // ends both reads
	}()
	synctest.Test(t, read)
}
