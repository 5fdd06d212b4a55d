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
	"syscall"
)

// File is a file to be written into a folder.
type File struct {
	Name  string
	Write func(io.Writer) error
}

// WriteFiles writes files into a directory that is picklock's own, such as a draft. It creates the directory.
func WriteFiles(dir string, files ...File) error {
	err := os.MkdirAll(dir, 0o777)
	if err != nil {
		return Plain(err)
	}
	for _, f := range files {
		err = WriteFile(filepath.Join(dir, f.Name), f.Write)
		if err != nil {
			return err
		}
	}
	return nil
}

// WriteFile writes one file. A disk that is full shows at the latest when it is closed.
func WriteFile(path string, write func(io.Writer) error) error {
	return writeFile(path, os.O_TRUNC, write)
}

// CreateFile is WriteFile for a file that must not exist yet.
func CreateFile(path string, write func(io.Writer) error) error {
	return writeFile(path, os.O_EXCL, write)
}

// writeFile leaves no empty or partial file.
func writeFile(path string, flag int, write func(io.Writer) error) (err error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|flag, 0o666)
	if err != nil {
		return Plain(err)
	}
	defer func() {
		if closed := f.Close(); err == nil {
			err = Plain(closed)
		}
		if err != nil {
			removeRegular(path)
		}
	}()
	b := bufio.NewWriterSize(f, 1<<16)
	if err := write(b); err != nil {
		return Plain(err)
	}
	return Plain(b.Flush())
}

// removeRegular leaves links, devices and pipes.
func removeRegular(path string) {
	info, err := os.Lstat(path)
	if err == nil && info.Mode().IsRegular() {
		_ = os.Remove(path) // the caller reports the first error
	}
}

// IsFull reports whether a write has failed for lack of space, or at a quota or a limit on the size of files.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EFBIG)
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

// ReplaceFile replaces a file that the user has named, as a whole or not at all. The file keeps its mode, and a link to
// it stays a link. What is no regular file, such as a pipe, is written to as it is. Directories are created.
// An input of the command is refused; see [Protect].
func ReplaceFile(path string, write func(io.Writer) error) error {
	if IsInput(path) {
		return InputError(path)
	}
	return replaceFile(path, write)
}

// UpdateText is ReplaceText for a command whose purpose is to change its input.
func UpdateText(path, text string) error { return replaceFile(path, Text(text)) }

func replaceFile(path string, write func(io.Writer) error) error {
	old, err := os.Stat(path)
	_, noLink := os.Readlink(path)
	switch {
	case err == nil && !old.Mode().IsRegular(), err != nil && noLink == nil:
		return WriteFile(path, write)
	case err == nil:
		path, err = filepath.EvalSymlinks(path)
	default:
		err = os.MkdirAll(filepath.Dir(path), 0o777)
	}
	if err != nil {
		return Plain(err)
	}
	// A private directory keeps others from reading the file before it has its mode.
	private, err := os.MkdirTemp(filepath.Dir(path), ".picklock-file-")
	if err != nil {
		return Under(path, err)
	}
	defer os.RemoveAll(private)
	next := filepath.Join(private, filepath.Base(path))
	err = WriteFile(next, write)
	if err == nil && old != nil {
		err = os.Chmod(next, old.Mode().Perm())
	}
	if err == nil {
		err = os.Rename(next, path)
	}
	return Under(path, err)
}

// Under reports a failure of the system under the name that the user knows, in place of a temporary one.
func Under(path string, err error) error {
	errno, isSystems := errors.AsType[syscall.Errno](err)
	if isSystems {
		return fmt.Errorf("%s: %w", path, errno)
	}
	return Plain(err)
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
		return fmt.Errorf("cannot write in %w", Under(directoryName(existing), err))
	}
	return os.Remove(probe)
}

func directoryName(dir string) string {
	if dir == "." {
		return "the current directory"
	}
	return dir
}
