package redis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file is what tools ask for: who is connected, what they send, and the end of a connection.

// monitor is MONITOR: from now on the connection is told of every command.
func monitor(c *conn, _ []string) {
	c.server.monitors = append(c.server.monitors, c)
	c.writeOK()
}

// unmonitored are commands that MONITOR does not tell of, or tells of when they are done.
var unmonitored = map[string]bool{
	"auth": true, "config|get": true, "exec": true, "hello": true, "monitor": true, "psync": true, "replconf": true,
}

// show tells those who monitor of a command.
func (s *server) show(c *conn, args []string) {
	if len(s.monitors) == 0 {
		return
	}
	from := c.from()
	if c.scripted {
		from = "lua"
	}
	now := time.UnixMicro(s.clock.micros)
	line := fmt.Sprintf("%d.%06d [%d %s]", now.Unix(), now.Nanosecond()/1000, c.db, from)
	for _, arg := range args {
		line += " " + represent(arg)
	}
	for _, m := range s.monitors {
		m.announce(func() { m.writeStatus(line) })
	}
}

// represent quotes a word as Redis does.
func represent(word string) string {
	quoted := `"`
	for i := range len(word) {
		switch char := word[i]; {
		case char == '"' || char == '\\':
			quoted += `\` + string(char)
		case strings.IndexByte("\n\r\t\a\b", char) >= 0:
			quoted += strings.Trim(strconv.QuoteRune(rune(char)), "'")
		case char < ' ' || char > '~':
			quoted += fmt.Sprintf(`\x%02x`, char)
		default:
			quoted += string(char)
		}
	}
	return quoted + `"`
}

// from is the address of a client, as its own side has it.
func (c *conn) from() string { return fmt.Sprintf("%s:%d", c.address, c.id) }

// clientList is CLIENT LIST, with TYPE or ID for some of them.
func clientList(c *conn, args []string) {
	listed, ok := c.server.conns, len(args) == 2
	switch {
	case len(args) == 4 && strings.EqualFold(args[2], "TYPE"):
		listed, ok = c.server.connsOf(strings.ToLower(args[3])), true
	case len(args) > 3 && strings.EqualFold(args[2], "ID"):
		for _, id := range args[3:] {
			if _, isNumber := parseInteger(id); !isNumber {
				c.writeError("ERR Invalid client ID")
				return
			}
		}
		listed, ok = slices.DeleteFunc(slices.Clone(listed), func(o *conn) bool {
			return !slices.Contains(args[3:], strconv.FormatInt(o.clientID, 10))
		}), true
	}
	if !ok {
		c.writeError(errSyntax)
		return
	}
	text := ""
	for _, o := range listed {
		text += o.info() + "\n"
	}
	c.writeBulk(text)
}

func clientInfo(c *conn, _ []string) { c.writeBulk(c.info() + "\n") }

// connsOf lists the connections of a type, as CLIENT LIST and CLIENT KILL name them.
func (s *server) connsOf(kind string) []*conn {
	return slices.DeleteFunc(slices.Clone(s.conns), func(c *conn) bool { return c.kind() != kind })
}

func (c *conn) kind() string {
	switch {
	case c.server.replication != nil && slices.Contains(c.server.replication.copies, c):
		return "replica"
	case c.subscriptions.count() > 0:
		return "pubsub"
	}
	return "normal"
}

// address is the server's own.
func (s *server) address() string {
	if s.machine == nil {
		return "127.0.0.1"
	}
	return s.machine.address
}

// info is a line of CLIENT LIST. What a simulated server has nothing of is 0.
func (c *conn) info() string {
	flags, multi, protocol, name := "", -1, 2, "NULL"
	for _, flag := range []struct {
		set  bool
		text string
	}{
		{slices.Contains(c.server.monitors, c), "O"},
		{c.kind() == "replica", "S"},
		{c.kind() == "pubsub", "P"},
		{c.transaction != nil, "x"},
		{c.waiting != nil, "b"},
	} {
		if flag.set {
			flags += flag.text
		}
	}
	if flags == "" {
		flags = "N"
	}
	if c.transaction != nil {
		multi = len(c.transaction.queue)
	}
	if c.resp3 {
		protocol = 3
	}
	if c.latest != nil {
		name = c.latest.name
	}
	s := &c.subscriptions
	return fmt.Sprintf("id=%d addr=%s laddr=%s:%d fd=8 name=%s age=0 idle=0 flags=%s db=%d sub=%d psub=%d ssub=%d "+
		"multi=%d qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem=0 tot-mem=0 events=r cmd=%s "+
		"user=default redir=-1 resp=%d", c.clientID, c.from(), c.server.address(), portOfAll, c.name, flags, c.db,
		len(s[channels]), len(s[patterns]), len(s[shards]), multi, name, protocol)
}

// clientKill is CLIENT KILL: of one address, or of all that fit some filters.
func clientKill(c *conn, args []string) {
	killed, filters, one := slices.Clone(c.server.conns), args[2:], len(args) == 3
	keep := func(fits func(o *conn) bool) {
		killed = slices.DeleteFunc(killed, func(o *conn) bool { return !fits(o) })
	}
	if one {
		filters = []string{"ADDR", args[2]}
	}
	skipMe := !one
	for filter := range slices.Chunk(filters, 2) {
		if len(filter) == 1 {
			c.writeError(errSyntax)
			return
		}
		value := filter[1]
		switch strings.ToUpper(filter[0]) {
		case "ID":
			if id, ok := parseInteger(value); !ok || id < 1 {
				c.writeError("ERR client-id should be greater than 0")
				return
			}
			keep(func(o *conn) bool { return strconv.FormatInt(o.clientID, 10) == value })
		case "ADDR":
			keep(func(o *conn) bool { return o.from() == value })
		case "TYPE":
			kinds := "normal master replica slave pubsub" + either(c.version().has(never, 800), " primary", "")
			if indexOf(strings.Fields(kinds), value) < 0 {
				c.writeError("ERR Unknown client type '" + value + "'")
				return
			}
			keep(func(o *conn) bool { return o.kind() == strings.Replace(strings.ToLower(value), "slave", "replica", 1) })
		case "USER":
			keep(func(*conn) bool { return value == "default" })
		case "SKIPME":
			skipMe = !strings.EqualFold(value, "NO")
		default:
			c.writeError(errSyntax)
			return
		}
	}
	keep(func(o *conn) bool { return !skipMe || o != c })
	switch {
	case !one:
		c.writeInt(int64(len(killed)))
	case len(killed) == 0:
		c.writeError("ERR No such client")
	default:
		c.writeOK()
	}
	for _, o := range killed {
		if o == c {
			c.closing = true // after the reply
			continue
		}
		o.forget()
		o.port.Close()
	}
}
