package locktest

import (
	"slices"
	"testing"
)

func TestLinkerFlagsComeFromTheCommandLine(t *testing.T) {
	var b Build
	err := b.inherit([]string{"go", "test", "-trimpath", "-ldflags", "-X main.lease=2s", "-args", "-ldflags=other"}, ".")
	if want := []string{"-ldflags=-X main.lease=2s"}; err != nil || !slices.Equal(b.Flags, want) {
		t.Errorf("got %q, %v; want %q", b.Flags, err, want)
	}
}
