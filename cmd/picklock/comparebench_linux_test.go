package main

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// BenchmarkCompare measures the README's main command, the whole table, and the row of one Python lock.
func BenchmarkCompare(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes minutes")
	}
	b.Run("published", func(b *testing.B) {
		for b.Loop() {
			measureCompare(b, "--impl", "published")
		}
	})
	b.Run("built-in", func(b *testing.B) {
		for b.Loop() {
			measureCompare(b)
		}
	})
	b.Run("redis-py", func(b *testing.B) {
		for b.Loop() {
			measureCompare(b, "--in", "../../examples/guests/python/redis_py.py", "--impl", "python/Lock", "--plots=false")
		}
	})
}

// measureCompare reports the cost of a table, and its ratio to that of the checkout beside this one.
func measureCompare(b *testing.B, args ...string) {
	b.Helper()
	seconds, megabytes := costOfCompare(b, "../..", args...)
	b.ReportMetric(seconds, "CPU-s")
	b.ReportMetric(megabytes, "MB")
	if *beside == "" {
		return
	}
	otherSeconds, otherMegabytes := costOfCompare(b, *beside, args...)
	b.ReportMetric(seconds/otherSeconds, "ratio")
	b.ReportMetric(otherMegabytes, "MB-beside")
}

func costOfCompare(b *testing.B, checkout string, args ...string) (seconds, megabytes float64) {
	b.Helper()
	args = append([]string{"compare", "--out", b.TempDir()}, args...)
	return costOf(b, exec.Command(buildCommand(b, checkout), args...))
}

func buildCommand(b *testing.B, checkout string) string {
	b.Helper()
	program := filepath.Join(b.TempDir(), "picklock")
	out, err := exec.Command("go", "-C", checkout, "build", "-o", program, "./cmd/picklock").CombinedOutput()
	if err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	return program
}
