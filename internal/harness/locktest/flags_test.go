package locktest

import (
	"os"
	"path/filepath"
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

func TestTheWorkingDirectoryKeepsTheLinksOfThePackage(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err = os.MkdirAll(filepath.Join(root, "real", "lock"), 0o777); err != nil {
		t.Fatal(err)
	}
	if err = os.Symlink("real", filepath.Join(root, "link")); err != nil {
		t.Skip(err)
	}
	for resolved, want := range map[string]string{
		"real": "link", "real/lock": "link/lock", "real/app": "link/app", "other": "other",
	} {
		got := unresolve(filepath.Join(root, resolved), filepath.Join(root, "link", "lock"))
		if got != filepath.Join(root, want) {
			t.Errorf("%s: got %s, want %s", resolved, got, want)
		}
	}
}
