package main

import (
	"os"
	"os/exec"
	"testing"
)

// BenchmarkCompare measures the README's main command.
func BenchmarkCompare(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes a minute")
	}
	program, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		command := exec.Command(program)
		command.Args, command.Dir = []string{"picklock", "compare"}, b.TempDir()
		seconds, megabytes := costOf(b, command)
		b.ReportMetric(seconds, "CPU-s")
		b.ReportMetric(megabytes, "MB")
	}
}
