package redis

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// This file is what the table "redis" of the scripts has to do with commands, and the conversion between the values of
// Lua and the protocol. The rest of that table is in the prelude.

// refusals inside scripts have other words than outside.
const (
	errScriptUnknown = "ERR Unknown Redis command called from script"
	errScriptArity   = "ERR Wrong number of args calling Redis command from script"
	errScriptDenied  = "ERR This Redis command is not allowed from script"
	errScriptWrites  = "ERR Write commands are not allowed from read-only scripts."
	errScriptNoArgs  = "ERR Please specify at least one argument for this redis lib call"
	errScriptArgType = "ERR Lua redis lib command arguments must be strings or integers"
)

// mayReplicate are commands that change no data, and still count as writes in a read-only script.
var mayReplicate = []string{"publish", "spublish", "pfcount"}

var valkeyWording = strings.NewReplacer("This Redis", "This Valkey", "Redis ", "", "Lua redis lib c", "C",
	"redis lib ", "")

func (in *interpreter) redisTable() *lua.LTable {
	return in.state.SetFuncs(in.state.NewTable(), map[string]lua.LGFunction{
		"call":  func(L *lua.LState) int { return in.call(L, true) },
		"pcall": func(L *lua.LState) int { return in.call(L, false) },
		"sha1hex": func(L *lua.LState) int {
			L.Push(lua.LString(sha1Hex(lua51.Text(L.Get(1)))))
			return 1
		},
		"setresp": func(L *lua.LState) int {
			if protocol := L.CheckInt(1); protocol == 3 {
				return in.unsupported(L, "redis.setresp(3)")
			} else if protocol != 2 {
				L.RaiseError("RESP version must be 2 or 3.")
			}
			return 0
		},
		"set_repl": func(L *lua.LState) int {
			if L.Get(1) != in.redis.RawGetString("REPL_ALL") && (in.server.replication != nil || in.server.journal != nil) {
				return in.unsupported(L, "redis.set_repl")
			}
			return 0
		},
	})
}

// call is redis.call and redis.pcall.
func (in *interpreter) call(L *lua.LState, raise bool) int {
	c := in.nested
	c.out = c.out[:0]
	if cmd, words, refusal := in.request(L); refusal != "" {
		if in.version.since(never, 800) {
			refusal = valkeyWording.Replace(refusal)
		}
		c.writeError(refusal)
	} else {
		c.performCall(cmd, words)
		c.observe(words, 0)
	}
	value, _ := in.toLua(c.out)
	if raise && len(c.out) > 0 && c.out[0] == '-' {
		L.Error(value, 0)
		return 0
	}
	L.Push(value)
	return 1
}

// request reads the arguments of redis.call and judges whether the script may call that.
func (in *interpreter) request(L *lua.LState) (cmd *command, words []string, refusal string) {
	n := L.GetTop()
	if n == 0 {
		return nil, nil, errScriptNoArgs
	}
	words = in.words[:0]
	for i := 1; i <= n; i++ {
		switch word := L.Get(i).(type) {
		case lua.LString:
			words = append(words, string(word))
		case lua.LNumber:
			words = append(words, in.version.formatDouble(float64(word)))
		default:
			return nil, nil, errScriptArgType
		}
	}
	in.words = words
	cmd, _ = in.nested.resolve(words)
	switch {
	case cmd == nil:
		refusal = errScriptUnknown
	case !cmd.arityFits(len(words)):
		refusal = in.nested.checkRefusal(cmd, words, errScriptArity)
	case cmd.is(flagNoScript), cmd.is(flagBlocks) && !in.version.has(702, 702):
		refusal = errScriptDenied
	case in.readOnly && (cmd.is(flagWrite) || slices.Contains(mayReplicate, cmd.name)):
		refusal = errScriptWrites
	case cmd.is(flagWrite) && in.server.follows():
		refusal = in.caller.cannotServe(errReadOnly)
	case cmd.is(flagWrite) && in.caller.writeRefusal() != "":
		refusal = in.caller.cannotServe(in.caller.writeRefusal())
	case in.server.under(OutOfMemory) && !in.script.declared && in.writes == 0 && cmd.grows(in.version):
		refusal = in.caller.cannotServe(errOutOfMemory) // a script that has written is never stopped halfway
	default:
		if refusal = in.route(cmd, words); refusal == "" && cmd.is(flagWrite) && in.fails() {
			refusal = in.caller.cannotServe(errScriptFailed)
		}
	}
	return cmd, words, refusal
}

// toLua converts the reply at the beginning of raw, which is in the older protocol, and returns what follows it.
func (in *interpreter) toLua(raw []byte) (lua.LValue, []byte) {
	e, rest, err := cutElement(raw)
	if err != nil {
		return lua.LNil, nil
	}
	switch e.kind {
	case ':':
		return lua.LNumber(e.n), rest
	case '+':
		return in.field("ok", lua.LString(e.text)), rest
	case '-':
		return in.field("err", lua.LString(e.text)), rest
	}
	switch {
	case e.n < 0:
		return lua.LFalse, rest
	case e.kind == '$':
		return lua.LString(e.text), rest
	}
	table := in.state.CreateTable(int(e.n), 0)
	for range e.n {
		var item lua.LValue
		item, rest = in.toLua(rest)
		table.Append(item)
	}
	return table, rest
}

func (in *interpreter) field(name string, value lua.LValue) *lua.LTable {
	table := in.state.CreateTable(0, 1)
	table.RawSetString(name, value)
	return table
}

// maxReplyDepth bounds the nesting of a reply, since a table may contain itself.
const maxReplyDepth = 128

// reply appends what a script returned.
func (in *interpreter) reply(value lua.LValue, depth int) {
	c := in.caller
	if depth > maxReplyDepth {
		c.writeError("ERR reached lua stack limit")
		return
	}
	switch v := value.(type) {
	case lua.LString:
		c.writeBulk(string(v))
	case lua.LNumber:
		c.writeInt(lua51.Truncate(float64(v)))
	case lua.LBool:
		if v {
			c.writeInt(1)
		} else {
			c.writeNull()
		}
	case *lua.LTable:
		in.replyTable(v, depth+1)
	default:
		c.writeNull()
	}
}

// replyTable appends a list, or the error or status that a table has in its only field.
func (in *interpreter) replyTable(table *lua.LTable, depth int) {
	c := in.caller
	if text, ok := table.RawGetString("err").(lua.LString); ok {
		c.writeError(strings.TrimPrefix(string(text), "-"))
		return
	}
	if text, ok := table.RawGetString("ok").(lua.LString); ok {
		c.writeStatus(string(text))
		return
	}
	for _, kind := range []string{"double", "map", "set", "big_number", "verbatim_string"} {
		if table.RawGetString(kind) != lua.LNil {
			c.refuseUnsupported("a script that returns {" + kind + "=...}")
			return
		}
	}
	n := 0
	for table.RawGetInt(n+1) != lua.LNil {
		n++
	}
	c.writeLen('*', n)
	for i := 1; i <= n; i++ {
		in.reply(table.RawGetInt(i), depth)
	}
}
