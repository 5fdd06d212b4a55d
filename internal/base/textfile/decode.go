package textfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// NewReader decodes UTF-8 or UTF-16, with or without a byte order mark, to UTF-8 with LF line endings. It never waits
// for input beyond the end of a line, so it suits interactive input.
func NewReader(r io.Reader) io.Reader { return &reader{raw: r} }

type reader struct {
	raw, decoded io.Reader
	afterCR      bool
}

func (r *reader) Read(p []byte) (int, error) {
	if r.decoded == nil {
		in := bufio.NewReader(r.raw)
		first, err := in.Peek(1)
		if err != nil {
			return 0, err
		}
		r.decoded = decoder(in, first[0])
	}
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

// decoder detects the encoding. All our formats start with an ASCII character, so a zero byte reveals UTF-16.
func decoder(in *bufio.Reader, first byte) io.Reader {
	skip := func(mark string) bool {
		if first != mark[0] {
			return false
		}
		if start, _ := in.Peek(len(mark)); string(start) != mark {
			return false
		}
		_, err := in.Discard(len(mark))
		return err == nil
	}
	switch {
	case skip("\xff\xfe"):
		return &utf16Reader{in: in, order: binary.LittleEndian}
	case skip("\xfe\xff"):
		return &utf16Reader{in: in, order: binary.BigEndian}
	case skip("\ufeff"), in.Buffered() == 1 && (first == '\n' || first == '\r'):
		return in
	}
	switch start, _ := in.Peek(2); {
	case len(start) < 2 || (start[0] == 0) == (start[1] == 0):
		return in
	case start[0] == 0:
		return &utf16Reader{in: in, order: binary.BigEndian}
	}
	return &utf16Reader{in: in, order: binary.LittleEndian}
}

// utf16Reader converts UTF-16 to UTF-8. Invalid and truncated code units become U+FFFD.
type utf16Reader struct {
	in    *bufio.Reader
	order binary.ByteOrder
	out   bytes.Buffer
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for u.out.Len() == 0 || u.out.Len() < len(p) && u.in.Buffered() >= 2 {
		unit, err := u.in.Peek(2)
		if len(unit) == 0 || err != nil && err != io.EOF {
			return 0, err
		}
		c, size := utf8.RuneError, len(unit)
		if size == 2 {
			c = rune(u.order.Uint16(unit))
		}
		if utf16.IsSurrogate(c) {
			if pair, _ := u.in.Peek(4); len(pair) == 4 {
				if c = utf16.DecodeRune(c, rune(u.order.Uint16(pair[2:]))); c != utf8.RuneError {
					size = 4
				}
			}
		}
		u.out.WriteRune(c)
		_, _ = u.in.Discard(size) // these bytes are buffered
	}
	return u.out.Read(p)
}
