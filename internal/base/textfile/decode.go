package textfile

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader decodes UTF-8, or UTF-16 with a byte order mark, to UTF-8 with LF line endings. After the first three
// bytes it never waits for input beyond the end of a line, so it suits interactive input.
func NewReader(r io.Reader) io.Reader {
	return &reader{decoded: transform.NewReader(r, unicode.BOMOverride(transform.Nop))}
}

type reader struct {
	decoded io.Reader
	afterCR bool
}

func (r *reader) Read(p []byte) (int, error) {
	for {
		n, err := r.decoded.Read(p)
		if kept := r.convertLineEndings(p[:n]); kept > 0 || n == 0 || err != nil {
			return kept, err
		}
	}
}

// convertLineEndings replaces CR and CRLF by LF in place and returns the new length.
func (r *reader) convertLineEndings(p []byte) (n int) {
	if !r.afterCR && bytes.IndexByte(p, '\r') < 0 {
		return len(p)
	}
	for _, c := range p {
		skip := r.afterCR && c == '\n'
		if r.afterCR = c == '\r'; r.afterCR {
			c = '\n'
		}
		if !skip {
			p[n] = c
			n++
		}
	}
	return n
}
