package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// sweepCost runs a sweep, and returns its CPU seconds, workers included, and the peak megabytes of its largest process.
func sweepCost(b *testing.B, args ...string) (seconds, megabytes float64) {
	b.Helper()
	program, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	command := exec.Command(program)
	command.Args, command.Dir = append([]string{"picklock", "sweep"}, args...), b.TempDir()
	return costOf(b, command)
}

func costOf(b *testing.B, command *exec.Cmd) (seconds, megabytes float64) {
	b.Helper()
	return costWithStatus(b, command, 0)
}

func costWithStatus(b *testing.B, command *exec.Cmd, status int) (seconds, megabytes float64) {
	b.Helper()
	if out, err := command.CombinedOutput(); command.ProcessState.ExitCode() != status {
		b.Fatalf("want exit status %d, got %v\n%s", status, err, out)
	}
	state := command.ProcessState
	return (state.UserTime() + state.SystemTime()).Seconds(), float64(state.SysUsage().(*syscall.Rusage).Maxrss) / 1000
}

// BenchmarkSweep measures the default sweep, and how memory grows with seeds.
func BenchmarkSweep(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes half a minute")
	}
	b.Run("default", func(b *testing.B) {
		for b.Loop() {
			seconds, megabytes := sweepCost(b)
			b.ReportMetric(seconds, "CPU-s")
			b.ReportMetric(megabytes, "MB")
		}
	})
	b.Run("seeds", func(b *testing.B) {
		for b.Loop() {
			_, few := sweepCost(b, "--impl", "redis/setnx-px", "--vary", "clients=4", "--seeds", "1-30")
			_, many := sweepCost(b, "--impl", "redis/setnx-px", "--vary", "clients=4", "--seeds", "1-300")
			b.ReportMetric(few, "MB/30-seeds")
			b.ReportMetric(many, "MB/300-seeds")
			b.ReportMetric(many/few, "ratio")
		}
	})
}
