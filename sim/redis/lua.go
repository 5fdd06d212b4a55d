package redis

import (
	"context"
	"errors"
	"fmt"
	"sync"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// interpreter is a Lua machine with the libraries that Redis offers. Making one costs a hundred times what a lock's
// script costs, so they are kept for the process and serve one script after the other: of any connection, server
// and world. A script can leave nothing behind in one, since all that outlives a script is read-only to it.
type interpreter struct {
	state     *lua.LState
	onError   *lua.LFunction
	budget    budget
	globals   *lua.LTable // what scripts see through the read-only environment
	redis     *lua.LTable
	os        lua.LValue
	version   Version
	protected map[*lua.LTable]bool
	words     []string // scratch for the arguments of redis.call
	// spent tells that the machine must not be used again: its coroutines may be in any state.
	spent bool

	// Of the running script:
	server   *server
	script   *script
	caller   *conn
	nested   *conn // runs what the script calls
	readOnly bool
	writes   int64 // commands of it that may write, so far
}

var interpreters sync.Pool

// budget bounds a script by the number of instructions, which unlike time is the same in every run. The machine asks
// its context before each instruction whether it is done: that is where they are counted.
type budget struct {
	context.Context
	left int
}

// expired is closed from the start. It belongs to no bubble, since it is made with the package.
var expired = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

func (b *budget) Done() <-chan struct{} {
	b.left--
	if b.left < 0 {
		return expired
	}
	return nil
}

func (b *budget) Err() error {
	if b.left < 0 {
		return context.DeadlineExceeded
	}
	return nil
}

// runScript executes a script or function and appends its reply.
func (c *conn) runScript(s *script, keys, argv []string, readOnly bool) {
	server, nested := c.server, c.server.nested
	server.caller, server.keys = c, keys
	nested.db, nested.out = c.db, nested.out[:0]

	in := s.interpreter()
	in.prepare(server)
	in.script, in.caller, in.nested, in.readOnly, in.writes = s, c, nested, readOnly, 0
	var result lua.LValue
	var err error
	if s.library != nil {
		result, err = in.execute(s.function, in.list(keys), in.list(argv))
	} else {
		in.globals.RawSetString("KEYS", in.list(keys))
		in.globals.RawSetString("ARGV", in.list(argv))
		result, err = in.execute(in.state.NewFunctionFromProto(s.body))
	}
	switch {
	case err == nil:
		in.reply(result, 0)
	case in.budget.left < 0:
		in.spent = true
		c.writeError(fmt.Sprintf("BUSY the script was stopped after %d instructions. script: %s",
			server.config.scriptBudget, s.name))
	default:
		c.writeError(in.errorText(err, s.name))
	}
	in.server, in.caller, in.nested = nil, nil, nil
	switch {
	case s.library != nil:
	case in.spent:
		in.state.Close()
	default:
		interpreters.Put(in)
	}
}

func (s *script) interpreter() *interpreter {
	if s.library != nil {
		return s.library.interpreter
	}
	if in, ok := interpreters.Get().(*interpreter); ok {
		return in
	}
	return newInterpreter()
}

// execute runs the body of a script. The machine panics when its stack is full in the midst of handling an error.
func (in *interpreter) execute(body *lua.LFunction, arguments ...lua.LValue) (result lua.LValue, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			in.spent = true
			err = errors.New(chunkName + ": the script overflowed the stack")
		}
	}()
	L := in.state
	defer L.SetTop(0)
	L.Push(body)
	for _, argument := range arguments {
		L.Push(argument)
	}
	if err := L.PCall(len(arguments), 1, in.onError); err != nil {
		return nil, err
	}
	return L.Get(-1), nil
}

func (in *interpreter) list(words []string) *lua.LTable {
	table := in.state.CreateTable(len(words), 0)
	for _, word := range words {
		table.Append(lua.LString(word))
	}
	return table
}

// errorText words an error that the script did not catch.
func (in *interpreter) errorText(err error, sha string) string {
	var thrown *lua.LTable
	if raised, ok := err.(*lua.ApiError); ok {
		thrown, _ = raised.Object.(*lua.LTable)
	}
	if thrown == nil {
		in.spent = true // the machine itself gave up, such as when its stack is full
		return "ERR " + err.Error() + " script: " + sha + ", on @" + chunkName + ":1."
	}
	text := "ERR unknown error"
	if message, ok := thrown.RawGetString("err").(lua.LString); ok {
		text = string(message)
	}
	if source, line := thrown.RawGetString("source"), thrown.RawGetString("line"); line != lua.LNil {
		text += fmt.Sprintf(" script: %son %s:%s.", either(in.version.since(never, 901), "", sha+", "), source, line)
	}
	return text
}

// handleError turns whatever was thrown into a table that says what, and where in the script.
func (in *interpreter) handleError(L *lua.LState) int {
	thrown, ok := L.Get(1).(*lua.LTable)
	if !ok {
		thrown = in.field("err", lua.LString("ERR "+lua51.Text(L.Get(1))))
	}
	for level := 1; level <= 3; level++ {
		if source, line := position(L, level); line > 0 {
			thrown.RawSetString("source", lua.LString("@"+source))
			thrown.RawSetString("line", lua.LNumber(line))
			break
		}
	}
	L.Push(thrown)
	return 1
}

// position tells where a caller is in its source; line is 0 for one that is not written in Lua.
func position(L *lua.LState, level int) (source string, line int) {
	if frame, ok := L.GetStack(level); ok {
		if _, err := L.GetInfo("Sl", frame, lua.LNil); err == nil {
			return frame.Source, max(frame.CurrentLine, 0)
		}
	}
	return "", 0
}
