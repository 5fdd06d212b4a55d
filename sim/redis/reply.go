package redis

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2/fpconv"
)

// ReplyError is an error that the server answered: the request was received and refused.
type ReplyError string

func (e ReplyError) Error() string { return string(e) }

// Texts of refusals that several commands share.
const (
	errWrongType  = "WRONGTYPE Operation against a key holding the wrong kind of value"
	errNotInteger = "ERR value is not an integer or out of range"
	errSyntax     = "ERR syntax error"
	errOverflow   = "ERR increment or decrement would overflow"
	errReadOnly   = "READONLY You can't write against a read only replica."
)

// writeLine appends an element that is one line, whatever the text holds.
func (c *conn) writeLine(kind byte, text string) {
	if strings.ContainsAny(text, "\r\n") {
		text = strings.NewReplacer("\r", " ", "\n", " ").Replace(text)
	}
	c.out = append(append(append(c.out, kind), text...), "\r\n"...)
}

func (c *conn) writeStatus(text string) { c.writeLine('+', text) }

func (c *conn) writeOK() { c.writeStatus("OK") }

func (c *conn) writeError(text string) { c.writeLine('-', text) }

func (c *conn) writeInt(n int64) {
	c.out = append(strconv.AppendInt(append(c.out, ':'), n, 10), "\r\n"...)
}

func (c *conn) writeBulk(words ...string) {
	for _, s := range words {
		c.out = append(strconv.AppendInt(append(c.out, '$'), int64(len(s)), 10), "\r\n"...)
		c.out = append(append(c.out, s...), "\r\n"...)
	}
}

func (c *conn) writeNull() { c.writeEither("_\r\n", "$-1\r\n") }

func (c *conn) writeNullArray() { c.writeEither("_\r\n", "*-1\r\n") }

// writeEither appends what the newer or the older version of the protocol has for something.
func (c *conn) writeEither(resp3, resp2 string) {
	if !c.resp3 {
		resp3 = resp2
	}
	c.out = append(c.out, resp3...)
}

// writeLen starts an array '*', a map '%', a set '~' or a message '>', which are all arrays in the older protocol.
func (c *conn) writeLen(kind byte, n int) {
	if !c.resp3 {
		if kind == '%' {
			n *= 2
		}
		kind = '*'
	}
	c.out = append(strconv.AppendInt(append(c.out, kind), int64(n), 10), "\r\n"...)
}

func (c *conn) writeFlag(set bool) { c.writeInt(either[int64](set, 1, 0)) }

// Aggregates for writeValue, besides []any.
type (
	replyMap  []any // keys and values in turn
	statusSet []string
)

func (c *conn) writeMap(pairs ...any) { c.writeValue(replyMap(pairs)) }

// writeValue appends a nested reply.
func (c *conn) writeValue(value any) {
	var items []any
	switch v := value.(type) {
	case nil:
		c.writeNull()
	case int:
		c.writeInt(int64(v))
	case int64:
		c.writeInt(v)
	case entry:
		c.writeEntry(v)
	case []any:
		c.writeLen('*', len(v))
		items = v
	case replyMap:
		c.writeLen('%', len(v)/2)
		items = v
	case statusSet:
		c.writeLen('~', len(v))
		for _, text := range v {
			c.writeStatus(text)
		}
	default:
		c.writeBulk(fmt.Sprint(v))
	}
	for _, item := range items {
		c.writeValue(item)
	}
}

// formatDouble writes a number with 17 significant digits, or since 7.2 with as few as identify it.
func (v Version) formatDouble(f float64) string {
	modern := v.since(702, 702)
	switch {
	case f == math.Trunc(f) && either(modern, math.Abs(f) <= 1<<62, f != 0 && math.Abs(f) < 1e17):
		return strconv.FormatInt(int64(f), 10)
	case modern && !math.IsInf(f, 0) && !math.IsNaN(f):
		return fpconv.Dtoa(f)
	}
	return strings.ToLower(strings.TrimPrefix(strconv.FormatFloat(f, 'g', 17, 64), "+"))
}

var errMalformed = errors.New("malformed reply")

// element is one element of the protocol without those inside it.
type element struct {
	kind byte
	text []byte // of a line or a bulk string
	n    int64  // an integer, or how many elements follow; -1 where there is nothing
}

// cutElement takes the first element off a reply.
func cutElement(raw []byte) (e element, rest []byte, err error) {
	end := bytes.IndexByte(raw, '\r')
	if end < 1 || end+1 == len(raw) || raw[end+1] != '\n' {
		return e, nil, errMalformed
	}
	e, rest = element{kind: raw[0], text: raw[1:end]}, raw[end+2:]
	switch e.kind {
	case ':', '$', '*', '~', '>', '%':
	default:
		return e, rest, nil
	}
	n, ok := parseDecimal(e.text)
	if e.n = n; !ok || e.kind != ':' && n > int64(len(rest)) {
		return e, nil, errMalformed
	}
	if e.kind == '$' && n >= 0 {
		if int64(len(rest)) < n+2 {
			return e, nil, errMalformed
		}
		e.text, rest = rest[:n], rest[n+2:]
	}
	return e, rest, nil
}

// decodeReply turns the bytes of one reply into a value: string, int64, float64, bool, []any, map[any]any, ReplyError
// or nil. It also returns what follows the reply.
func decodeReply(raw []byte) (value any, rest []byte, err error) {
	e, rest, err := cutElement(raw)
	if err != nil {
		return nil, nil, err
	}
	if e.n < 0 && e.kind != ':' {
		return nil, rest, nil
	}
	switch e.kind {
	case ':':
		return e.n, rest, nil
	case '-':
		return ReplyError(e.text), rest, nil
	case '_':
		return nil, rest, nil
	case '#':
		return string(e.text) == "t", rest, nil
	case ',':
		f, err := strconv.ParseFloat(string(e.text), 64)
		return f, rest, err
	case '+', '$':
		if string(e.text) == "OK" { // the most frequent reply costs no allocation
			return "OK", rest, nil
		}
		return string(e.text), rest, nil
	case '*', '~', '>', '%':
		return decodeAggregate(e, rest)
	}
	return nil, nil, fmt.Errorf("%w: type %q", errMalformed, e.kind)
}

func decodeAggregate(e element, rest []byte) (value any, after []byte, err error) {
	if e.kind == '%' {
		e.n *= 2
	}
	values := make([]any, e.n)
	for i := range values {
		if values[i], rest, err = decodeReply(rest); err != nil {
			return nil, nil, err
		}
	}
	if e.kind != '%' {
		return values, rest, nil
	}
	pairs := make(map[any]any, e.n/2)
	for pair := range slices.Chunk(values, 2) {
		switch pair[0].(type) {
		case []any, map[any]any: // not comparable in Go, and no command of Redis answers such a key
			pair[0] = fmt.Sprint(pair[0])
		}
		pairs[pair[0]] = pair[1]
	}
	return pairs, rest, nil
}

// parseDecimal reads the integers of the protocol. It avoids the string that strconv would need.
func parseDecimal(b []byte) (n int64, ok bool) {
	digits := bytes.TrimPrefix(b, []byte("-"))
	if len(digits) == 0 || len(digits) > 19 {
		return 0, false
	}
	var magnitude uint64
	for _, char := range digits {
		if char < '0' || char > '9' {
			return 0, false
		}
		magnitude = magnitude*10 + uint64(char-'0')
	}
	if len(digits) < len(b) {
		return -int64(magnitude), magnitude <= 1<<63
	}
	return int64(magnitude), magnitude <= math.MaxInt64
}

// parseInteger reads an integer argument as strictly as Redis: no sign but a minus, no leading zero, no space.
func parseInteger(s string) (n int64, ok bool) {
	if s == "0" {
		return 0, true
	}
	digits := strings.TrimPrefix(s, "-")
	if digits == "" || digits[0] < '1' || digits[0] > '9' {
		return 0, false
	}
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil
}
