package guest

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// usage is the CPU time of a process's threads, and whether one of them wants more. Without /proc it is zero and false.
func usage(pid int) (cpu time.Duration, runnable bool) {
	const state, user, system, tick = 0, 11, 12, 10 * time.Millisecond // fields after the name; see proc(5)
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	for _, thread := range threads {
		text, _ := os.ReadFile(thread)
		fields := strings.Fields(string(text[strings.LastIndex(string(text), ")")+1:]))
		if len(fields) <= system {
			continue
		}
		runnable = runnable || fields[state] == "R"
		for _, field := range fields[user : system+1] {
			ticks, _ := strconv.Atoi(field)
			cpu += time.Duration(ticks) * tick
		}
	}
	return cpu, runnable
}
