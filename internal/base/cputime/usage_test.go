package cputime

import (
	"fmt"
	"os"
	"os/exec"
	"reflect"
	"testing"
	"testing/fstest"
	"time"
)

func TestDescendantsCount(t *testing.T) {
	const s = time.Second
	stat := func(state string, own, children int) *fstest.MapFile {
		return &fstest.MapFile{Data: fmt.Appendf(nil, "1 (a) R) %s 0 0 0 0 0 0 0 0 0 0 %d 0 %d 0 20", state, own, children)}
	}
	for state, runnable := range map[string]bool{"R": true, "D": true, "T": true, "S": false, "Z": false} {
		got := Usage{Threads: map[int]time.Duration{}}
		got.addProcess(fstest.MapFS{
			"7/stat": stat("S", 400, 1000), "7/task/7/stat": stat("S", 100, 1000), "7/task/8/stat": stat("S", 200, 1000),
			"7/task/8/children": {Data: []byte("9 10 ")}, "7/task/7/schedstat": {Data: []byte("1 5 1\n")},
			"9/stat": stat(state, 300, 0), "9/task/9/stat": stat(state, 300, 0), "9/task/9/schedstat": {Data: []byte("1 6 1\n")},
			"11/stat": stat("R", 900, 0), "11/task/11/stat": stat("R", 900, 0),
		}, 7)
		want := Usage{17 * s, map[int]time.Duration{7: s, 8: 2 * s, 9: 3 * s}, 11, runnable}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("a child in state %s: got %v, want %v", state, got, want)
		}
	}
}

func TestDescendantsFromPS(t *testing.T) {
	got := Usage{Threads: map[int]time.Duration{}}
	got.addListed("  9 8 R+ 1:02.50\n7 1 Ss 01:00:03\n8 7 S 0:00\n11 1 R 5:00\nnonsense\n", 7)
	threads := map[int]time.Duration{7: time.Hour + 3*time.Second, 8: 0, 9: 62500 * time.Millisecond}
	if want := (Usage{threads[7] + threads[9], threads, 0, true}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// The shell names its child, and both then wait for the end of their input.
func TestRealDescendantIsFound(t *testing.T) {
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		t.Skip(err)
	}
	shell := exec.Command("/bin/sh", "-c", `/bin/sh -c 'echo $$; read line'; exit 0`)
	input, _ := shell.StdinPipe()
	output, _ := shell.StdoutPipe()
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	defer shell.Wait()
	defer input.Close()
	var child int
	_, _ = fmt.Fscan(output, &child)
	for _, u := range []Usage{Of(shell.Process.Pid), Own()} {
		if _, found := u.Threads[child]; !found || child == 0 {
			t.Errorf("process %d is not in %v", child, u)
		}
	}
}
