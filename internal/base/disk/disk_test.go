package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// TestReplace replaces all files or none, and leaves nothing beside them.
func TestReplace(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	write := func(text string) func(io.Writer) error {
		return func(w io.Writer) error {
			_, err := io.WriteString(w, text)
			return err
		}
	}
	full := errors.New("no space left on device")
	for _, test := range []struct {
		name   string
		second func(io.Writer) error
		err    error
		want   string // in the first file
	}{
		{"new", write("two"), nil, "new"},
		{"again", write("two"), nil, "again"},
		{"never", func(io.Writer) error { return full }, full, "again"},
	} {
		err := Replace(dir, File{Name: "one", Write: write(test.name)}, File{Name: "two", Write: test.second})
		if !errors.Is(err, test.err) {
			t.Errorf("%s: the error is %v, want %v", test.name, err, test.err)
		}
		if got, err := os.ReadFile(filepath.Join(dir, "one")); err != nil || string(got) != test.want {
			t.Errorf("%s: the first file holds %q, want %q: %v", test.name, got, test.want, err)
		}
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
			t.Errorf("%s: the folder holds %v, want two files: %v", test.name, entries, err)
		}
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
