package foreign

import (
	"bufio"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// Limits on one record, so that an arbitrary file cannot exhaust memory.
const (
	maxRecord = 1 << 20 // bytes
	maxDepth  = 100     // of values in values
)

// source reads bytes and tracks the line. Its methods panic with a failure instead of returning errors.
type source struct {
	r      *bufio.Reader
	line   int
	budget int    // how many bytes the record may still take
	within string // the construct being read, if any
	word   []byte // reused
}

// failure ends the reading. It wraps io.EOF at the regular end of the input.
type failure struct{ error }

// catch is deferred to turn a failure into an error.
func catch(err *error) {
	switch cause := recover().(type) {
	case nil:
	case failure:
		if !errors.Is(cause.error, io.EOF) {
			*err = cause.error
		}
	default:
		panic(cause)
	}
}

func (s *source) fail(format string, args ...any) {
	panic(failure{fmt.Errorf("line %d: "+format, append([]any{s.line}, args...)...)})
}

func (s *source) wrong(want string) {
	found := "the end of the file"
	if b, _ := s.r.Peek(12); len(b) > 0 {
		found = strconv.Quote(string(b))
	}
	s.fail("want %s, found %s", want, found)
}

func (s *source) peek() byte {
	b, err := s.r.Peek(1)
	switch {
	case len(b) == 1:
		return b[0]
	case !errors.Is(err, io.EOF):
		s.fail("%w", err)
	case s.within != "":
		s.fail("the file ends inside %s: it is truncated", s.within)
	}
	panic(failure{io.EOF})
}

// follows reports whether c is the byte after the next.
func (s *source) follows(c byte) bool {
	b, _ := s.r.Peek(2)
	return len(b) == 2 && b[1] == c
}

func (s *source) next() byte {
	c := s.peek()
	_, _ = s.r.Discard(1) // already buffered
	if c == '\n' {
		s.line++
	}
	if s.budget--; s.budget < 0 {
		s.fail("a record is longer than %d bytes", maxRecord)
	}
	return c
}

// take reads a word. The result is valid until the next call.
func (s *source) take(belongs func(byte) bool) []byte {
	s.word = s.word[:0]
	for {
		if b, err := s.r.Peek(1); errors.Is(err, io.EOF) || len(b) == 1 && !belongs(b[0]) {
			return s.word
		}
		s.word = append(s.word, s.next())
	}
}

// quoted reads a string with JSON escapes, which may span lines.
func (s *source) quoted() value {
	s.within = "a string"
	quoted := []byte{s.next()}
	for escaped := false; ; {
		c := s.next()
		if c < ' ' && !escaped {
			quoted = fmt.Appendf(quoted, "\\u%04x", c)
		} else {
			quoted = append(quoted, c)
		}
		if c == '"' && !escaped {
			break
		}
		escaped = c == '\\' && !escaped
	}
	b, err := jsontext.AppendUnquote(nil, quoted)
	if err != nil {
		s.fail("%w", err)
	}
	return value{kind: text, text: string(b)}
}
