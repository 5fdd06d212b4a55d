package redis

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"
)

// catalogueText lists every command of the real servers, implemented here or not. TestRealCatalogue generates it.
//
//go:embed catalogue.txt
var catalogueText string

// spec is what the real servers' COMMAND says about a command.
type spec struct {
	name              string
	arity             int
	first, last, step int // positions of the keys
	redis, valkey     int // first releases
	flags             []string
}

var catalogue = func() (specs []spec) { // sorted by name
	for line := range strings.Lines(catalogueText) {
		if line[0] == '#' {
			continue
		}
		f := strings.Fields(line)
		n := func(i int) int {
			value, _ := strconv.Atoi(f[i])
			return value
		}
		specs = append(specs, spec{f[0], n(1), n(2), n(3), n(4), parseRelease(f[5]), parseRelease(f[6]), f[7:]})
	}
	return specs
}()

func specOf(name string) (spec, bool) {
	i, found := slices.BinarySearchFunc(catalogue, name, func(s spec, name string) int {
		return strings.Compare(s.name, name)
	})
	if !found {
		return spec{}, false
	}
	return catalogue[i], true
}

func (s *spec) in(v Version) bool { return v.has(s.redis, s.valkey) }

func (s *spec) flagged(flag string) bool { return slices.Contains(s.flags, flag) }

// commandInfo is COMMAND and COMMAND INFO. Cluster clients find the keys of a request with it.
func commandInfo(c *conn, args []string) {
	names := args[min(2, len(args)):]
	if len(names) == 0 {
		names = c.commandNames()
	}
	c.writeLen('*', len(names))
	for _, name := range names {
		s, found := specOf(strings.ToLower(name))
		if !found || !s.in(c.version()) {
			c.writeNull()
			continue
		}
		c.writeLen('*', 10)
		c.writeBulk(s.name)
		c.writeInt(int64(s.arity))
		c.writeLen('~', len(s.flags))
		for _, flag := range s.flags {
			c.writeStatus(flag)
		}
		for _, n := range []int{s.first, s.last, s.step} {
			c.writeInt(int64(n))
		}
		for range 4 { // ACL categories, tips, key specifications, subcommands
			c.writeLen('*', 0)
		}
	}
}

func (c *conn) commandNames() (names []string) {
	for _, s := range catalogue {
		if s.in(c.version()) && !strings.Contains(s.name, "|") {
			names = append(names, s.name)
		}
	}
	return names
}

func commandCount(c *conn, _ []string) { c.writeInt(int64(len(c.commandNames()))) }

func commandDocs(c *conn, _ []string) { c.writeLen('%', 0) }

func commandGetKeys(c *conn, args []string) {
	switch cmd, _ := c.resolve(args[2:]); {
	case cmd == nil:
		c.writeError("ERR Invalid command specified")
	case !cmd.arityFits(len(args) - 2):
		c.writeError("ERR Invalid number of arguments specified for command")
	case cmd.spec.first == 0 && !cmd.spec.flagged("movablekeys"):
		c.writeError("ERR The command has no key arguments")
	default:
		c.writeRequest(keysOf(cmd, args[2:])...)
	}
}

// keysOf returns the keys, or shard channels, that a request names.
func keysOf(cmd *command, args []string) []string {
	switch cmd.name {
	case "lmpop", "zmpop", "sintercard", "zdiff", "zinter", "zintercard", "zunion":
		return counted(args[1:])
	case "blmpop", "bzmpop", "eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro":
		return counted(args[2:])
	case "zdiffstore", "zinterstore", "zunionstore":
		return append(args[1:2:2], counted(args[2:])...)
	case "xread", "xreadgroup":
		options := args[either(cmd.name == "xread", 1, 4):]
		rest := options[indexOf(options, "STREAMS")+1:]
		return rest[:len(rest)/2]
	}
	s := &cmd.spec
	if s.first == 0 {
		return nil
	}
	keys := args[s.first : either(s.last < 0, len(args), 0)+s.last+1]
	if s.step == 1 {
		return keys
	}
	var spaced []string
	for chunk := range slices.Chunk(keys, s.step) {
		spaced = append(spaced, chunk[0])
	}
	return spaced
}

// counted returns the keys that follow their number.
func counted(args []string) []string {
	n, _ := parseInteger(args[0])
	return args[1 : 1+min(max(n, 0), int64(len(args)-1))]
}

// indexOf finds an option among words, ignoring case.
func indexOf(words []string, option string) int {
	return slices.IndexFunc(words, func(word string) bool { return strings.EqualFold(word, option) })
}
