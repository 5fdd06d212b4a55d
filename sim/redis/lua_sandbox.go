package redis

import (
	"context"
	"maps"
	"slices"
	"strconv"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// allowedGlobals are the functions of Lua that scripts may use as they are. What a script could use to read the machine
// it runs on, or to leave something behind, is missing here and among the libraries, as it is in Redis.
var allowedGlobals = []string{
	"assert", "getmetatable", "ipairs", "load", "loadstring", "next", "pairs",
	"rawequal", "rawget", "select", "tonumber", "type", "unpack", "xpcall",
}

const errReadOnlyTable = "Attempt to modify a readonly table"

// maxCStack is how many arguments and results a library function of Lua 5.1 can have together.
const maxCStack = 8000

// prelude has what scripts find in the library of Redis and is written in Lua.
const prelude = `
local string, redis = ...

redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
function redis.replicate_commands() return true end
function redis.log() end -- there is no log file
function redis.debug() end
function redis.breakpoint() return false end

local function reply_of(kind)
	return function(...)
		if select('#', ...) ~= 1 or type(...) ~= 'string' then
			return {err = 'ERR wrong number or type of arguments'}
		end
		return {[kind] = ...}
	end
end
redis.status_reply = reply_of('ok')
function redis.error_reply(...)
	local reply = reply_of('err')(...)
	reply.err = string.gsub(reply.err, '^%-', '')
	if not string.find(reply.err, ' ', 1, true) then reply.err = 'ERR ' .. reply.err end
	return reply
end
`

func newInterpreter() *interpreter {
	in := &interpreter{
		state: lua.NewState(lua.Options{
			SkipOpenLibs: true, CallStackSize: 256, RegistrySize: 1024, RegistryMaxSize: 256 << 10,
			RegistryGrowStep: 4096,
		}),
		budget:    budget{Context: context.Background()},
		protected: map[*lua.LTable]bool{},
	}
	L := in.state
	in.onError = L.NewFunction(in.handleError)
	libraries := in.openLibraries()

	in.globals = L.NewTable()
	for _, name := range allowedGlobals {
		in.globals.RawSetString(name, L.G.Global.RawGetString(name))
	}
	in.replaceBuiltins()
	in.declareMissing(libraries)
	lua51.Install(L, in.globals)
	for _, name := range slices.Sorted(maps.Keys(libraries)) {
		in.globals.RawSetString(name, in.readOnlyView(libraries[name]))
	}
	in.globals.RawSetString("_VERSION", lua.LString("Lua 5.1"))
	in.redis, in.os = libraries["redis"], in.globals.RawGetString("os")
	in.imitate(Version{})

	// Scripts see an empty table that finds everything in globals and takes no assignment.
	in.globals.Metatable = in.field("__index", L.NewFunction(func(L *lua.LState) int {
		L.RaiseError("Script attempted to access nonexistent global variable '%s'", lua51.Text(L.Get(2)))
		return 0
	}))
	environment := in.readOnlyView(in.globals)
	in.globals.RawSetString("_G", environment)
	L.Env = environment

	L.SetContext(&in.budget)
	return in
}

// openLibraries loads Lua's libraries and this package's and returns them by name.
func (in *interpreter) openLibraries() map[string]*lua.LTable {
	L := in.state
	open := func(name string, open lua.LGFunction) *lua.LTable {
		L.Push(L.NewFunction(open))
		L.Push(lua.LString(name))
		L.Call(1, 1)
		defer L.SetTop(0)
		library, _ := L.Get(-1).(*lua.LTable)
		return library
	}
	open("", lua.OpenBase)
	libraries := map[string]*lua.LTable{
		"string":    open(lua.StringLibName, lua.OpenString),
		"table":     open(lua.TabLibName, lua.OpenTable),
		"math":      open(lua.MathLibName, lua.OpenMath),
		"coroutine": open(lua.CoroutineLibName, lua.OpenCoroutine),
		"cjson":     cjsonTable(L),
		"cmsgpack":  lua51.MessagePack(L),
		"struct":    lua51.Struct(L),
		"bit":       lua51.Bit(L),
		"os":        L.NewTable(),
		"redis":     in.redisTable(),
	}
	compiled, err := L.LoadString(prelude)
	if err != nil { // the text is a constant
		panic(err)
	}
	L.Push(compiled)
	L.Push(libraries["string"])
	L.Push(libraries["redis"])
	L.Call(2, 0)
	in.limitStrings(libraries["string"])
	in.countCoroutines(libraries["coroutine"])
	in.seedMath(libraries["math"])
	lua51.Correct(L)
	return libraries
}

// readOnlyView returns an empty table that reads through to another. Lua asks a metatable about assignments only for
// absent keys, and in the view all keys are absent.
func (in *interpreter) readOnlyView(table *lua.LTable) *lua.LTable {
	view, meta := in.state.NewTable(), in.field("__index", table)
	meta.RawSetString("__newindex", in.state.NewFunction(func(L *lua.LState) int {
		L.RaiseError(errReadOnlyTable)
		return 0
	}))
	meta.RawSetString("__metatable", lua.LFalse)
	view.Metatable = meta
	in.protected[view] = true
	return view
}

// replace puts a function in the place of one in a table, which it is given.
func (in *interpreter) replace(table *lua.LTable, name string, f func(L *lua.LState, old lua.LGFunction) int) {
	old, _ := table.RawGetString(name).(*lua.LFunction)
	table.RawSetString(name, in.state.NewFunction(func(L *lua.LState) int { return f(L, old.GFunction) }))
}

// replaceBuiltins sets the global functions that differ from Lua's own.
func (in *interpreter) replaceBuiltins() {
	for _, name := range []string{"tostring", "error", "rawset", "setmetatable", "pcall"} {
		in.globals.RawSetString(name, in.state.G.Global.RawGetString(name))
	}
	in.replace(in.globals, "tostring", func(L *lua.LState, tostring lua.LGFunction) int {
		if n, ok := L.Get(1).(lua.LNumber); ok {
			L.Push(lua.LString(lua51.Text(n)))
			return 1
		}
		return tostring(L)
	})
	in.replace(in.globals, "unpack", func(L *lua.LState, unpack lua.LGFunction) int {
		bound := func(n, otherwise int) int {
			if L.Get(n) == lua.LNil {
				return otherwise
			}
			return int(L.CheckNumber(n)) // unlike OptInt it takes "2" for 2, as Lua does
		}
		from, to := bound(2, 1), bound(3, L.CheckTable(1).Len())
		if from <= to && uint(to-from) >= uint(max(maxCStack-L.GetTop(), 0)) {
			L.RaiseError("too many results to unpack")
		}
		return unpack(L)
	})
	// The position in front of a text is that of the caller, if the caller is written in Lua.
	in.replace(in.globals, "error", func(L *lua.LState, _ lua.LGFunction) int {
		thrown, level := L.Get(1), L.OptInt(2, 1)
		if text, ok := thrown.(lua.LString); ok && level > 0 {
			if source, line := position(L, level); line > 0 {
				thrown = lua.LString(source+":"+strconv.Itoa(line)+": ") + text
			}
		}
		L.Error(thrown, 0)
		return 0
	})
	for _, name := range []string{"rawset", "setmetatable"} {
		in.replace(in.globals, name, func(L *lua.LState, change lua.LGFunction) int {
			if table, ok := L.Get(1).(*lua.LTable); ok && in.protected[table] {
				L.Error(in.field("err", lua.LString("ERR "+errReadOnlyTable)), 0)
			}
			return change(L)
		})
	}
	// pcall hands out the text of an error that redis.call threw.
	in.replace(in.globals, "pcall", func(L *lua.LState, pcall lua.LGFunction) int {
		n := pcall(L)
		if thrown, ok := L.Get(-1).(*lua.LTable); ok && n == 2 && L.Get(-2) == lua.LFalse {
			if text, ok := thrown.RawGetString("err").(lua.LString); ok {
				L.Pop(1)
				L.Push(text)
			}
		}
		return n
	})
}

func (in *interpreter) limitStrings(library *lua.LTable) {
	in.replace(library, "rep", func(L *lua.LState, rep lua.LGFunction) int {
		if n := L.CheckInt(2); n > 0 && len(L.CheckString(1)) > lua51.MaxText/n {
			L.RaiseError("resulting string too large")
		}
		return rep(L)
	})
}

// countCoroutines makes coroutines share the script's budget; by themselves they would run under a context that never
// asks it. A machine that has run coroutines is not used again.
func (in *interpreter) countCoroutines(library *lua.LTable) {
	for _, name := range []string{"create", "wrap"} {
		in.replace(library, name, func(L *lua.LState, begin lua.LGFunction) int {
			in.spent = true
			n := begin(L)
			made := L.Get(-1)
			if wrapped, ok := made.(*lua.LFunction); ok && len(wrapped.Upvalues) > 0 {
				made = wrapped.Upvalues[0].Value()
			}
			if thread, ok := made.(*lua.LState); ok {
				thread.SetContext(&in.budget)
			}
			return n
		})
	}
}

// seedMath replaces the random functions by the generator of drand48, which Redis never seeds: its state
// lives as long as the server's process.
func (in *interpreter) seedMath(library *lua.LTable) {
	const span = 1<<31 - 1
	in.replace(library, "random", func(L *lua.LState, _ lua.LGFunction) int {
		state := &in.server.random
		*state = (*state*0x5deece66d + 0xb) & (1<<48 - 1)
		r := float64(*state>>17%span) / span
		low, high := 1, 0
		switch L.GetTop() {
		case 0:
			L.Push(lua.LNumber(r))
			return 1
		case 1:
			high = L.CheckInt(1)
		case 2:
			low, high = L.CheckInt(1), L.CheckInt(2)
		default:
			L.RaiseError("wrong number of arguments")
		}
		if low > high {
			L.ArgError(L.GetTop(), "interval is empty")
		}
		L.Push(lua.LNumber(float64(int64(r*float64(high-low+1))) + float64(low)))
		return 1
	})
	in.replace(library, "randomseed", func(L *lua.LState, _ lua.LGFunction) int {
		in.server.random = uint64(uint32(L.CheckInt(1)))<<16 | 0x330e
		return 0
	})
}
