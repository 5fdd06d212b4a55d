package disk

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"io/fs"
	"math"
	"os"
)

// Spool holds output of any size in a temporary file until its destination is known.
type Spool struct {
	file *os.File
	sum  hash.Hash
}

// NewSpool creates an empty spool, which the caller must close.
func NewSpool() (*Spool, error) {
	file, err := os.CreateTemp("", "picklock-spool-")
	if err != nil {
		return nil, Plain(err)
	}
	_ = os.Remove(file.Name()) // where open files can be removed, a killed process leaves nothing behind
	return &Spool{file, sha256.New()}, nil
}

func (s *Spool) Write(p []byte) (int, error) { return io.MultiWriter(s.file, s.sum).Write(p) }

// CopyTo writes the spool's content to w.
func (s *Spool) CopyTo(w io.Writer) error {
	_, err := io.Copy(w, io.NewSectionReader(s.file, 0, math.MaxInt64))
	return err
}

// Conflicts reports whether something other than the spool's content is stored at path.
func (s *Spool) Conflicts(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		_, missing := os.Lstat(path)
		return missing == nil && !errors.Is(err, fs.ErrNotExist)
	}
	defer file.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, file)
	return err != nil || !bytes.Equal(sum.Sum(nil), s.sum.Sum(nil))
}

// Close removes the temporary file.
func (s *Spool) Close() {
	s.file.Close()
	_ = os.Remove(s.file.Name())
}
