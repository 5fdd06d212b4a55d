package lua51

import (
	"errors"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

const spaces = " \t\n\v\f\r"

// Text is tostring without metamethods. Numbers have 14 significant digits.
func Text(v lua.LValue) string {
	n, ok := v.(lua.LNumber)
	if !ok {
		return v.String()
	}
	switch f := float64(n); {
	case math.IsNaN(f): // its sign depends on the processor; this is 0/0 on x86-64
		return "-nan"
	case math.IsInf(f, 1):
		return "inf"
	case math.IsInf(f, -1):
		return "-inf"
	case f != 0 && math.Abs(f) < 1e14 && f == math.Trunc(f):
		return strconv.FormatInt(int64(f), 10)
	default:
		return strconv.FormatFloat(f, 'g', 14, 64)
	}
}

// Truncate converts as a C cast does on x86-64.
func Truncate(f float64) int64 {
	if f >= math.MaxInt64 || f < math.MinInt64 || math.IsNaN(f) {
		return math.MinInt64
	}
	return int64(f)
}

func unsigned(f float64) uint64 {
	switch {
	case f >= 1<<64:
		return 0
	case f >= 1<<63:
		return uint64(f)
	}
	return uint64(Truncate(f))
}

// parseNumber reads a number as strtod does: decimal or hexadecimal, never octal.
func parseNumber(text string) (float64, bool) {
	text = strings.Trim(text, spaces)
	if strings.ContainsAny(text, "xX") && !strings.ContainsAny(text, "pP") {
		text += "p0"
	}
	n, err := strconv.ParseFloat(text, 64)
	return n, (err == nil || errors.Is(err, strconv.ErrRange)) && !strings.Contains(text, "_")
}

func asText(v lua.LValue) lua.LValue {
	if v.Type() == lua.LTNumber {
		return lua.LString(Text(v))
	}
	return v
}

func asNumber(v lua.LValue) lua.LValue {
	if text, ok := v.(lua.LString); ok {
		if n, ok := parseNumber(string(text)); ok {
			return lua.LNumber(n)
		}
	}
	return v
}

func checkNumber(L *lua.LState, i int) float64 {
	n, ok := asNumber(L.Get(i)).(lua.LNumber)
	if !ok {
		L.TypeError(i, lua.LTNumber)
	}
	return float64(n)
}

func optInt(L *lua.LState, i, otherwise int) int {
	if L.Get(i) == lua.LNil {
		return otherwise
	}
	return int(Truncate(checkNumber(L, i)))
}

func checkText(L *lua.LState, i int) string {
	text, ok := asText(L.Get(i)).(lua.LString)
	if !ok {
		L.TypeError(i, lua.LTString)
	}
	return string(text)
}

func push(L *lua.LState, values ...lua.LValue) int {
	for _, value := range values {
		L.Push(value)
	}
	return len(values)
}

func tonumber(L *lua.LState) int {
	base := optInt(L, 2, 10)
	if base == 10 {
		if n := asNumber(L.CheckAny(1)); n.Type() == lua.LTNumber {
			return push(L, n)
		}
		return push(L, lua.LNil)
	}
	if base < 2 || base > 36 {
		L.ArgError(2, "base out of range")
	}
	digits, negative := strings.CutPrefix(strings.ToLower(strings.Trim(checkText(L, 1), spaces)), "-")
	if digits = strings.TrimPrefix(digits, "+"); base == 16 {
		digits = strings.TrimPrefix(digits, "0x")
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if errors.Is(err, strconv.ErrSyntax) {
		return push(L, lua.LNil)
	}
	if negative && err == nil {
		n = -n
	}
	return push(L, lua.LNumber(n))
}

// modulo is the operator %. Unlike math.Mod, Lua's formula never gives -0.
func modulo(L *lua.LState) int {
	for i := 1; i <= 2; i++ {
		if method := L.GetMetaField(L.Get(i), "__mod"); method != lua.LNil {
			L.Call(push(L, method, L.Get(1), L.Get(2))-1, 1)
			return 1
		}
	}
	a, b := checkNumber(L, 1), checkNumber(L, 2)
	return push(L, lua.LNumber(a-float64(math.Floor(a/b)*b)))
}

// stringArithmetic gives strings the arithmetic metamethods, which gopher-lua tries before its own coercion.
func stringArithmetic(L *lua.LState, meta *lua.LTable) {
	operand := func(L *lua.LState, i int) float64 {
		n, ok := asNumber(L.Get(i)).(lua.LNumber)
		if !ok {
			L.RaiseError("attempt to perform arithmetic on a %s value", L.Get(i).Type())
		}
		return float64(n)
	}
	define := func(event string, f func(a, b float64) float64) {
		meta.RawSetString(event, L.NewFunction(func(L *lua.LState) int {
			return push(L, lua.LNumber(f(operand(L, 1), operand(L, L.GetTop()))))
		}))
	}
	define("__add", func(a, b float64) float64 { return a + b })
	define("__sub", func(a, b float64) float64 { return a - b })
	define("__mul", func(a, b float64) float64 { return a * b })
	define("__div", func(a, b float64) float64 { return a / b })
	define("__pow", math.Pow)
	define("__unm", func(a, _ float64) float64 { return -a })
}
