package lua51

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Struct returns the library struct, for a little-endian 64-bit machine.
func Struct(L *lua.LState) *lua.LTable {
	return L.SetFuncs(L.NewTable(), map[string]lua.LGFunction{
		"pack": structPack, "unpack": structUnpack, "size": structSize,
	})
}

// field is one item of a format string.
type field struct {
	kind        byte
	size, align int
	bigEndian   bool
}

var fieldSizes = map[byte]int{'x': 1, 'b': 1, 'B': 1, 'h': 2, 'H': 2, 'l': 8, 'L': 8, 'T': 8, 'f': 4, 'd': 8, 's': 0}

func parseFields(L *lua.LState) (fields []field) {
	text := checkText(L, 1)
	number := func(otherwise, most int) int {
		digits := text[:len(text)-len(strings.TrimLeft(text, "0123456789"))]
		if text = text[len(digits):]; digits == "" {
			return otherwise
		}
		n, err := strconv.Atoi(digits)
		if err != nil || n > most {
			L.RaiseError("integral size %s is larger than limit of %d", digits, most)
		}
		return n
	}
	for f := (field{align: 1}); text != ""; {
		var fixed bool
		f.kind, text = text[0], text[1:]
		f.size, fixed = fieldSizes[f.kind]
		switch f.kind {
		case ' ':
			continue
		case '<', '>':
			f.bigEndian = f.kind == '>'
			continue
		case '!':
			if f.align = number(8, MaxText); f.align == 0 || f.align&(f.align-1) != 0 {
				L.RaiseError("alignment %d is not a power of 2", f.align)
			}
			continue
		case 'c':
			f.size = number(1, math.MaxInt32)
		case 'i', 'I':
			f.size = number(4, 32)
		default:
			if !fixed {
				L.ArgError(1, "invalid format option '"+string(f.kind)+"'")
			}
		}
		fields = append(fields, f)
	}
	return fields
}

func (f field) padding(offset int) int {
	if f.size == 0 || f.kind == 'c' {
		return 0
	}
	mask := min(f.size, f.align) - 1
	return (mask + 1 - offset&mask) & mask
}

func (f field) encode(n float64) []byte {
	bits := unsigned(n)
	switch f.kind {
	case 'f':
		bits = uint64(math.Float32bits(float32(n)))
	case 'd':
		bits = math.Float64bits(n)
	}
	out := make([]byte, f.size)
	for i := range out {
		out[i] = byte(bits >> (8 * i))
	}
	if f.bigEndian {
		slices.Reverse(out)
	}
	return out
}

func (f field) decode(data string) lua.LNumber {
	var bits uint64
	for i := range f.size {
		if !f.bigEndian {
			i = f.size - 1 - i
		}
		bits = bits<<8 | uint64(data[i])
	}
	switch unused := max(64-8*f.size, 0); f.kind {
	case 'f':
		return lua.LNumber(math.Float32frombits(uint32(bits)))
	case 'd':
		return lua.LNumber(math.Float64frombits(bits))
	case 'b', 'h', 'i', 'l':
		return lua.LNumber(int64(bits<<unused) >> unused)
	}
	return lua.LNumber(bits)
}

func structPack(L *lua.LState) int {
	var out []byte
	argument := 2
	for _, f := range parseFields(L) {
		out = append(out, make([]byte, f.padding(len(out)))...)
		switch f.kind {
		case 'x':
			out = append(out, 0)
			continue
		case 's':
			out = append(append(out, checkText(L, argument)...), 0)
		case 'c':
			text := checkText(L, argument)
			if len(text) < f.size {
				L.ArgError(argument, "string too short")
			}
			out = append(out, text[:cmp.Or(f.size, len(text))]...)
		default:
			out = append(out, f.encode(checkNumber(L, argument))...)
		}
		checkSize(L, len(out))
		argument++
	}
	return push(L, lua.LString(out))
}

func structUnpack(L *lua.LState) int {
	data, offset := checkText(L, 2), optInt(L, 3, 1)-1
	if offset < 0 {
		L.ArgError(3, "offset must be 1 or greater")
	}
	var values []lua.LValue
	for _, f := range parseFields(L) {
		if last := len(values) - 1; f.kind == 'c' && f.size == 0 {
			if last < 0 || asNumber(values[last]).Type() != lua.LTNumber {
				L.RaiseError("format 'c0' needs a previous size")
			}
			f.size, values = int(Truncate(float64(lua.LVAsNumber(values[last])))), values[:last]
		}
		if offset += f.padding(offset); offset < 0 || f.size < 0 || f.size > len(data)-offset {
			L.ArgError(2, "data string too short")
		}
		switch f.kind {
		case 'x':
		case 's':
			text, _, ends := strings.Cut(data[offset:], "\x00")
			if !ends {
				L.RaiseError("unfinished string in data")
			}
			f.size, values = len(text)+1, append(values, lua.LString(text))
		case 'c':
			values = append(values, lua.LString(data[offset:offset+f.size]))
		default:
			values = append(values, f.decode(data[offset:]))
		}
		offset += f.size
	}
	return push(L, append(values, lua.LNumber(offset+1))...)
}

func structSize(L *lua.LState) int {
	size := 0
	for _, f := range parseFields(L) {
		if f.kind == 's' || f.kind == 'c' && f.size == 0 {
			L.ArgError(1, "option has no fixed size")
		}
		size += f.padding(size) + f.size
	}
	return push(L, lua.LNumber(size))
}
