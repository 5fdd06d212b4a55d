package guest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// usage is the CPU time of a process's threads, and whether one of them waits for a processor or the disk.
func usage(pid int) (cpu time.Duration, runnable bool) {
	const state, user, system, tick = 0, 11, 12, 10 * time.Millisecond // fields after the name; see proc(5)
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	if len(threads) == 0 { // as on macOS
		line, _ := exec.Command("ps", "-o", "state=", "-o", "time=", "-p", strconv.Itoa(pid)).Output()
		return parsePS(string(line))
	}
	for _, thread := range threads {
		text, _ := os.ReadFile(thread)
		fields := strings.Fields(string(text[strings.LastIndex(string(text), ")")+1:]))
		if len(fields) <= system {
			continue
		}
		runnable = runnable || fields[state] == "R" || fields[state] == "D"
		for _, field := range fields[user : system+1] {
			ticks, _ := strconv.Atoi(field)
			cpu += time.Duration(ticks) * tick
		}
	}
	return cpu, runnable
}

// parsePS reads a state and a CPU time, such as "R+ 1:02.50". Anything else counts as a blocked process.
func parsePS(line string) (cpu time.Duration, runnable bool) {
	fields := strings.Fields(line)
	if len(fields) != 2 {
		return 0, false
	}
	for part := range strings.SplitSeq(fields[1], ":") {
		seconds, err := time.ParseDuration(part + "s")
		if err != nil {
			return 0, false
		}
		cpu = 60*cpu + seconds
	}
	return cpu, strings.ContainsAny(fields[0][:1], "RDU")
}
