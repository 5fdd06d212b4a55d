package lua51

import (
	"math"

	lua "github.com/yuin/gopher-lua"
)

// MessagePack returns the library cmsgpack. Like the original, it knows neither binary nor extension types.
func MessagePack(L *lua.LState) *lua.LTable {
	return L.SetFuncs(L.NewTable(), map[string]lua.LGFunction{
		"pack": func(L *lua.LState) int {
			if L.GetTop() == 0 {
				L.ArgError(0, "MessagePack pack needs input.")
			}
			p := packer{L: L}
			for i := 1; i <= L.GetTop(); i++ {
				p.value(L.Get(i), 0)
			}
			return push(L, lua.LString(p.out))
		},
		"unpack":       func(L *lua.LState) int { return unpackValues(L, 0, 0) },
		"unpack_one":   func(L *lua.LState) int { return unpackValues(L, 1, optInt(L, 2, 0)) },
		"unpack_limit": func(L *lua.LState) int { return unpackValues(L, int(checkNumber(L, 2)), optInt(L, 3, 0)) },
	})
}

const (
	maxPackDepth   = 16 // deeper tables become nil
	maxUnpackDepth = 1000
	maxLayout      = 1024 // keepLength takes quadratic time
)

// typed has the layout of the number that follows a type byte: a value, or the length of a string, array or map.
var typed = map[byte]field{
	0xca: wide('f', 4), 0xcb: wide('d', 8),
	0xcc: wide('I', 1), 0xcd: wide('I', 2), 0xce: wide('I', 4), 0xcf: wide('i', 8),
	0xd0: wide('i', 1), 0xd1: wide('i', 2), 0xd2: wide('i', 4), 0xd3: wide('i', 8),
	0xd9: wide('I', 1), 0xda: wide('I', 2), 0xdb: wide('I', 4),
	0xdc: wide('I', 2), 0xdd: wide('I', 4), 0xde: wide('I', 2), 0xdf: wide('I', 4),
}

func wide(kind byte, size int) field { return field{kind: kind, size: size, bigEndian: true} }

type packer struct {
	L   *lua.LState
	out []byte
}

// shortest writes n with the first type from first to last that represents it exactly.
func (p *packer) shortest(n float64, first, last byte) {
	for kind := first; ; kind++ {
		if encoded := typed[kind].encode(n); kind == last || typed[kind].decode(string(encoded)) == lua.LNumber(n) {
			p.out = append(append(p.out, kind), encoded...)
			return
		}
	}
}

// length writes a length inside the type byte small if it is below limit.
func (p *packer) length(n, limit int, small, first, last byte) {
	if n < limit {
		p.out = append(p.out, small|byte(n))
	} else {
		p.shortest(float64(n), first, last)
	}
}

func (p *packer) value(value lua.LValue, depth int) {
	checkSize(p.L, len(p.out))
	switch v := value.(type) {
	case lua.LBool:
		if p.out = append(p.out, 0xc2); v {
			p.out[len(p.out)-1]++
		}
	case lua.LString:
		p.length(len(v), 32, 0xa0, 0xd9, 0xdb)
		p.out = append(p.out, v...)
	case lua.LNumber:
		switch n := float64(v); {
		case n != float64(Truncate(n)):
			p.shortest(n, 0xca, 0xcb)
		case n > 127:
			p.shortest(n, 0xcc, 0xcf)
		case n < -32:
			p.shortest(n, 0xd0, 0xd3)
		default:
			p.out = append(p.out, byte(int8(n)))
		}
	case *lua.LTable:
		p.table(v, depth)
	default:
		p.out = append(p.out, 0xc0)
	}
}

func (p *packer) table(table *lua.LTable, depth int) {
	if depth == maxPackDepth {
		p.value(lua.LNil, depth)
		return
	}
	size, isArray := 0, true
	for range Entries(table) {
		size++
		isArray = isArray && table.RawGetInt(size) != lua.LNil
	}
	if isArray {
		p.length(size, 16, 0x90, 0xdc, 0xdd)
	} else {
		p.length(size, 16, 0x80, 0xde, 0xdf)
	}
	for key, value := range Entries(table) {
		if !isArray {
			p.value(key, depth+1)
		}
		p.value(value, depth+1)
	}
}

// unpackValues returns all values, or with a limit or offset the next offset (-1 at the end) and so many values.
func unpackValues(L *lua.LState, limit, offset int) int {
	data, all := checkText(L, 1), limit == 0 && offset == 0
	if limit < 0 || offset < 0 || offset > len(data) {
		L.RaiseError("Invalid request to unpack with offset of %d and limit of %d.", offset, limit)
	}
	u := unpacker{L, data[offset:]}
	var values []lua.LValue
	for u.rest != "" && (all || len(values) < limit) {
		values = append(values, u.value(0))
	}
	if all {
		return push(L, values...)
	}
	if offset = len(data) - len(u.rest); u.rest == "" {
		offset = -1
	}
	return push(L, lua.LNumber(offset)) + push(L, values...)
}

type unpacker struct {
	L    *lua.LState
	rest string
}

func (u *unpacker) take(n int) (taken string) {
	if n > len(u.rest) {
		u.L.RaiseError("Missing bytes in input.")
	}
	taken, u.rest = u.rest[:n], u.rest[n:]
	return taken
}

func (u *unpacker) value(depth int) lua.LValue {
	kind := u.take(1)[0]
	layout, follows := typed[kind]
	n := layout.decode(u.take(layout.size))
	switch length := int(min(n, math.MaxInt32)); {
	case depth > maxUnpackDepth:
	case kind < 0x80 || kind >= 0xe0:
		return lua.LNumber(int8(kind))
	case kind < 0xa0:
		return u.table(int(kind&15), kind < 0x90, depth)
	case kind < 0xc0:
		return lua.LString(u.take(int(kind & 31)))
	case kind == 0xc0:
		return lua.LNil
	case kind == 0xc2 || kind == 0xc3:
		return lua.LBool(kind == 0xc3)
	case kind >= 0xdc:
		return u.table(length, kind >= 0xde, depth)
	case kind >= 0xd9:
		return lua.LString(u.take(length))
	case follows:
		return n
	}
	u.L.RaiseError("Bad data format in input.")
	return lua.LNil
}

func (u *unpacker) table(size int, isMap bool, depth int) lua.LValue {
	table, hasNil := u.L.NewTable(), false
	for i := range size {
		var key lua.LValue = lua.LNumber(i + 1)
		if isMap {
			key = u.value(depth + 1)
		}
		value := u.value(depth + 1)
		u.L.RawSet(table, key, value)
		hasNil = hasNil || value == lua.LNil
	}
	if hasNil && !isMap && size <= maxLayout {
		keepLength(u.L, table, size)
	}
	return table
}
