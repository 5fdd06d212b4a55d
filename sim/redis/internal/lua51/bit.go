package lua51

import (
	"fmt"
	"math"
	"math/bits"

	lua "github.com/yuin/gopher-lua"
)

// Bit returns the library bit: operations on signed 32-bit integers.
func Bit(L *lua.LState) *lua.LTable {
	result := func(L *lua.LState, n uint32) int { return push(L, lua.LNumber(int32(n))) }
	unary := func(f func(uint32) uint32) lua.LGFunction {
		return func(L *lua.LState) int { return result(L, f(checkBits(L, 1))) }
	}
	shift := func(f func(uint32, int) uint32) lua.LGFunction {
		return func(L *lua.LState) int { return result(L, f(checkBits(L, 1), int(checkBits(L, 2)&31))) }
	}
	fold := func(f func(a, b uint32) uint32) lua.LGFunction {
		return func(L *lua.LState) int {
			n := checkBits(L, 1)
			for i := 2; i <= L.GetTop(); i++ {
				n = f(n, checkBits(L, i))
			}
			return result(L, n)
		}
	}
	return L.SetFuncs(L.NewTable(), map[string]lua.LGFunction{
		"tobit":   unary(func(n uint32) uint32 { return n }),
		"bnot":    unary(func(n uint32) uint32 { return ^n }),
		"bswap":   unary(bits.ReverseBytes32),
		"band":    fold(func(a, b uint32) uint32 { return a & b }),
		"bor":     fold(func(a, b uint32) uint32 { return a | b }),
		"bxor":    fold(func(a, b uint32) uint32 { return a ^ b }),
		"lshift":  shift(func(n uint32, by int) uint32 { return n << by }),
		"rshift":  shift(func(n uint32, by int) uint32 { return n >> by }),
		"arshift": shift(func(n uint32, by int) uint32 { return uint32(int32(n) >> by) }),
		"rol":     shift(bits.RotateLeft32),
		"ror":     shift(func(n uint32, by int) uint32 { return bits.RotateLeft32(n, -by) }),
		"tohex":   tohex,
	})
}

// checkBits rounds an argument modulo 2^32: after the addition, the low bits of the mantissa are the integer.
func checkBits(L *lua.LState, i int) uint32 {
	return uint32(math.Float64bits(checkNumber(L, i) + 3<<51))
}

func tohex(L *lua.LState) int {
	digits, layout := int64(8), "%08x"
	if L.GetTop() > 1 {
		digits = int64(int32(checkBits(L, 2)))
	}
	if digits < 0 {
		digits, layout = -digits, "%08X"
	}
	return push(L, lua.LString(fmt.Sprintf(layout, checkBits(L, 1))[8-min(digits, 8):]))
}
