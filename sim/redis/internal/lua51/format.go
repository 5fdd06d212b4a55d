package lua51

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// format is string.format with the conversions of C. gopher-lua passes its arguments to Go's fmt unchanged.
func format(L *lua.LState) int {
	var out strings.Builder
	rest := checkText(L, 1)
	for argument := 2; ; {
		literal, after, found := strings.Cut(rest, "%")
		if out.WriteString(literal); !found {
			return push(L, lua.LString(out.String()))
		}
		if rest, found = strings.CutPrefix(after, "%"); found {
			out.WriteByte('%')
			continue
		}
		var c conversion
		rest = c.parse(L, rest)
		out.WriteString(c.apply(L, argument))
		checkSize(L, out.Len())
		argument++
	}
}

type conversion struct {
	flags, width, precision string // precision includes its dot
	verb                    string
}

func (c *conversion) parse(L *lua.LState, text string) (rest string) {
	take := func(set string, most int) (taken string) {
		n := min(len(text)-len(strings.TrimLeft(text, set)), most)
		taken, text = text[:n], text[n:]
		return taken
	}
	const digits = "0123456789"
	c.flags, c.width = take("-+ #0", 5), take(digits, 2)
	if c.precision = take(".", 1); c.precision != "" {
		c.precision += take(digits, 2)
	}
	if c.verb = take("cdiouxXeEfgGqs", 1); c.verb == "" {
		L.RaiseError("invalid option '%%%.1s' to 'format'", text)
	}
	return text
}

var quoting = strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\n", "\\\n", "\r", `\r`, "\x00", `\000`)

func (c *conversion) apply(L *lua.LState, argument int) string {
	switch c.verb {
	case "q":
		return `"` + quoting.Replace(checkText(L, argument)) + `"`
	case "s":
		text := checkText(L, argument)
		if c.precision == "" && len(text) >= 100 { // Lua copies long strings without sprintf
			return text
		}
		if text, _, _ = strings.Cut(text, "\x00"); c.precision != "" {
			most, _ := strconv.Atoi(c.precision[1:])
			text = text[:min(most, len(text))]
		}
		return c.pad(text)
	}
	n, spec := checkNumber(L, argument), "%"+c.flags+c.width+c.precision
	switch c.verb {
	case "c":
		return c.pad(strings.TrimSuffix(string([]byte{byte(Truncate(n))}), "\x00"))
	case "d", "i":
		return fmt.Sprintf(spec+"d", Truncate(n))
	case "u":
		return fmt.Sprintf(spec+"d", unsigned(n))
	case "o", "x", "X":
		return fmt.Sprintf(spec+c.verb, unsigned(n))
	}
	if math.IsInf(n, 0) || math.IsNaN(n) {
		return c.pad(Text(lua.LNumber(n)))
	}
	if c.precision == "" {
		spec += ".6"
	}
	return fmt.Sprintf(spec+c.verb, n)
}

func (c *conversion) pad(text string) string {
	width, _ := strconv.Atoi(c.width)
	padding := strings.Repeat(" ", max(width-len(text), 0))
	if strings.Contains(c.flags, "-") {
		return text + padding
	}
	return padding + text
}
