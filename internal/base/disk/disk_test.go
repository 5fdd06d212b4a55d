package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestReplaceFileKeepsModeAndLink(t *testing.T) {
	dir := t.TempDir()
	file, link := filepath.Join(dir, "a", "file"), filepath.Join(dir, "link")
	err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.Symlink(filepath.Join("a", "file"), link))
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(ReplaceText(link, "first"), os.Chmod(file, 0o600), ReplaceText(link, "second"))
	if err != nil {
		t.Fatal(err)
	}
	full := errors.New("no space left on device")
	err = ReplaceFile(link, func(io.Writer) error { return full })
	if !errors.Is(err, full) {
		t.Errorf("the error is %v", err)
	}
	text, _ := os.ReadFile(file)
	info, _ := os.Stat(file)
	_, noLink := os.Readlink(link)
	beside, _ := os.ReadDir(filepath.Dir(file))
	if string(text) != "second" || info.Mode().Perm() != 0o600 || noLink != nil || len(beside) != 1 {
		t.Errorf("the file has %q and mode %v, in %v; the link: %v", text, info.Mode(), beside, noLink)
	}
}

// TestCheckFolder checks that nothing is left behind, and that no file is taken for a folder.
func TestCheckFolder(t *testing.T) {
	dir := t.TempDir()
	if err := CheckFolder(filepath.Join(dir, "a", "b")); err != nil {
		t.Error(err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		t.Errorf("it leaves %v behind (%v)", entries, err)
	}
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{file, filepath.Join(file, "a"), filepath.Join(file, "a", "b")} {
		if err := CheckFolder(bad); err == nil {
			t.Errorf("%s is taken for a folder that can be written", bad)
		}
	}
}
