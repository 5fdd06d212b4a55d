package main

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// BenchmarkCompare measures the README's main command, and the row of one Python lock.
func BenchmarkCompare(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes minutes")
	}
	b.Run("default", func(b *testing.B) { measureCompare(b) })
	b.Run("redis-py", func(b *testing.B) {
		measureCompare(b, "--in", "../../examples/guests/python/redis_py.py", "--runtime", "/usr/bin/python3",
			"--impl", "python/Lock", "--plots=false")
	})
}

func measureCompare(b *testing.B, args ...string) {
	b.Helper()
	cost := func(checkout string) (seconds, megabytes float64) {
		program := filepath.Join(b.TempDir(), "picklock")
		out, err := exec.Command("go", "-C", checkout, "build", "-o", program, "./cmd/picklock").CombinedOutput()
		if err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
		return costOf(b, exec.Command(program, append([]string{"compare", "--out", b.TempDir()}, args...)...))
	}
	for b.Loop() {
		seconds, megabytes := cost("../..")
		b.ReportMetric(seconds, "CPU-s")
		b.ReportMetric(megabytes, "MB")
		if *beside != "" {
			otherSeconds, otherMegabytes := cost(*beside)
			b.ReportMetric(seconds/otherSeconds, "ratio")
			b.ReportMetric(otherMegabytes, "MB-beside")
		}
	}
}
