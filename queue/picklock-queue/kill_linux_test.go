package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// By default TestKilled takes seconds. A million runs of the flagship race, 250,000 of each of its locks:
//
//	go test -run Killed -timeout 0 -scenario dead-record -seeds 250000 -machines 4 -kills 20 -pause 30s -v
var (
	which    = flag.String("scenario", "killed.yaml", "what TestKilled runs")
	kills    = flag.Int("kills", 3, "how many processes TestKilled kills")
	seeds    = flag.Int("seeds", 2000, "how many seeds its campaign has")
	machines = flag.Int("machines", 2, "how many workers run them")
	pause    = flag.Duration("pause", 500*time.Millisecond, "how long it waits between two kills, on average")
)

// scenario has a lock that breaks and one that does not.
const scenario = `name: killed
lock: {name: job, lease: 200ms}
clients: 3
program:
  c1: [lock, work 1s, unlock]
  others: [wait 160ms..204ms, lock for 2s, write, work 5ms..20ms, write, unlock]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL
heal: 100ms
until: 1s
grace: 1s
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
`

// programs builds picklock and this program into one folder.
func programs(t *testing.T) (picklock string) {
	t.Helper()
	folder := t.TempDir()
	for module, program := range map[string]string{filepath.Join("..", ".."): "cmd/picklock", "..": "picklock-queue"} {
		build := exec.Command("go", "build", "-o", folder, "./"+program)
		build.Dir = module
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	return filepath.Join(folder, "picklock")
}

// fleet is processes that are started again when somebody kills them.
type fleet struct {
	t       *testing.T
	mu      sync.Mutex
	running map[string]*os.Process
	over    bool // nothing is started any more
	going   sync.WaitGroup
}

// end kills what still runs.
func (f *fleet) end() {
	f.mu.Lock()
	f.over = true
	for _, process := range f.running {
		_ = process.Kill()
	}
	f.mu.Unlock()
	f.going.Wait()
}

// keep runs a command until it ends by itself, and returns what it prints on its standard output.
func (f *fleet) keep(name, dir, program string, args ...string) (out []byte) {
	for {
		c := exec.Command(program, args...)
		var text, errors strings.Builder
		c.Dir, c.Stdout, c.Stderr = dir, &text, &errors
		f.mu.Lock()
		if f.over {
			f.mu.Unlock()
			return nil
		}
		err := c.Start()
		f.running[name] = c.Process
		f.mu.Unlock()
		if err != nil {
			f.t.Error(err)
			return nil
		}
		_ = c.Wait() // how it ended is told by its state
		f.mu.Lock()
		delete(f.running, name)
		f.mu.Unlock()
		if c.ProcessState.Exited() {
			if code := c.ProcessState.ExitCode(); code != 0 && code != 3 {
				f.t.Errorf("%s exits with %d: %s", name, code, errors.String())
			}
			return []byte(text.String())
		}
	}
}

// kill kills one of the processes, or the queue that the collector has started.
func (f *fleet) kill(name string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	process := f.running[strings.TrimSuffix(name, "'s queue")]
	if process != nil && strings.HasSuffix(name, "'s queue") {
		children := childrenOf(process.Pid)
		if len(children) != 1 {
			return false
		}
		process, _ = os.FindProcess(children[0])
	}
	return process != nil && process.Kill() == nil
}

// childrenOf lists the processes that any thread of a process has started.
func childrenOf(pid int) (children []int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid)) // the pattern is right
	for _, list := range lists {
		text, _ := os.ReadFile(list)
		for word := range strings.FieldsSeq(string(text)) {
			if child, err := strconv.Atoi(word); err == nil {
				children = append(children, child)
			}
		}
	}
	return children
}

// TestKilled kills workers, the server and the collector in turn, and starts them again. What the campaign tells in
// the end is what it tells on one machine, byte for byte.
func TestKilled(t *testing.T) {
	// A fast machine may finish before the last kill.
	for picklock, n := programs(t), *seeds; !killedCampaign(t, picklock, n) && !t.Failed(); n *= 2 {
		t.Logf("%d seeds were over before the last kill", n)
	}
}

// killedCampaign reports whether the campaign lasted for all kills.
func killedCampaign(t *testing.T, picklock string, seeds int) bool {
	one, many := t.TempDir(), t.TempDir()
	for _, dir := range []string{one, many} {
		if err := os.WriteFile(filepath.Join(dir, "killed.yaml"), []byte(scenario), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	run := []string{
		"run", *which, "--seeds", "1-" + strconv.Itoa(seeds), "--result-format", "text,json=result.json,junit=junit.xml",
	}
	f := &fleet{t: t, running: map[string]*os.Process{}}
	defer f.end()
	want := f.keep("one machine", one, picklock, run...)
	port := freePort(t)
	names := []string{"collector", "collector's queue"}
	for i := range *machines {
		name := fmt.Sprint("worker ", i)
		names = append(names, name)
		f.going.Go(func() { f.keep(name, many, picklock, "work", "nats://127.0.0.1:"+port, "--jobs", "1") })
	}
	var got []byte
	over := make(chan struct{})
	f.going.Go(func() {
		defer close(over)
		got = f.keep("collector", many, picklock, append(run, "--resume", "--queue", ":"+port)...)
	})
	killed, random := map[string]int{}, rand.New(rand.NewPCG(1, 2))
	for n := 0; n < *kills; {
		select {
		case <-over:
			return false
		case <-time.After(time.Duration(random.Int64N(int64(2 * *pause)))):
		}
		if name := names[n%len(names)]; f.kill(name) {
			killed[name]++
			n++
		}
	}
	<-over
	t.Logf("killed: %v", killed)
	if string(got) != string(want) {
		t.Errorf("it tells\n%s\nand on one machine\n%s", got, want)
	}
	for _, name := range []string{"result.json", "junit.xml"} {
		a, err := os.ReadFile(filepath.Join(one, name))
		b, err2 := os.ReadFile(filepath.Join(many, name))
		if err != nil || err2 != nil || string(a) != string(b) {
			t.Errorf("%s differs: %v, %v", name, err, err2)
		}
	}
	return true
}
