package testbuild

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

func TestTheWorkingDirectoryKeepsTheLinksOfPWD(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	resolved, link := filepath.Join(root, "real"), filepath.Join(root, "link")
	if err = os.Mkdir(resolved, 0o777); err != nil {
		t.Fatal(err)
	}
	if err = os.Symlink("real", link); err != nil {
		t.Skip(err)
	}
	for variable, want := range map[string]string{
		"PWD=" + link: link, "PWD=" + resolved: resolved, "PWD=" + root: resolved, "OLDPWD=" + link: resolved,
	} {
		if got := workingDirectory(resolved, []string{"HOME=/", variable}); got != want {
			t.Errorf("%s: got %s, want %s", variable, got, want)
		}
	}
}

func TestAFlagsFileIsFoundAboveTheTargetOfALink(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	target, link := filepath.Join(root, "real", "module"), filepath.Join(root, "link")
	if err = os.MkdirAll(target, 0o777); err != nil {
		t.Fatal(err)
	}
	if err = os.Symlink(target, link); err != nil {
		t.Skip(err)
	}
	if err = os.WriteFile(filepath.Join(root, "real", "overlay.json"), []byte("{}"), 0o666); err != nil {
		t.Fatal(err)
	}
	if got, want := opened(link, "ci.mod"), filepath.Join(link, "ci.mod"); got != want {
		t.Errorf("got %s, want %s, which an overlay would name", got, want)
	}
	b := Build{Folder: link}
	err = b.inherit([]string{"-modfile=../ci.mod", "-overlay=../overlay.json"}, link, t.TempDir())
	if want := []string{"-modfile=" + filepath.Join(root, "real", "ci.mod")}; err != nil || !slices.Equal(b.Flags, want) {
		t.Errorf("got %q, %v; want %q", b.Flags, err, want)
	}
}
