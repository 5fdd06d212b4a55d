package lua51

import (
	"iter"
	"math"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// MaxText bounds the string that one library call can build, since the call costs a script only one instruction.
const MaxText = 64 << 20

// signatures says which arguments Lua coerces: s to a string, n to a number. The last letter repeats.
var signatures = []struct{ library, functions, arguments string }{
	{"_G", "unpack error", "-n"},
	{"_G", "select", "n-"},
	{"string", "len rep reverse sub", "sn"},
	{"string", "char", "n"},
	{"math", "abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp ldexp log log10 max min modf pow rad " +
		"random randomseed sin sinh sqrt tan tanh", "n"},
}

// Correct replaces the parts of the opened base, string, table and math libraries that differ from Lua 5.1.
func Correct(L *lua.LState) {
	library := func(name string) *lua.LTable {
		table, _ := L.GetGlobal(name).(*lua.LTable)
		return table
	}
	var p protector
	L.SetFuncs(library("_G"), map[string]lua.LGFunction{
		"tonumber": tonumber, "loadstring": loadstring, "load": load, "pcall": p.pcall, "xpcall": p.xpcall,
	})
	L.SetFuncs(library("table"), map[string]lua.LGFunction{"concat": concat, "remove": remove})
	L.SetFuncs(library("string"), map[string]lua.LGFunction{
		"format": format, "byte": bytesOf, "upper": changeCase('a', 'A'), "lower": changeCase('A', 'a'),
		"find": finder(true), "match": finder(false), "gmatch": gmatch, "gfind": gmatch, "gsub": gsub,
	})
	for _, row := range signatures {
		for name := range strings.FieldsSeq(row.functions) {
			function, _ := library(row.library).RawGetString(name).(*lua.LFunction)
			function.GFunction = coercing(row.arguments, function.GFunction)
		}
	}
	library("math").RawSetString("huge", lua.LNumber(math.Inf(1)))
	library("math").RawSetString("mod", library("math").RawGetString("fmod"))

	// gopher-lua uses the string library as the metatable of strings, which lets scripts reach and change it.
	meta := L.NewTable()
	meta.RawSetString("__index", library("string"))
	meta.RawSetString("__metatable", lua.LFalse)
	library("string").RawSetString("__index", lua.LNil)
	stringArithmetic(L, meta)
	L.SetMetatable(lua.LString(""), meta)
}

func coercing(signature string, f lua.LGFunction) lua.LGFunction {
	return func(L *lua.LState) int {
		for i := 1; i <= L.GetTop(); i++ {
			switch signature[min(i, len(signature))-1] {
			case 's':
				L.Replace(i, asText(L.Get(i)))
			case 'n':
				L.Replace(i, asNumber(L.Get(i)))
			}
		}
		return f(L)
	}
}

func loadstring(L *lua.LState) int { return loaded(L, checkText(L, 1)) }

func load(L *lua.LState) int {
	var source strings.Builder
	for source.Len() <= MaxText {
		L.Push(L.CheckFunction(1))
		L.Call(0, 1)
		piece := lua.LVAsString(L.Get(-1))
		if L.Pop(1); piece == "" {
			return loaded(L, source.String())
		}
		source.WriteString(piece)
	}
	return push(L, lua.LNil, lua.LString("chunk too large"))
}

func loaded(L *lua.LState, source string) int {
	body, err := Compile(source, L.OptString(2, "string"))
	if err != nil {
		return push(L, lua.LNil, lua.LString(err.Error()))
	}
	return push(L, L.NewFunctionFromProto(body))
}

func concat(L *lua.LState) int {
	table, separator := L.CheckTable(1), ""
	if L.Get(2) != lua.LNil {
		separator = checkText(L, 2)
	}
	var out strings.Builder
	for i, last := optInt(L, 3, 1), optInt(L, 4, table.Len()); i <= last; i++ {
		text, ok := asText(table.RawGet(lua.LNumber(i))).(lua.LString)
		if !ok {
			L.RaiseError("invalid value (at index %d) in table for 'concat'", i)
		}
		if out.WriteString(string(text)); i < last {
			out.WriteString(separator)
		}
		checkSize(L, out.Len())
	}
	return push(L, lua.LString(out.String()))
}

func remove(L *lua.LState) int {
	table := L.CheckTable(1)
	if i := optInt(L, 2, table.Len()); i >= 1 && i <= table.Len() {
		return push(L, table.Remove(i))
	}
	return 0
}

func checkSize(L *lua.LState, size int) {
	if size > MaxText {
		L.RaiseError("resulting string too large")
	}
}

func bytesOf(L *lua.LState) int {
	text := checkText(L, 1)
	position := func(i int) int {
		if i < 0 {
			return max(len(text)+i+1, 0)
		}
		return i
	}
	first := position(optInt(L, 2, 1))
	last, n := min(position(optInt(L, 3, first)), len(text)), 0
	for i := max(first, 1); i <= last; i++ {
		n += push(L, lua.LNumber(text[i-1]))
	}
	return n
}

// changeCase works on bytes, so that binary strings survive.
func changeCase(from, to byte) lua.LGFunction {
	return func(L *lua.LState) int {
		text := []byte(checkText(L, 1))
		for i, char := range text {
			if char-from < 26 {
				text[i] = char - from + to
			}
		}
		return push(L, lua.LString(text))
	}
}

// Entries iterates over a table in insertion order. LTable.ForEach is nondeterministic.
func Entries(table *lua.LTable) iter.Seq2[lua.LValue, lua.LValue] {
	return func(yield func(key, value lua.LValue) bool) {
		key, value := table.Next(lua.LNil)
		for key != lua.LNil && yield(key, value) {
			key, value = table.Next(key)
		}
	}
}
