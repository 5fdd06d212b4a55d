package redis

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// cjsonNull stands for JSON's null, which Lua's nil cannot be inside a table. It is one value for all machines and is
// never changed.
var cjsonNull = &lua.LUserData{Metatable: lua.LNil}

// maxJSONDepth bounds the nesting of values, as cjson does unless told otherwise.
const maxJSONDepth = 1000

// cjsonTable is the library "cjson": encode and decode. Its settings are missing: they would outlive the script.
func cjsonTable(L *lua.LState) *lua.LTable {
	table := L.SetFuncs(L.NewTable(), map[string]lua.LGFunction{
		"encode": func(L *lua.LState) int {
			e := jsonEncoder{L: L}
			e.value(L.CheckAny(1), 0)
			L.Push(lua.LString(e.String()))
			return 1
		},
		"decode": func(L *lua.LState) int {
			var value any
			if err := json.Unmarshal(escapeBytes(L.CheckString(1)), &value); err != nil {
				at := int64(1)
				if malformed, ok := err.(*json.SyntaxError); ok {
					at = max(at, malformed.Offset)
				}
				L.RaiseError("Expected value but found invalid token at character %d", at)
			}
			L.Push(fromJSON(L, value, 0))
			return 1
		},
	})
	table.RawSetString("null", cjsonNull)
	table.RawSetString("_NAME", lua.LString("cjson"))
	table.RawSetString("_VERSION", lua.LString("2.1.0"))
	return table
}

// byteRunes is where the private-use code points begin that carry bytes through encoding/json, which would replace
// invalid UTF-8 such as a binary token.
const byteRunes = 0x10ff00

func escapeBytes(text string) (out []byte) {
	for _, char := range []byte(text) {
		out = utf8.AppendRune(out, rune(char)+either[rune](char < utf8.RuneSelf, 0, byteRunes))
	}
	return out
}

func unescapeBytes(text string) string {
	var out []byte
	for _, r := range text {
		if r >= byteRunes+utf8.RuneSelf {
			out = append(out, byte(r))
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return string(out)
}

// fromJSON converts what was decoded. The keys of an object come in sorted order.
func fromJSON(L *lua.LState, value any, depth int) lua.LValue {
	if depth > maxJSONDepth {
		L.RaiseError("Found too many nested data structures (%d)", depth)
	}
	switch v := value.(type) {
	case bool:
		return lua.LBool(v)
	case float64:
		return lua.LNumber(v)
	case string:
		return lua.LString(unescapeBytes(v))
	case []any:
		table := L.CreateTable(len(v), 0)
		for _, item := range v {
			table.Append(fromJSON(L, item, depth+1))
		}
		return table
	case map[string]any:
		table := L.CreateTable(0, len(v))
		for _, key := range slices.Sorted(maps.Keys(v)) {
			table.RawSetString(unescapeBytes(key), fromJSON(L, v[key], depth+1))
		}
		return table
	}
	return cjsonNull
}

// jsonEncoder builds a text. What has no place in JSON is an error of the script.
type jsonEncoder struct {
	strings.Builder
	L *lua.LState
}

func (e *jsonEncoder) value(value lua.LValue, depth int) {
	switch v := value.(type) {
	case *lua.LNilType:
		e.WriteString("null")
	case lua.LBool:
		e.WriteString(v.String())
	case lua.LNumber:
		if f := float64(v); math.IsNaN(f) || math.IsInf(f, 0) {
			e.L.RaiseError("Cannot serialise number: must not be NaN or Inf")
		}
		e.WriteString(lua51.Text(v))
	case lua.LString:
		e.WriteString(`"` + jsonEscapes.Replace(string(v)) + `"`)
	case *lua.LTable:
		e.table(v, depth+1)
	default:
		if value != cjsonNull {
			e.L.RaiseError("Cannot serialise %s: type not supported", value.Type())
		}
		e.WriteString("null")
	}
}

// jsonEscapes writes the characters that cjson does not write as they are.
var jsonEscapes = func() *strings.Replacer {
	pairs := []string{
		`"`, `\"`, `\`, `\\`, `/`, `\/`, "\b", `\b`, "\f", `\f`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "\x7f", `\u007f`,
	}
	for char := range ' ' { // what is above comes first
		pairs = append(pairs, string(char), fmt.Sprintf(`\u%04x`, char))
	}
	return strings.NewReplacer(pairs...)
}()

// table writes an array if all keys are positive integers with few holes, else an object.
func (e *jsonEncoder) table(table *lua.LTable, depth int) {
	if depth > maxJSONDepth {
		e.L.RaiseError("Cannot serialise, excessive depth (%d)", depth)
	}
	items, length, isList := 0, 0, true
	for key := range lua51.Entries(table) {
		items++
		index, ok := key.(lua.LNumber)
		isList = isList && ok && index >= 1 && index <= math.MaxInt32 && index == lua.LNumber(int(index))
		length = max(length, int(index))
	}
	if isList && length > 10 && length > 2*items {
		e.L.RaiseError("Cannot serialise table: excessively sparse array")
	}
	if isList && items > 0 {
		separator := "["
		for i := 1; i <= length; i++ {
			e.WriteString(separator)
			e.value(table.RawGetInt(i), depth)
			separator = ","
		}
		e.WriteByte(']')
		return
	}
	e.WriteByte('{')
	separator := ""
	for key, value := range lua51.Entries(table) {
		if key.Type() != lua.LTString && key.Type() != lua.LTNumber {
			e.L.RaiseError("Cannot serialise table: table key must be a number or string")
		}
		e.WriteString(separator + `"` + jsonEscapes.Replace(lua51.Text(key)) + `":`)
		e.value(value, depth)
		separator = ","
	}
	e.WriteByte('}')
}
