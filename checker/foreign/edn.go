package foreign

import (
	"bufio"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// ednReader reads EDN (https://github.com/edn-format/edn), and JSON as EDN with a colon after each key.
type ednReader struct {
	source
	json bool
}

// readRecords passes each operation and its line to add. The file is one list of maps, or a sequence of maps.
func readRecords(file *bufio.Reader, json bool, add func(*value, int) error) (err error) {
	defer catch(&err)
	r := ednReader{source{r: file, line: 1, budget: maxRecord}, json}
	r.skip(0)
	end := byte(0) // of the list that holds them, 0 without one
	if i := strings.IndexByte("[(", r.peek()); i >= 0 {
		end = "])"[i]
		r.within = "the list of operations"
		r.next()
	}
	for {
		r.budget = maxRecord
		if r.skip(0); end != 0 && r.peek() == end {
			r.next()
			r.within = ""
			r.skip(0)
			r.wrong("the end of the file after the list of operations")
		}
		line := r.line
		v := r.value(0)
		if err := add(&v, line); err != nil {
			return err
		}
	}
}

func ednSpace(c byte) bool {
	return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == ','
}

// ednWord reports whether c can be part of a symbol, keyword or number.
func ednWord(c byte) bool {
	return !ednSpace(c) && c > ' ' && c != 0x7f && strings.IndexByte(`()[]{}";@^~`+"`", c) < 0
}

// skip skips whitespace, comments and forms discarded by #_.
func (r *ednReader) skip(depth int) {
	for {
		switch c := r.peek(); {
		case ednSpace(c):
			r.next()
		case c == ';':
			for r.next() != '\n' {
			}
		case c == '#' && r.follows('_'):
			r.next()
			r.next()
			outer := r.within
			r.within = "a discarded form"
			r.value(depth + 1)
			r.within = outer
		default:
			return
		}
	}
}

func (r *ednReader) value(depth int) value {
	if depth > maxDepth {
		r.fail("values are nested %d deep", depth)
	}
	r.skip(depth)
	outer := r.within
	defer func() { r.within = outer }()
	switch c := r.peek(); c {
	case '(':
		return r.collection(depth, list, ')')
	case '[':
		return r.collection(depth, list, ']')
	case '{':
		return r.collection(depth, object, '}')
	case '"':
		return r.quoted()
	case '#':
		return r.dispatch(depth)
	case '\\':
		return r.character()
	default:
		return r.scalar()
	}
}

func (r *ednReader) collection(depth int, k kind, end byte) value {
	r.within = "a collection"
	r.next()
	v := value{kind: k}
	for {
		if r.json && k == object && len(v.items)%2 == 1 {
			if r.skip(depth); r.peek() != ':' {
				r.wrong("a colon")
			}
			r.next()
		}
		if r.skip(depth); r.peek() == end {
			break
		}
		v.items = append(v.items, r.value(depth+1))
	}
	if k == object && len(v.items)%2 != 0 {
		r.fail("a map has a key without a value")
	}
	r.next()
	return v
}

// dispatch reads a set or a tagged value.
func (r *ednReader) dispatch(depth int) value {
	r.within = "a tagged value"
	r.next()
	if r.peek() == '{' {
		return r.collection(depth, list, '}')
	}
	tag := string(r.take(ednWord))
	if tag == "" || !utf8.ValidString(tag) {
		r.wrong("a set or a tag after #")
	}
	if tag[0] == '#' { // ##Inf and ##NaN
		return value{kind: symbol, text: "#" + tag}
	}
	v := r.value(depth + 1)
	v.tag = tag
	return v
}

var ednCharacters = map[string]string{
	"newline": "\n", "space": " ", "tab": "\t", "return": "\r", "backspace": "\b", "formfeed": "\f",
}

// character reads a literal such as \a, \newline or \u0041.
func (r *ednReader) character() value {
	r.within = "a character"
	r.next()
	r.peek()
	first, size, _ := r.r.ReadRune()
	if first == utf8.RuneError && size <= 1 {
		r.fail("a character is not UTF-8")
	}
	name := string(first) + string(r.take(ednWord))
	if c, named := ednCharacters[name]; named {
		return value{kind: text, text: c}
	}
	if len(name) == 5 && first == 'u' {
		if n, err := strconv.ParseUint(name[1:], 16, 16); err == nil && !utf16.IsSurrogate(rune(n)) {
			return value{kind: text, text: string(rune(n))}
		}
	}
	if name != string(first) {
		r.fail("invalid character %q", "\\"+name)
	}
	return value{kind: text, text: name}
}

func (r *ednReader) scalar() value {
	name := string(r.take(ednWord))
	switch {
	case name == "":
		r.wrong("a value")
	case !utf8.ValidString(name):
		r.fail("a name is not UTF-8")
	}
	digits := strings.TrimLeft(name[:min(2, len(name))], "+-")
	switch {
	case name == "nil" && !r.json, name == "null" && r.json:
		return value{}
	case name == "true", name == "false":
		return value{kind: boolean, text: name}
	case r.json && (digits == "" || digits[0] < '0' || digits[0] > '9'):
		r.fail("%q is not a value", name)
	case name == ":" || strings.HasPrefix(name, "::"):
		r.fail("invalid keyword %q", name)
	case name[0] == ':':
		return value{kind: keyword, text: name[1:]}
	case digits == "" || digits[0] < '0' || digits[0] > '9':
		return value{kind: symbol, text: name}
	}
	if !r.json && ednHexadecimal.MatchString(name) {
		n, _ := new(big.Int).SetString(name, 0)
		return value{kind: number, text: n.String()}
	}
	if !ednNumber.MatchString(name) {
		r.fail("%q is not a number", name)
	}
	return value{kind: number, text: name}
}

// ednHexadecimal is not in EDN, but Clojure reads it, and prints it in each #object.
var ednHexadecimal = regexp.MustCompile(`^[+-]?0[xX][0-9a-fA-F]{1,32}$`)

// ednNumber matches an integer, a decimal or a ratio.
var ednNumber = regexp.MustCompile(`^[+-]?(0|[1-9][0-9]*)(N|/[1-9][0-9]*|([.][0-9]*)?([eE][+-]?[0-9]+)?M?)$`)
