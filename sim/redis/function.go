package redis

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// library is what FUNCTION LOAD has loaded. It has its own interpreter, because its local variables outlive a call.
type library struct {
	name, source string
	functions    []*script
	interpreter  *interpreter
}

const libraryChunk = "user_function"

func validIdentifier(name string) bool {
	return name != "" && strings.Trim(strings.ToLower(name), "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
}

const errIdentifier = "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least " +
	"one character long"

// newLibrary reads the header of a library and runs its body.
func (s *server) newLibrary(source string) (l *library, refusal string) {
	header, body, complete := strings.Cut(source, "\n")
	words := strings.Fields(header)
	switch {
	case !strings.HasPrefix(header, "#!"):
		return nil, "ERR Missing library metadata"
	case !complete:
		return nil, "ERR Invalid library metadata"
	case len(words) == 1:
		return nil, "ERR Library name was not given"
	case len(words) > 2 || !strings.HasPrefix(strings.ToLower(words[1]), "name="):
		return nil, "ERR Invalid metadata value given: " + words[len(words)-1]
	case !strings.EqualFold(words[0], "#!lua"):
		return nil, "ERR Engine '" + words[0][2:] + "' not found"
	}
	l = &library{name: strings.Trim(words[1][len("name="):], `"'`), source: source}
	if !validIdentifier(l.name) {
		return nil, errIdentifier
	}
	proto, err := lua51.Compile("\n"+body, libraryChunk)
	if err != nil {
		return nil, "ERR Error compiling function: " + parseErrorText(err)
	}
	l.interpreter = newInterpreter()
	if err := l.run(s, proto); err != nil {
		text, _, _ := strings.Cut(l.interpreter.errorText(err, ""), " script: ")
		return nil, "ERR Error registering functions: " + text
	}
	if l.functions == nil {
		return nil, "ERR No functions registered"
	}
	return l, ""
}

// run runs the body of the library, which sees no globals but those that register functions.
func (l *library) run(s *server, body *lua.FunctionProto) error {
	in := l.interpreter
	in.prepare(s)
	api := in.field("register_function", in.state.NewFunction(l.register))
	for name, value := range lua51.Entries(in.redis) {
		if text := strings.ToUpper(name.String()); strings.HasPrefix(text, "LOG") || strings.Contains(text, "_VERSION") {
			api.RawSet(name, value)
		}
	}
	globals := in.field("redis", api)
	if s.config.version.has(never, 702) {
		globals.RawSetString("server", api)
	}
	lua51.Install(in.state, globals)
	api.Metatable, globals.Metatable = in.globals.Metatable, in.globals.Metatable
	view, _ := in.state.Env.Metatable.(*lua.LTable)
	view.RawSetString("__index", globals)
	defer view.RawSetString("__index", in.globals)
	_, err := in.execute(in.state.NewFunctionFromProto(body))
	return err
}

// register is redis.register_function.
func (l *library) register(L *lua.LState) int {
	name, callback := L.Get(1), L.Get(2)
	f := &script{library: l, declared: true}
	if named, ok := name.(*lua.LTable); ok {
		name, callback = named.RawGetString("function_name"), named.RawGetString("callback")
		if text, ok := named.RawGetString("description").(lua.LString); ok {
			f.description = string(text)
		}
		if flags, ok := named.RawGetString("flags").(*lua.LTable); ok {
			for _, flag := range lua51.Entries(flags) {
				if f.flags = append(f.flags, flag.String()); !slices.Contains(scriptFlags, flag.String()) {
					L.RaiseError("unknown flag given")
				}
			}
		}
	}
	f.name = lua.LVAsString(name)
	f.function, _ = callback.(*lua.LFunction)
	switch {
	case l.interpreter.caller != nil:
		L.RaiseError("redis.register_function can only be called on FUNCTION LOAD command")
	case !validIdentifier(f.name) || f.function == nil:
		L.RaiseError("redis.register_function needs a valid name and a function")
	case findFunction(f.name, l) != nil:
		L.RaiseError("Function already exists in the library")
	}
	l.functions = append(l.functions, f)
	return 0
}

func findFunction(name string, libraries ...*library) *script {
	for _, l := range libraries {
		for _, f := range l.functions {
			if strings.EqualFold(f.name, name) {
				return f
			}
		}
	}
	return nil
}

func (c *conn) findFunction(name string) *script {
	f := findFunction(name, c.server.libraries...)
	if f == nil {
		c.writeError("ERR Function not found")
	}
	return f
}

func (s *server) librariesBut(name string) []*library {
	return slices.DeleteFunc(slices.Clone(s.libraries), func(l *library) bool { return l.name == name })
}

// setLibraries completes a command that changes the libraries.
func (c *conn) setLibraries(libraries []*library, args []string) {
	c.server.libraries, c.effect = libraries, unchanged
	c.server.gather(args...)
}

func functionLoad(c *conn, args []string) {
	options := args[2 : len(args)-1]
	for _, option := range options {
		if !strings.EqualFold(option, "REPLACE") {
			c.writeError("ERR Unknown option given: " + option)
			return
		}
	}
	l, refusal := c.server.newLibrary(args[len(args)-1])
	if l == nil {
		c.writeError(refusal)
		return
	}
	others := c.server.librariesBut(l.name)
	if len(others) < len(c.server.libraries) && len(options) == 0 {
		c.writeError("ERR Library '" + l.name + "' already exists")
		return
	}
	for _, f := range l.functions {
		if findFunction(f.name, others...) != nil {
			c.writeError("ERR Function " + f.name + " already exists")
			return
		}
	}
	c.setLibraries(append(others, l), args)
	c.writeBulk(l.name)
}

func functionDelete(c *conn, args []string) {
	others := c.server.librariesBut(args[2])
	if len(others) == len(c.server.libraries) {
		c.writeError("ERR Library not found")
		return
	}
	c.setLibraries(others, args)
	c.writeOK()
}

func functionFlush(c *conn, args []string) {
	if len(args) > 3 || len(args) == 3 && !isSyncOrAsync(args[2]) {
		c.writeError("ERR FUNCTION FLUSH only supports SYNC|ASYNC option")
		return
	}
	c.setLibraries(nil, args)
	c.writeOK()
}

func functionList(c *conn, args []string) {
	pattern, withCode := "*", false
	for i := 2; i < len(args); i++ {
		switch option := strings.ToUpper(args[i]); {
		case option == "WITHCODE":
			withCode = true
		case option == "LIBRARYNAME" && i+1 < len(args):
			i++
			pattern = strings.ToLower(args[i])
		default:
			c.writeError("ERR Unknown argument " + args[i])
			return
		}
	}
	var listed []any
	for _, l := range c.server.libraries {
		var functions []any
		for _, f := range l.functions {
			functions = append(functions, replyMap{"name", f.name, "description", f.description, "flags", statusSet(f.flags)})
		}
		if globMatches(pattern, strings.ToLower(l.name)) {
			all := replyMap{"library_name", l.name, "engine", "LUA", "functions", functions, "library_code", l.source}
			listed = append(listed, all[:either(withCode, 8, 6)])
		}
	}
	c.writeValue(listed)
}
