package scenarios

import (
	"fmt"
	"strings"
	"testing"
)

const smallest = "name: a\nclients: 1\nprogram: {c1: [lock, unlock]}\n"

func TestLockNameIsAsWritten(t *testing.T) {
	for _, name := range []string{"1.10", "0x10", "010", "1_000", "1.0e3", ".inf"} {
		s, err := Parse("a.yaml", []byte(smallest+"lock: {name: "+name+"}\n"))
		if err == nil {
			s, err = Parse("again.yaml", s.YAML())
		}
		if err != nil || s.Lock != name {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
	}
}

func TestTooManyFaultsAreRefused(t *testing.T) {
	block := "faults: &f |\n" + strings.Repeat("  crash c1 at 1s\n", 1000)
	forLocks := func(n int) string {
		text := smallest + block + "implementations:\n"
		for i := range n {
			text += fmt.Sprintf("  redis/lock%d: {faults: *f}\n", i)
		}
		return text
	}
	for locks, want := range map[int]string{10: "a scenario can have 10000", 1000: "aliases expand"} {
		if _, err := Parse("a.yaml", []byte(forLocks(locks))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d locks: got %v, want %q", locks, err, want)
		}
	}
	if _, err := Parse("a.yaml", []byte(forLocks(2))); err != nil {
		t.Error(err)
	}
}

func TestFaultsUpToTheLimitAreAccepted(t *testing.T) {
	for lines, isValid := range map[int]bool{mostFaults: true, mostFaults + 1: false} {
		text := smallest + "faults: |\n  # no fault\n" + strings.Repeat("  crash c1 at 1s\n", lines)
		_, err := Parse("a.yaml", []byte(text))
		if (err == nil) != isValid {
			t.Errorf("%d lines: %v", lines, err)
		}
	}
}
