package main

import (
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/term"
)

// stream is standard output or standard error. Once its reader has gone, as in "picklock sweep | head", it discards
// what is written, so that the command still saves its result.
type stream struct {
	file    *os.File
	onClose func() // is called once, when the reader has gone; it may be nil

	mutex    sync.Mutex
	isClosed bool
	// failure is of another kind, such as a full disk. It is read without the mutex, which an interrupted write to a
	// full pipe still holds.
	failure atomic.Pointer[error]
}

// writer returns a terminal itself, since its width and a debugger need the file.
func (s *stream) writer() io.Writer {
	if term.IsTerminal(int(s.file.Fd())) {
		return s.file
	}
	return s
}

func (s *stream) Write(p []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.isClosed {
		return len(p), nil
	}
	n, err := s.file.Write(p)
	s.isClosed = errors.Is(err, syscall.EPIPE)
	switch {
	case s.isClosed && s.onClose != nil:
		s.onClose()
	case err != nil && !s.isClosed:
		s.failure.Store(&err)
		return n, err
	}
	return len(p), nil
}

// err says why some output is missing, unless its reader did not want it.
func (s *stream) err() error {
	failure := s.failure.Load()
	if failure == nil {
		return nil
	}
	return *failure
}
