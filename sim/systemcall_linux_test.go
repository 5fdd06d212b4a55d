package sim

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestAccessFromOutside(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo") // opening it blocks until the other end is opened
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	open := func(flag int) {
		if f, err := os.OpenFile(fifo, flag, 0); err == nil {
			f.Close()
		}
	}
	if IsAccessFromOutside() {
		t.Error("an access is found although there is none")
	}
	go open(os.O_RDONLY)
	for !IsAccessFromOutside() {
		time.Sleep(time.Millisecond)
	}
	go func() {
		for IsAccessFromOutside() { // until the goroutine of the bubble has entered its call
			time.Sleep(time.Millisecond)
		}
		open(os.O_WRONLY)
	}()
	synctest.Test(t, func(*testing.T) { open(os.O_RDONLY) })
}
