package redis

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// prepare makes a pooled interpreter that of a server.
func (in *interpreter) prepare(s *server) {
	in.server, in.budget.left = s, s.config.scriptBudget
	if in.version != s.config.version {
		in.imitate(s.config.version)
	}
}

// imitate sets the globals that depend on the server's version.
func (in *interpreter) imitate(v Version) {
	in.version = v
	set := func(table *lua.LTable, present bool, name string, value lua.LValue) {
		table.RawSetString(name, either(present, value, lua.LNil))
	}
	describe := func(present bool, name string, v Version) {
		set(in.redis, present, name, lua.LString(v.number()))
		set(in.redis, present, name+"_NUM", lua.LNumber(v.release/100<<16|v.release%100<<8|v.patch))
	}
	describe(true, "REDIS_VERSION", v.asRedis())
	describe(v.valkey, "VALKEY_VERSION", v)
	set(in.redis, v.valkey, "SERVER_NAME", lua.LString("valkey"))
	set(in.globals, v.has(never, 702), "server", in.globals.RawGetString("redis"))
	set(in.globals, v.has(704, 800), "os", in.os)
}

// missingLua are the Lua functions of real servers that this one lacks.
var missingLua = strings.Fields(`collectgarbage gcinfo os.clock string.dump table.foreach table.foreachi
	redis.acl_check_cmd cjson.new cjson.encode_sparse_array cjson.encode_max_depth cjson.encode_number_precision
	cjson.encode_keep_buffer cjson.encode_invalid_numbers cjson.decode_max_depth cjson.decode_invalid_numbers
	cjson.decode_array_with_array_mt`)

func (in *interpreter) declareMissing(libraries map[string]*lua.LTable) {
	for _, path := range missingLua {
		table, name := in.globals, path
		if library, member, nested := strings.Cut(path, "."); nested {
			table, name = libraries[library], member
		}
		table.RawSetString(name, in.state.NewFunction(func(L *lua.LState) int {
			return in.unsupported(L, "the Lua function "+path)
		}))
	}
}

// unsupported reports a feature and raises an error, which the script may well catch.
func (in *interpreter) unsupported(L *lua.LState, feature string) int {
	in.server.unsupported(feature)
	L.Error(in.field("err", lua.LString(errUnsupported+feature)), 0)
	return 0
}
