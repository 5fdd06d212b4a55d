package lua51

import (
	"math"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// matcher matches Lua patterns by backtracking. gopher-lua's has no %f, and differs in start positions and limits.
type matcher struct {
	L            *lua.LState
	text         string
	captures     []capture
	steps, depth int
}

type capture struct{ start, end int }

// Values of capture.end besides positions, and the result of a failed match.
const (
	unfinished = -1
	position   = -2
	noMatch    = -1
)

// A pattern can take exponential time within one instruction of the script.
const (
	maxMatchSteps = 20_000_000
	maxMatchDepth = 1000
)

// classes has the byte ranges of %a, %d and so on.
var classes = [256]string{
	'a': "azAZ", 'c': "\x00\x1f\x7f\x7f", 'd': "09", 'l': "az", 'p': "!/:@[`{~", 's': "\t\r  ", 'u': "AZ", 'w': "azAZ09",
	'x': "09afAF", 'z': "\x00\x00",
}

func inClass(char, class byte) bool {
	ranges := classes[class|0x20]
	if ranges == "" {
		return char == class
	}
	for ; ranges != ""; ranges = ranges[2:] {
		if ranges[0] <= char && char <= ranges[1] {
			return class >= 'a'
		}
	}
	return class < 'a'
}

// accepts reports whether a single-character item matches.
func accepts(item string, char byte) bool {
	switch {
	case len(item) == 1:
		return item[0] == '.' || item[0] == char
	case item[0] == '%':
		return inClass(char, item[1])
	}
	set, negated := strings.CutPrefix(item[1:len(item)-1], "^")
	found := false
	for set != "" && !found {
		switch {
		case set[0] == '%' && len(set) > 1:
			found, set = inClass(char, set[1]), set[2:]
		case len(set) > 2 && set[1] == '-':
			found, set = set[0] <= char && char <= set[2], set[3:]
		default:
			found, set = set[0] == char, set[1:]
		}
	}
	return found != negated
}

func (m *matcher) cutItem(pattern string) (item, rest string) {
	n := 1
	switch pattern[0] {
	case '%':
		n++
	case '[':
		if strings.HasPrefix(pattern, "[^") {
			n++
		}
		for first := n; n < len(pattern) && (n == first || pattern[n] != ']'); n++ {
			if pattern[n] == '%' {
				n++
			}
		}
		n++
	}
	if n > len(pattern) {
		m.L.RaiseError("malformed pattern")
	}
	return pattern[:n], pattern[n:]
}

// match returns where a match that begins at i ends.
func (m *matcher) match(i int, pattern string) int {
	if m.steps, m.depth = m.steps+1, m.depth+1; m.steps > maxMatchSteps || m.depth > maxMatchDepth {
		m.L.RaiseError("pattern too complex")
	}
	defer func() { m.depth-- }()
	for i != noMatch && pattern != "" {
		switch {
		case pattern == "$" && i == len(m.text):
			return i
		case pattern == "$":
			return noMatch
		case pattern[0] == '(' || pattern[0] == ')':
			return m.parenthesis(i, pattern)
		case pattern[0] == '%' && len(pattern) > 1 && strings.Contains("bf0123456789", pattern[1:2]):
			i, pattern = m.special(i, pattern[1], pattern[2:])
			continue
		}
		item, rest := m.cutItem(pattern)
		if rest != "" && strings.Contains("*+-?", rest[:1]) {
			return m.repeat(i, item, rest[0], rest[1:])
		}
		if i == len(m.text) || !accepts(item, m.text[i]) {
			return noMatch
		}
		i, pattern = i+1, rest
	}
	return i
}

func (m *matcher) repeat(i int, item string, quantifier byte, rest string) int {
	last := i
	for ; last < len(m.text) && accepts(item, m.text[last]) && (quantifier != '?' || last == i); last++ {
		if quantifier == '-' {
			if end := m.match(last, rest); end != noMatch {
				return end
			}
			i++
		}
	}
	if quantifier == '+' {
		i++
	}
	for ; last >= i; last-- {
		if end := m.match(last, rest); end != noMatch {
			return end
		}
	}
	return noMatch
}

func (m *matcher) parenthesis(i int, pattern string) (end int) {
	n := len(m.captures)
	if pattern[0] == '(' {
		rest, empty := strings.CutPrefix(pattern[1:], ")")
		if m.captures = append(m.captures, capture{i, unfinished}); empty {
			m.captures[n].end = position
		}
		if end = m.match(i, rest); end == noMatch {
			m.captures = m.captures[:n]
		}
		return end
	}
	for n > 0 && m.captures[n-1].end != unfinished {
		n--
	}
	if n == 0 {
		m.L.RaiseError("invalid pattern capture")
	}
	m.captures[n-1].end = i
	if end = m.match(i, pattern[1:]); end == noMatch {
		m.captures[n-1].end = unfinished
	}
	return end
}

// special matches %b, %f or a back reference, and returns the next position and the rest of the pattern.
func (m *matcher) special(i int, kind byte, pattern string) (int, string) {
	at := func(i int) byte {
		if i < 0 || i >= len(m.text) {
			return 0
		}
		return m.text[i]
	}
	switch n := int(kind - '1'); {
	case kind == 'f' && strings.HasPrefix(pattern, "["):
		if set, rest := m.cutItem(pattern); !accepts(set, at(i-1)) && accepts(set, at(i)) {
			return i, rest
		}
	case kind == 'b' && len(pattern) >= 2:
		for j, open := i+1, 1; at(i) == pattern[0] && j < len(m.text); j++ {
			switch m.steps++; m.text[j] {
			case pattern[1]:
				if open--; open == 0 {
					return j + 1, pattern[2:]
				}
			case pattern[0]:
				open++
			}
		}
	case n < len(m.captures) && m.captures[n].end >= 0:
		if c := m.captures[n]; strings.HasPrefix(m.text[i:], m.text[c.start:c.end]) {
			return i + c.end - c.start, pattern
		}
	default:
		m.L.RaiseError("malformed pattern")
	}
	return noMatch, ""
}

// search finds the first match from a position on, and returns its captures or else the match itself.
func (m *matcher) search(from int, pattern string, anchored bool) (start, end int, values []lua.LValue) {
	for start = from; start <= len(m.text) && (!anchored || start == from); start++ {
		m.captures = m.captures[:0]
		if end = m.match(start, pattern); end == noMatch {
			continue
		}
		for _, c := range m.captures {
			switch c.end {
			case unfinished:
				m.L.RaiseError("unfinished capture")
			case position:
				values = append(values, lua.LNumber(c.start+1))
			default:
				values = append(values, lua.LString(m.text[c.start:c.end]))
			}
		}
		if values == nil {
			values = append(values, lua.LString(m.text[start:end]))
		}
		break
	}
	return start, end, values
}

// finder makes string.find and string.match.
func finder(positions bool) lua.LGFunction {
	return func(L *lua.LState) int {
		m, pattern, from := matcher{L: L, text: checkText(L, 1)}, checkText(L, 2), optInt(L, 3, 1)
		if from < 0 {
			from += len(m.text) + 1
		}
		from = min(max(from-1, 0), len(m.text))
		if positions && (L.ToBool(4) || !strings.ContainsAny(pattern, "^$*+?.([%-")) {
			if i := strings.Index(m.text[from:], pattern); i >= 0 {
				return push(L, lua.LNumber(from+i+1), lua.LNumber(from+i+len(pattern)))
			}
			return push(L, lua.LNil)
		}
		pattern, anchored := strings.CutPrefix(pattern, "^")
		switch start, end, values := m.search(from, pattern, anchored); {
		case values == nil:
			return push(L, lua.LNil)
		case positions:
			return push(L, lua.LNumber(start+1), lua.LNumber(end)) + push(L, values[:len(m.captures)]...)
		default:
			return push(L, values...)
		}
	}
}

func gmatch(L *lua.LState) int {
	text, pattern, from := checkText(L, 1), checkText(L, 2), 0
	return push(L, L.NewFunction(func(L *lua.LState) int {
		start, end, values := (&matcher{L: L, text: text}).search(from, pattern, false)
		from = max(end, start+1)
		return push(L, values...)
	}))
}

func gsub(L *lua.LState) int {
	m, limit := matcher{L: L, text: checkText(L, 1)}, optInt(L, 4, math.MaxInt)
	pattern, anchored := strings.CutPrefix(checkText(L, 2), "^")
	var out strings.Builder
	count, copied := 0, 0
	for from := 0; count < limit && (!anchored || count == 0); count++ {
		start, end, values := m.search(from, pattern, anchored)
		if values == nil {
			break
		}
		out.WriteString(m.text[copied:start] + replacement(L, m.text[start:end], values))
		checkSize(L, out.Len())
		copied, from = end, max(end, start+1)
	}
	return push(L, lua.LString(out.String()+m.text[copied:]), lua.LNumber(count))
}

func replacement(L *lua.LState, matched string, captures []lua.LValue) string {
	switch with := L.Get(3).(type) {
	case *lua.LTable:
		L.Push(L.GetTable(with, captures[0]))
	case *lua.LFunction:
		L.Push(with)
		L.Call(push(L, captures...), 1)
	default:
		return expand(L, checkText(L, 3), append([]lua.LValue{lua.LString(matched)}, captures...))
	}
	if L.ToBool(-1) {
		matched = checkText(L, L.GetTop())
	}
	L.Pop(1)
	return matched
}

// expand replaces %0 to %9 in a template.
func expand(L *lua.LState, template string, values []lua.LValue) string {
	var out strings.Builder
	for {
		literal, rest, _ := strings.Cut(template, "%")
		if out.WriteString(literal); rest == "" {
			return out.String()
		}
		switch n := int(rest[0] - '0'); {
		case n > 9:
			out.WriteByte(rest[0])
		case n < len(values):
			out.WriteString(Text(values[n]))
		default:
			L.RaiseError("invalid capture index")
		}
		checkSize(L, out.Len())
		template = rest[1:]
	}
}
