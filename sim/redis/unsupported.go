package redis

import (
	"regexp"
	"slices"
	"strings"
)

// unsupported reports a feature that the real server has and this one lacks.
func (s *server) unsupported(feature string) {
	if s.config.onUnsupported != nil {
		s.config.onUnsupported(feature)
	}
}

// refuseUnsupported reports such a feature and answers with an error.
func (c *conn) refuseUnsupported(feature string) {
	c.server.unsupported(feature)
	c.writeError(errUnsupported + feature)
}

const errUnsupported = "ERR the simulated server does not support "

// bundledModules are the command prefixes of the modules that distributions of Redis 8 and Valkey load.
var bundledModules = []string{"bf", "cf", "cms", "ft", "json", "tdigest", "topk", "ts"}

// resolve is lookup for a client's request: it hides the commands of other releases and reports unsupported ones.
func (c *conn) resolve(args []string) (cmd *command, refusal string) {
	v := c.version()
	if cmd, _ = lookup(args); cmd != nil && cmd.spec.in(v) {
		return cmd, ""
	}
	name := strings.ToLower(args[0])
	switch parent := commands[name]; {
	case parent != nil && parent.is(flagContainer) && len(args) > 1:
		name, refusal = name+"|"+strings.ToLower(args[1]), unknownSubcommand(args)
	case len(args) == 1 && v.since(804, never):
		refusal = "ERR unknown command '" + clip(args[0], 128) + "'"
	default:
		refusal = unknownCommand(args)
	}
	s, known := specOf(name)
	module, _, dotted := strings.Cut(name, ".")
	switch {
	case known && strings.HasPrefix(name, "cluster|") && c.server.shard == nil:
		refusal = errNoCluster
	case known && s.in(v), dotted && slices.Contains(bundledModules, module):
		c.server.unsupported("the command " + title(clip(name, 40)))
	case v.isNewerThanSimulation() && !strings.Contains(name, "|"): // clients try subcommands on each connection
		c.server.unsupported("the command " + title(clip(name, 40)) + v.mayHave())
	}
	return nil, refusal
}

// title writes a command's name as its documentation does.
func title(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "|", " ")) }

// missingOption is an option that real servers have had since some releases, and that this one rejects.
type missingOption struct {
	commands, options string
	redis, valkey     int
}

var missingOptions = []missingOption{
	{"client|tracking", "REDIRECT", 700, 702},
	{"client|kill", "LADDR", 700, 702},
	{"client|kill", "MAXAGE", 704, 800},
	{"client|list", "USER ADDR LADDR SKIPME MAXAGE", never, 801},
	{"client|kill client|list", "NAME IDLE FLAGS LIB-NAME LIB-VER DB CAPA IP NOT-TYPE NOT-ID NOT-USER NOT-ADDR " +
		"NOT-LADDR NOT-NAME NOT-FLAGS NOT-LIB-NAME NOT-LIB-VER NOT-DB NOT-CAPA NOT-IP", never, 900},
	{"copy", "DB", 700, 702},
	{"exec", "IFEQ IFNE NX XX", never, 902},
	{"hscan", "NOVALUES", 704, 800},
	{"zscan", "NOSCORES", never, 800},
	{"zinter zinterstore zunion zunionstore", "COUNT", 808, never},
	{"xadd xtrim", "KEEPREF DELREF ACKED", 802, never},
	{"xadd", "IDMP IDMPAUTO", 806, never},
	{"xreadgroup", "CLAIM", 804, never},
	{"xclaim", "LASTID", 700, 702},
	{"xgroup|create xgroup|setid", "ENTRIESREAD", 700, 702},
	{"xsetid", "ENTRIESADDED MAXDELETEDID", 700, 702},
	{"xinfo|stream", "FULL", 700, 702},
}

// unknownForm matches the errors with which a command rejects arguments that it does not know.
var unknownForm = regexp.MustCompile(`^(?i)ERR (syntax error|wrong number of arg|invalid condition|` +
	`(unknown|unsupported|unrecognized) [a-z ]*(option|argument))`)

// lackedOption names what a refused request uses that the real server has, or may have; "" if that would refuse it too.
func (v Version) lackedOption(cmd *command, args []string, refusal string) string {
	options := args[min(len(args), either(cmd.name == "exec", 1, 2)):] // after the key or the subcommand
	for _, m := range missingOptions {
		if !v.has(m.redis, m.valkey) || !slices.Contains(strings.Fields(m.commands), cmd.name) {
			continue
		}
		for option := range strings.FieldsSeq(m.options) {
			if indexOf(options, option) >= 0 {
				return "the option " + option + " of " + title(cmd.name)
			}
		}
	}
	if v.isNewerThanSimulation() && !cmd.runsScript() && unknownForm.MatchString(refusal) {
		return "this form of " + title(cmd.name) + v.mayHave()
	}
	return ""
}

// checkRefusal returns the error of a request. If the real server may accept the request, it reports that, and returns
// an error that says so.
func (c *conn) checkRefusal(cmd *command, args []string, refusal string) string {
	feature := c.version().lackedOption(cmd, args, refusal)
	if feature == "" {
		return refusal
	}
	c.server.unsupported(feature)
	return errUnsupported + feature
}

// failedSince reports whether the reply that begins at start is an error.
func (c *conn) failedSince(start int) bool { return len(c.out) > start && c.out[start] == '-' }
