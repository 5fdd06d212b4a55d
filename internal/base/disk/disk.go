package disk

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// File is a file to be written into a folder.
type File struct {
	Name  string
	Write func(io.Writer) error
}

// Replace writes files into a folder and replaces what is there under their names. Each is written under another name
// first, and renamed when all are complete. Folders are made.
func Replace(dir string, files ...File) (err error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return Plain(err)
	}
	var partial []string
	defer func() {
		if err != nil {
			for _, path := range partial {
				_ = os.Remove(path) // it is gone already where it was renamed
			}
		}
	}()
	for _, f := range files {
		path, err := MakeBeside(filepath.Join(dir, f.Name), "partial", func(name string) error {
			file, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL, 0o666)
			if err == nil {
				err = file.Close()
			}
			return err
		})
		if err != nil {
			return Plain(err)
		}
		partial = append(partial, path)
		if err := WriteFile(path, f.Write); err != nil {
			return err
		}
	}
	for i, f := range files {
		if err := os.Rename(partial[i], filepath.Join(dir, f.Name)); err != nil {
			return Plain(err)
		}
	}
	return nil
}

// WriteFile writes one file. A disk that is full shows at the latest when it is closed.
func WriteFile(path string, write func(io.Writer) error) (err error) {
	f, err := os.Create(path)
	if err != nil {
		return Plain(err)
	}
	defer func() {
		if closed := f.Close(); err == nil {
			err = Plain(closed)
		}
	}()
	b := bufio.NewWriterSize(f, 1<<16)
	if err := write(b); err != nil {
		return Plain(err)
	}
	return Plain(b.Flush())
}

// MakeBeside makes something beside a path under a name that is not taken, and returns that. What a killed run has left
// behind is not touched.
func MakeBeside(path, purpose string, make func(name string) error) (string, error) {
	const attempts = 1000
	for i := 1; i <= attempts; i++ {
		name := filepath.Join(filepath.Dir(path), fmt.Sprintf(".%s.%s-%d", filepath.Base(path), purpose, i))
		if err := make(name); !errors.Is(err, fs.ErrExist) {
			return name, err
		}
	}
	return "", fmt.Errorf("%d unfinished directories .%s.%s-N lie beside it: remove them",
		attempts, filepath.Base(path), purpose)
}

// Plain keeps the reason of a failed operation on a file, with the path only: one line that a user can act on.
func Plain(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return fmt.Errorf("%s: %w", path.Path, path.Err)
	}
	var link *os.LinkError
	if errors.As(err, &link) {
		return fmt.Errorf("%s: %w", link.New, link.Err)
	}
	if err != nil && strings.Contains(err.Error(), "\n") {
		return errors.New(strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return err
}

// ReplaceFile is Replace for one file. What is no regular file, such as a pipe, is written to as it is.
func ReplaceFile(path string, write func(io.Writer) error) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return WriteFile(path, write)
	}
	return Replace(filepath.Dir(path), File{Name: filepath.Base(path), Write: write})
}

// ReplaceText is ReplaceFile for a text that is there already.
func ReplaceText(path, text string) error { return ReplaceFile(path, Text(text)) }

// Text writes a text that is there already.
func Text(text string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	}
}

// CheckFolder reports why nothing can be written in a folder, which may not be there yet. It leaves nothing behind: it
// is better to say so before the work than after it.
func CheckFolder(dir string) error {
	existing := filepath.Clean(dir)
	for {
		info, err := os.Stat(existing)
		if err == nil && !info.IsDir() {
			return fmt.Errorf("%s is a file, not a directory", existing)
		}
		if err == nil {
			break
		}
		parent := filepath.Dir(existing)
		if !errors.Is(err, fs.ErrNotExist) || parent == existing {
			return Plain(err)
		}
		existing = parent
	}
	probe, err := os.MkdirTemp(existing, ".picklock-probe-")
	if err != nil {
		return fmt.Errorf("cannot write in %w", Plain(err))
	}
	return os.Remove(probe)
}
