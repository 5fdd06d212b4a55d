package redis

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// events is the state of keyspace notifications. Some locks wait for them.
type events struct {
	wanted string   // notify-keyspace-events: K and E choose the channels, other letters the classes
	named  []string // events that the running command has named itself
}

// eventNames are the events that are not named after their command.
var eventNames = map[string]string{
	"setnx": "set", "getset": "set", "mset": "set", "msetnx": "set", "unlink": "del", "getdel": "del", "delex": "del",
	"delifeq": "del", "pexpire": "expire", "expireat": "expire", "pexpireat": "expire", "getex": "expire",
	"incr": "incrby", "decr": "incrby", "decrby": "incrby", "hmset": "hset", "hsetnx": "hset", "lpushx": "lpush",
	"rpushx": "rpush", "blpop": "lpop", "brpop": "rpop", "bzpopmin": "zpopmin", "bzpopmax": "zpopmax",
}

// event names an event of the running command, in place of the one that notify would derive. "" stands for none.
func (c *conn) event(name string) {
	if e := &c.server.events; e.wanted != "" && !slices.Contains(e.named, name) {
		e.named = append(e.named, name)
	}
}

// modified records a change that the store does not see.
func (c *conn) modified(key, event string) {
	c.effect = changed
	c.server.touch(keyOf{c.db, key})
	c.event(event)
}

// notify publishes the events of a command that has changed these keys.
func (c *conn) notify(cmd *command, args, keys []string) {
	s := c.server
	names := s.events.named
	if s.events.named = nil; s.events.wanted == "" || len(keys) == 0 {
		return
	}
	tell := func(key string, names ...string) {
		for _, name := range names {
			s.tellEvent(keyOf{c.db, key}, name)
		}
		if strings.Contains("lshz", classOf(names[0])) && !c.database().Exists(key) { // its last element is gone
			s.tellEvent(keyOf{c.db, key}, "del")
		}
	}
	switch cmd.name {
	case "rename", "renamenx":
		tell(args[1], "rename_from")
		tell(args[2], "rename_to")
	case "smove":
		tell(args[1], "srem")
		tell(args[2], names...)
	case "lmove", "blmove", "rpoplpush", "brpoplpush":
		tell(args[2], names[0])
		tell(args[1], names[1])
	default:
		if names == nil {
			names = []string{eventOf(cmd, args)}
		}
		for _, key := range keys {
			tell(key, names...)
		}
	}
}

func eventOf(cmd *command, args []string) string {
	if !strings.HasSuffix(cmd.name, "mpop") {
		return cmp.Or(eventNames[cmd.name], cmd.name)
	}
	end := args[either(cmd.name[0] == 'b', 3, 2)+len(keysOf(cmd, args))]
	return map[string]string{"left": "lpop", "right": "rpop", "min": "zpopmin", "max": "zpopmax"}[strings.ToLower(end)]
}

// classOf is the letter that enables an event.
func classOf(event string) string {
	switch event {
	case "set", "incrby", "append", "setrange", "incrbyfloat", "setbit", "pfadd":
		return "$"
	case "", "del", "expire", "persist", "rename_from", "rename_to", "copy_to":
		return "g"
	case "rpush", "rpop":
		return "l"
	case "expired":
		return "x"
	}
	return either(event[0] == 'x', "t", event[:1])
}

func (s *server) tellEvent(k keyOf, event string) {
	wanted := s.events.wanted
	if wanted == "" || event == "" || !strings.ContainsAny(wanted, "A"+classOf(event)) {
		return
	}
	db := "@" + strconv.Itoa(k.db) + "__:"
	if strings.Contains(wanted, "K") {
		s.post("__keyspace"+db+k.key, event)
	}
	if strings.Contains(wanted, "E") {
		s.post("__keyevent"+db+event, k.key)
	}
}

// setEvents is CONFIG SET notify-keyspace-events. It keeps the letters in the order in which CONFIG GET reports them.
func (c *conn) setEvents(letters string) {
	const classes = "g$lshzxetd"
	if i := strings.IndexAny(letters, "mn"+either(c.version().has(802, never), "ocaSTIV", "")); i >= 0 {
		c.refuseUnsupported("the class " + letters[i:i+1] + " of notify-keyspace-events")
		return
	}
	if strings.Trim(letters, classes+"AKE") != "" {
		c.writeError("ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - " +
			"Invalid event class character. Use 'Ag$lshzxeKEtmdn'.")
		return
	}
	chosen := func(order string) string {
		return strings.Map(func(r rune) rune { return either(strings.ContainsRune(letters, r), r, -1) }, order)
	}
	all := chosen("A") != "" || chosen(classes) == classes && !c.version().since(808, never)
	c.server.events.wanted, c.server.tracked = either(all, "A", chosen(classes))+chosen("KE"), true
	c.server.cycle()
	c.writeOK()
}
