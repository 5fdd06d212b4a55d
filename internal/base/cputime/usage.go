package cputime

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// Usage is what a process and its descendants have had of the processors. A process that waits for a compiler, or a
// launcher that waits for the runtime, is not blocked.
type Usage struct {
	CPU      time.Duration         // of all threads, also those that have ended
	Threads  map[int]time.Duration // the CPU time of each, by its ID
	Delay    time.Duration         // how long the threads have waited for a processor; known only on Linux
	Runnable bool                  // a thread waits for a processor or the disk, or has been stopped from outside
}

// AsOne is the usage of a process whose threads cannot be told apart.
func AsOne(cpu time.Duration) Usage { return Usage{CPU: cpu, Threads: map[int]time.Duration{0: cpu}} }

var proc = os.DirFS("/proc")

// Of reads the usage of another process. One that cannot be read counts as blocked.
func Of(pid int) Usage {
	u := AsOne(0)
	if !u.addProcess(proc, pid) { // as on macOS
		table, _ := exec.Command("ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "state=", "-o", "time=").Output()
		u.addListed(string(table), pid)
	}
	return u
}

// Own is the usage of this process, whose goroutines move between threads. Delay and Runnable cover only its
// descendants, because the reader itself is running.
func Own() Usage {
	u := AsOne(Self())
	for _, thread := range threads(proc, os.Getpid()) {
		u.addChildren(proc, thread)
	}
	return u
}

// OwnDelay is how long the threads of this process have waited for a processor.
func OwnDelay() (sum time.Duration) {
	for _, thread := range threads(proc, os.Getpid()) {
		sum += delay(proc, thread)
	}
	return sum
}

// Positions in a stat file, after the name; see proc_pid_stat(5).
const state, ownTimes, childTimes, timesEnd = 0, 11, 13, 15

// addProcess adds a process with its descendants, and reports whether it was found.
func (u *Usage) addProcess(proc fs.FS, pid int) bool {
	process := stat(proc, strconv.Itoa(pid))
	if process == nil {
		return false
	}
	u.CPU += ticks(process[ownTimes:timesEnd])
	for id, thread := range threads(proc, pid) { // order-free: sums
		if fields := stat(proc, thread); fields != nil {
			u.Threads[id] = ticks(fields[ownTimes:childTimes])
			u.Delay += delay(proc, thread)
			u.Runnable = u.Runnable || isRunnable(fields[state])
			u.addChildren(proc, thread)
		}
	}
	return true
}

func (u *Usage) addChildren(proc fs.FS, thread string) {
	list, _ := fs.ReadFile(proc, thread+"/children")
	for child := range strings.FieldsSeq(string(list)) {
		pid, _ := strconv.Atoi(child)
		u.addProcess(proc, pid)
	}
}

// threads has the directory of each thread of a process, by its ID.
func threads(proc fs.FS, pid int) map[int]string {
	entries, _ := fs.ReadDir(proc, fmt.Sprintf("%d/task", pid))
	all := map[int]string{}
	for _, entry := range entries {
		id, _ := strconv.Atoi(entry.Name())
		all[id] = fmt.Sprintf("%d/task/%d", pid, id)
	}
	return all
}

// stat returns the fields after the name, or nil.
func stat(proc fs.FS, directory string) []string {
	text, _ := fs.ReadFile(proc, directory+"/stat")
	if fields := strings.Fields(string(text[strings.LastIndex(string(text), ")")+1:])); len(fields) >= timesEnd {
		return fields
	}
	return nil
}

func ticks(fields []string) (sum time.Duration) {
	for _, field := range fields {
		n, _ := strconv.Atoi(field)
		sum += time.Duration(n) * 10 * time.Millisecond
	}
	return sum
}

func delay(proc fs.FS, thread string) time.Duration {
	var running, waiting int64
	text, _ := fs.ReadFile(proc, thread+"/schedstat")
	_, _ = fmt.Sscan(string(text), &running, &waiting)
	return time.Duration(waiting)
}

func isRunnable(state string) bool { return strings.ContainsAny(state[:1], "RDUTt") }

// addListed is addProcess for the output of ps, whose lines are like "71 1 R+ 1:02.50".
func (u *Usage) addListed(table string, pid int) {
	for line := range strings.Lines(table) {
		var id, parent int
		var state, clock string
		if _, err := fmt.Sscan(line, &id, &parent, &state, &clock); err != nil {
			continue
		}
		if id == pid {
			for part := range strings.SplitSeq(clock, ":") {
				seconds, _ := time.ParseDuration(part + "s")
				u.Threads[id] = 60*u.Threads[id] + seconds
			}
			u.CPU, u.Runnable = u.CPU+u.Threads[id], u.Runnable || isRunnable(state)
		} else if parent == pid {
			u.addListed(table, id)
		}
	}
}
