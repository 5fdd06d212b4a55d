package locktest

import (
	"slices"
	"testing"
)

func TestLinkerFlagsComeFromTheCommandLine(t *testing.T) {
	var b Build
	words := []string{"go", "test", "-trimpath", "-ldflags", "-X main.lease=2s", "-args", "-ldflags=other"}
	err := b.inherit(words, ".", t.TempDir())
	if want := []string{"-ldflags=-X main.lease=2s"}; err != nil || !slices.Equal(b.Flags, want) {
		t.Errorf("got %q, %v; want %q", b.Flags, err, want)
	}
}

func TestQuotedGoFlags(t *testing.T) {
	got := splitGoFlags(`-cover '-ldflags=-X a=b'  "-overlay=it's here.json"` + "\n")
	if want := []string{"-cover", "-ldflags=-X a=b", "-overlay=it's here.json"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
