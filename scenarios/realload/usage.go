package realload

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"time"

	"github.com/picklock-dev/picklock/internal/base/cputime"
)

// Usage is how the cores of this machine were used for a time.
type Usage struct {
	Cores float64 // kept busy by this process
	Idle  float64 // left idle by all processes; NaN where the system does not say
}

// Saturated reports whether the load generator limited a run: by its own work, with one core left for the server, or
// because it had to wait for a core.
func (u Usage) Saturated() bool {
	return u.Cores > 0.6*float64(max(runtime.GOMAXPROCS(0)-1, 1)) || u.Idle < 0.25
}

// MachineIsBusy reports whether other work leaves too few cores idle for a server and its load.
func MachineIsBusy() bool {
	used := meter()
	time.Sleep(200 * time.Millisecond)
	return used().Idle < min(1.5, 0.75*float64(runtime.NumCPU()))
}

// meter starts a measurement, which the result ends.
func meter() func() Usage {
	start, own, idle := time.Now(), cputime.Self(), idleSeconds()
	return func() Usage {
		took := time.Since(start).Seconds()
		return Usage{Cores: (cputime.Self() - own).Seconds() / took, Idle: (idleSeconds() - idle) / took}
	}
}

func idleSeconds() float64 {
	text, _ := os.ReadFile("/proc/stat") // Linux alone has it
	return parseIdle(string(text))
}

// parseIdle reads the time in which cores had nothing to run, also while a task waited for a disk.
func parseIdle(stat string) float64 {
	const ticksPerSecond = 100
	var other, idle, disk float64
	if _, err := fmt.Sscanf(stat, "cpu %f %f %f %f %f", &other, &other, &other, &idle, &disk); err != nil {
		return math.NaN()
	}
	return (idle + disk) / ticksPerSecond
}
