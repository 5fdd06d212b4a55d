package redis

import (
	"strconv"
	"strings"
	"time"
)

// auth accepts any credentials, so that a client can keep its production settings.
func auth(c *conn, args []string) {
	if len(args) > 3 {
		c.writeError(errSyntax)
		return
	}
	c.writeOK()
}

func (s *server) mode() string { return either(s.shard == nil, "standalone", "cluster") }

func ping(c *conn, args []string) {
	switch {
	case len(args) > 2:
		c.writeError(errArity(args[0]))
	case c.subscriptions.count() > 0 && !c.resp3:
		c.writeLen('*', 2)
		c.writeBulk("pong", strings.Join(args[1:], ""))
	case len(args) == 2:
		c.writeBulk(args[1])
	default:
		c.writeStatus("PONG")
	}
}

func echo(c *conn, args []string) { c.writeBulk(args[1]) }

func quit(c *conn, _ []string) {
	c.writeOK()
	c.closing = true
}

// hello is HELLO: the protocol's version, and what the server tells of itself.
func hello(c *conn, args []string) {
	protocol, options := int64(2), args[1:]
	if c.resp3 {
		protocol = 3
	}
	if len(options) > 0 {
		n, ok := parseInteger(options[0])
		switch {
		case !ok:
			c.writeError("ERR Protocol version is not an integer or out of range")
			return
		case n != 2 && n != 3:
			c.writeError("NOPROTO unsupported protocol version")
			return
		}
		protocol, options = n, options[1:]
	}
	name := c.name
	for len(options) > 0 {
		switch option := strings.ToUpper(options[0]); {
		case option == "AUTH" && len(options) >= 3:
			options = options[3:] // see auth
		case option == "SETNAME" && len(options) >= 2:
			if !validName(options[1]) {
				c.writeError(errClientName)
				return
			}
			name, options = options[1], options[2:]
		default:
			c.writeError("ERR Syntax error in HELLO option '" + options[0] + "'")
			return
		}
	}
	c.resp3, c.name = protocol == 3, name
	c.writeLen('%', 7)
	c.writeBulk("server", either(c.version().since(never, 800), "valkey", "redis"))
	c.writeBulk("version", c.version().number(), "proto")
	c.writeInt(protocol)
	c.writeBulk("id")
	c.writeInt(c.clientID)
	role := "master"
	if c.server.follows() {
		role = "replica"
	}
	c.writeBulk("mode", c.server.mode(), "role", role, "modules")
	c.writeLen('*', 0)
}

func reset(c *conn, _ []string) {
	c.endTransaction()
	c.server.topics.dropAll(c)
	c.tracking = tracking{}
	c.db, c.resp3, c.name, c.readsReplica = 0, false, "", false
	c.writeStatus("RESET")
}

const errClientName = "ERR Client names cannot contain spaces, newlines or special characters."

func validName(name string) bool {
	return !strings.ContainsFunc(name, func(char rune) bool { return char < '!' || char > '~' })
}

func clientSetName(c *conn, args []string) {
	if !validName(args[2]) {
		c.writeError(errClientName)
		return
	}
	c.name = args[2]
	c.writeOK()
}

func clientGetName(c *conn, _ []string) {
	if c.name == "" {
		c.writeNull()
		return
	}
	c.writeBulk(c.name)
}

func clientID(c *conn, _ []string) { c.writeInt(c.clientID) }

// accept answers OK to a setting that changes nothing here.
func accept(c *conn, _ []string) { c.writeOK() }

// timeOfDay is TIME: the machine's wall clock.
func timeOfDay(c *conn, _ []string) {
	now := time.UnixMicro(c.server.clock.micros)
	c.writeLen('*', 2)
	c.writeBulk(strconv.FormatInt(now.Unix(), 10), strconv.Itoa(now.Nanosecond()/1000))
}

// role is ROLE: what the server is in its group, how far the stream is, and who else is there.
func role(c *conn, _ []string) {
	r := c.server.replication
	switch {
	case r == nil:
		r = &replication{}
	case r.source != nil:
		c.writeLen('*', 5)
		c.writeBulk("slave", r.source.address)
		c.writeInt(portOfAll)
		c.writeBulk(r.source.state())
		c.writeInt(r.offset)
		return
	}
	c.writeLen('*', 3)
	c.writeBulk("master")
	c.writeInt(r.offset)
	c.writeLen('*', len(r.copies))
	for _, replica := range r.copies {
		c.writeLen('*', 3)
		c.writeBulk(replica.address, strconv.Itoa(portOfAll), strconv.FormatInt(replica.heard, 10))
	}
}
