package redis

import (
	"crypto/sha1"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	lua "github.com/yuin/gopher-lua"

	"github.com/picklock-dev/picklock/sim/redis/internal/lua51"
)

// defaultScriptBudget is how many instructions of the Lua machine a script may take: some tenths of a second of real
// time. A real server would go on and answer BUSY to everybody else.
const defaultScriptBudget = 10_000_000

const errNoScript = "NOSCRIPT No matching script. Please use EVAL."

// script is a compiled script. Compiled code holds no state, so all servers of the process share it.
type script struct {
	name     string // the digest, or the name of a function
	body     *lua.FunctionProto
	declared bool // it has a header or is a function, so that its flags count
	flags    []string
	refusal  string // what is wrong with the source, when body is nil

	// Of a function, which belongs to one server:
	library     *library
	function    *lua.LFunction
	description any // a string or nil
}

// compiled keeps compiled scripts by their source. Nothing is evicted singly: programs have few scripts, and a
// generator of endless new ones is served by starting over.
var compiled = struct {
	sync.Mutex
	bySource map[string]*script
}{bySource: map[string]*script{}}

const maxCompiled = 4096

// compile returns the script of a source, with its refusal if it cannot run.
func compile(source string) *script {
	compiled.Lock()
	defer compiled.Unlock()
	if known := compiled.bySource[source]; known != nil {
		return known
	}
	if len(compiled.bySource) >= maxCompiled {
		clear(compiled.bySource)
	}
	made := translate(source)
	compiled.bySource[source] = made
	return made
}

func sha1Hex(text string) string {
	sum := sha1.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}

func translate(source string) *script {
	made := &script{name: sha1Hex(source), declared: strings.HasPrefix(source, "#!")}
	if made.declared {
		header, rest, complete := strings.Cut(source, "\n")
		made.refusal = either(complete, made.readHeader(strings.Fields(header)), "ERR Invalid script shebang")
		if made.refusal != "" {
			return made
		}
		source = "\n" + rest // the lines keep their numbers
	}
	var err error
	if made.body, err = lua51.Compile(source, chunkName); err != nil {
		made.body = nil
		made.refusal = "ERR Error compiling script (new function): " + parseErrorText(err)
	}
	return made
}

var scriptFlags = []string{"no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"}

// readHeader reads a line such as "#!lua flags=no-writes".
func (s *script) readHeader(words []string) (refusal string) {
	if words[0] != "#!lua" {
		return "ERR Unexpected engine in script shebang: " + words[0]
	}
	for _, word := range words[1:] {
		flags, ok := strings.CutPrefix(word, "flags=")
		if !ok {
			return "ERR Unknown lua shebang option: " + word
		}
		for flag := range strings.SplitSeq(flags, ",") {
			if s.flags = append(s.flags, flag); flags != "" && !slices.Contains(scriptFlags, flag) {
				return "ERR Unexpected flag in script shebang: " + flag
			}
		}
	}
	return ""
}

func (s *script) has(flag string) bool { return slices.Contains(s.flags, flag) }

// start runs a script unless its declared flags rule that out.
func (c *conn) start(s *script, keys, argv []string, readOnly bool) {
	switch writes := s.declared && !s.has("no-writes"); {
	case c.server.shard != nil && s.has("no-cluster"):
		c.writeError("ERR Can not run script on cluster, 'no-cluster' flag is set.")
	case writes && c.server.under(OutOfMemory) && !s.has("allow-oom"):
		c.writeError(c.cannotServe(errOutOfMemory))
	case writes && c.server.follows():
		c.writeError(c.cannotServe(errReadOnly))
	case writes && c.writeRefusal() != "":
		c.writeError(c.cannotServe(c.writeRefusal()))
	case writes && readOnly:
		c.writeError("ERR Can not execute a script with write flag using *_ro command.")
	default:
		c.runScript(s, keys, argv, readOnly || s.has("no-writes"))
	}
}

// chunkName is what positions in error texts begin with.
const chunkName = "user_script"

// parseErrorText rewords the compiler's errors to begin as those of Lua do: user_script:1: ...
func parseErrorText(err error) string {
	text := strings.TrimSpace(err.Error())
	text = strings.Replace(text, chunkName+" line:", chunkName+":", 1)
	if open, end := strings.Index(text, "(column:"), strings.Index(text, ")"); open >= 0 && end > open {
		text = text[:open] + ":" + text[end+1:]
	}
	return strings.Join(strings.Fields(text), " ")
}

// eval makes EVAL, EVALSHA and FCALL. find returns a script, or nil once it has answered why there is none.
func eval(find func(c *conn, text string) *script, readOnly bool) handler {
	return func(c *conn, args []string) {
		keys, ok := parseInteger(args[2])
		switch {
		case !ok:
			c.writeError(errNotInteger)
		case keys > int64(len(args)-3):
			c.writeError("ERR Number of keys can't be greater than number of args")
		case keys < 0:
			c.writeError("ERR Number of keys can't be negative")
		default:
			if s := find(c, args[1]); s != nil {
				c.start(s, args[3:3+keys], args[3+keys:], readOnly)
			}
		}
	}
}

// findScript looks a script up by its digest.
func (c *conn) findScript(sha string) *script {
	s := c.server.scripts[strings.ToLower(sha)]
	if s == nil {
		c.writeError(either(c.version().since(never, 800), "NOSCRIPT No matching script.", errNoScript))
	}
	return s
}

// loadScript makes a script known to the server by its source.
func (c *conn) loadScript(source string) *script {
	s := compile(source)
	if s.body == nil {
		c.writeError(s.refusal)
		return nil
	}
	if c.server.scripts == nil {
		c.server.scripts = map[string]*script{}
	}
	c.server.scripts[s.name] = s
	return s
}

func scriptLoad(c *conn, args []string) {
	if s := c.loadScript(args[2]); s != nil {
		c.writeBulk(s.name)
	}
}

func scriptExists(c *conn, args []string) {
	c.writeLen('*', len(args)-2)
	for _, sha := range args[2:] {
		if c.server.scripts[strings.ToLower(sha)] != nil {
			c.writeInt(1)
		} else {
			c.writeInt(0)
		}
	}
}

func scriptFlush(c *conn, args []string) {
	if len(args) > 3 || len(args) == 3 && !isSyncOrAsync(args[2]) {
		c.writeError("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
		return
	}
	clear(c.server.scripts)
	c.writeOK()
}

func scriptKill(c *conn, _ []string) {
	c.writeError(either(c.server.under(Busy),
		"UNKILLABLE Sorry the script already executed write commands against the dataset.",
		"NOTBUSY No scripts in execution right now."))
}
