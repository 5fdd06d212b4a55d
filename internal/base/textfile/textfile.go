// Package textfile reads text as editors and shells save it. Every reader of users' files goes through it, so that a
// byte order mark, UTF-16 and the style of line endings never change a result. Line numbers are preserved.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode"
)

// Clean returns text as UTF-8 with LF line endings and no whitespace at the ends of lines.
func Clean(text string) string {
	decoded, _ := io.ReadAll(NewReader(strings.NewReader(text))) // a string cannot fail to be read
	var clean strings.Builder
	clean.Grow(len(decoded))
	for line := range bytes.Lines(decoded) {
		clean.Write(bytes.TrimRightFunc(line, unicode.IsSpace))
		if line[len(line)-1] == '\n' {
			clean.WriteByte('\n')
		}
	}
	return clean.String()
}

// Read reads and cleans a regular file of at most limit bytes. Errors do not repeat the file's name.
func Read(name string, limit int64) (string, error) {
	// These files are read more than once, and opening a pipe can block forever.
	if info, err := os.Stat(name); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		return "", errors.New("not a regular file")
	}
	return ReadOnce(name, limit)
}

// ReadOnce is Read that also accepts a pipe.
func ReadOnce(name string, limit int64) (string, error) {
	file, err := Open(name, limit)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(file)
	return Clean(string(text)), withoutPath(err)
}

// Open opens a file or pipe of at most limit bytes, without decoding it. A larger file is refused before it is read.
// Errors do not repeat the file's name.
func Open(name string, limit int64) (io.ReadCloser, error) {
	switch info, err := os.Stat(name); {
	case err != nil:
		return nil, withoutPath(err)
	case info.IsDir():
		return nil, errors.New("it is a directory; name a file in it")
	case info.Size() > limit:
		return nil, TooLargeError(limit)
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, withoutPath(err)
	}
	return struct {
		io.Reader
		io.Closer
	}{Limit(file, limit), file}, nil
}

func withoutPath(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path.Err
	}
	return err
}

// TooLargeError is the size limit that an input exceeds.
type TooLargeError int64

func (e TooLargeError) Error() string {
	return fmt.Sprintf("larger than the limit of %d MiB; see docs/reference/limits.md", int64(e)>>20)
}

// Limit returns a reader that fails after limit bytes. io.LimitReader would truncate the input silently.
func Limit(r io.Reader, limit int64) io.Reader { return &limited{r: r, limit: limit} }

type limited struct {
	r           io.Reader
	limit, read int64
}

func (l *limited) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	if l.read += int64(n); l.read > l.limit {
		return 0, TooLargeError(l.limit)
	}
	return n, err
}
