package foreign

import (
	"bufio"
	"encoding/json/jsontext"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

type kind uint8

const (
	null kind = iota
	boolean
	number
	text
	keyword
	symbol
	list   // a list, vector, set or array
	object // a map: alternating keys and values
)

// value is an EDN or JSON value.
type value struct {
	kind  kind
	text  string // of a scalar: its text without quotes and colon
	items []value
	tag   string // EDN's tag, such as knossos.op.Op
}

// named reports whether v is a string, keyword or symbol. JSON writes keywords as strings.
func (v *value) named() bool { return v.kind == text || v.kind == keyword || v.kind == symbol }

func integer(n int64) value { return value{kind: number, text: strconv.FormatInt(n, 10)} }

func (v *value) add(name string, member value) {
	v.items = append(v.items, value{kind: keyword, text: name}, member)
}

func (v *value) integer() (int64, bool) {
	if v.kind != number {
		return 0, false
	}
	return quantity.Whole(strings.TrimSuffix(v.text, "N"))
}

func (v *value) isScalar() bool { return v.named() || v.kind == number }

func (v *value) isFalse() bool { return v.kind == boolean && v.text == "false" }

func (v *value) isPair() bool { return v.kind == list && len(v.items) == 2 }

// Pair splits an Event.Value such as "[3 nil]" into two values of the same form.
func Pair(text string) (first, second string, ok bool) {
	defer catch(new(error))
	r := ednReader{source: source{r: bufio.NewReaderSize(strings.NewReader(text), len(text)), budget: maxRecord}}
	if v := r.value(0); v.isPair() {
		return v.items[0].plain(), v.items[1].plain(), true
	}
	return "", "", false
}

// member returns the value of a key, or nil.
func (v *value) member(name string) *value {
	if v.kind != object {
		return nil
	}
	for i := 0; i+1 < len(v.items); i += 2 {
		if k := &v.items[i]; k.named() && k.text == name {
			return &v.items[i+1]
		}
	}
	return nil
}

// plain renders v for Event.Value: a string unquoted, null as "", and anything else as EDN.
func (v *value) plain() string {
	switch v.kind {
	case null:
		return ""
	case text:
		return v.text
	default:
		return string(v.edn(nil))
	}
}

// name is plain without a keyword's colon.
func (v *value) name() string {
	if v.kind == keyword {
		return v.text
	}
	return v.plain()
}

// edn appends v as EDN, with sets and lists as vectors.
func (v *value) edn(b []byte) []byte {
	switch v.kind {
	case null:
		return append(b, "nil"...)
	case text:
		return appendString(b, v.text)
	case keyword:
		return append(append(b, ':'), v.text...)
	case list:
		return v.enclosed(b, '[', ']')
	case object:
		return v.enclosed(b, '{', '}')
	default:
		return append(b, v.text...)
	}
}

func (v *value) enclosed(b []byte, open, end byte) []byte {
	b = append(b, open)
	for i := range v.items {
		if i > 0 {
			b = append(b, ' ')
		}
		b = v.items[i].edn(b)
	}
	return append(b, end)
}

// json appends v as JSON.
func (v *value) json(b []byte) []byte {
	switch v.kind {
	case null:
		return append(b, "null"...)
	case text, keyword:
		return appendString(b, v.text)
	case list:
		b = append(b, '[')
		for i := range v.items {
			if i > 0 {
				b = append(b, ',')
			}
			b = v.items[i].json(b)
		}
		return append(b, ']')
	case object:
		b = append(b, '{')
		for i := 0; i+1 < len(v.items); i += 2 {
			if i > 0 {
				b = append(b, ',')
			}
			b = v.items[i+1].json(append(v.items[i].json(b), ':'))
		}
		return append(b, '}')
	default:
		return append(b, v.text...)
	}
}

// appendString appends a string literal that is valid in both EDN and JSON.
func appendString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // invalid UTF-8 becomes U+FFFD
	return b
}
