package redis

import (
	"slices"
	"strconv"
	"strings"
)

// This file has what the store answers to hashes, lists and sorted sets in another way than Redis.

// hincrby is HINCRBY, with the refusals of Redis.
func hincrby(c *conn, args []string) {
	by, ok := parseInteger(args[3])
	if !ok {
		c.writeError(errNotInteger)
		return
	}
	if text, ok := decode([]byte(c.silently("HGET", args[1], args[2]))).(string); ok {
		if _, refusal := add(text, by, "ERR hash value is not an integer"); refusal != "" {
			c.writeError(refusal)
			return
		}
	}
	delegate(c, args)
}

// pop is LPOP and RPOP, with the refusal of Redis for a count that is none.
func pop(c *conn, args []string) {
	if len(args) > 3 {
		c.writeError(errArity(args[0]))
		return
	}
	if len(args) == 3 {
		if n, ok := parseInteger(args[2]); !ok || n < 0 {
			c.writeError("ERR value is out of range, must be positive")
			return
		}
	}
	delegate(c, args)
}

// nestPairs gives each member and its score an array of their own, as RESP3 has it.
func (c *conn) nestPairs(start int) {
	all, rest, _ := cutElement(slices.Clone(c.out[start:]))
	if !c.resp3 || all.kind != '*' {
		return
	}
	c.out = c.out[:start]
	c.writeLen('*', int(all.n)/2)
	for len(rest) > 0 {
		_, second, _ := cutElement(rest)
		_, next, _ := cutElement(second)
		c.writeLen('*', 2)
		c.out = append(c.out, rest[:len(rest)-len(next)]...)
		rest = next
	}
}

// lmove is LMOVE. The store would drop the deadline of a list whose only element is rotated.
func lmove(c *conn, args []string) {
	if !c.validSides(args[3:5]) {
		return
	}
	db, start := c.database(), len(c.out)
	remaining := db.TTL(args[2])
	if delegate(c, args); c.failedSince(start) || c.out[start] == '_' || c.out[start+1] == '-' {
		return
	}
	if remaining != 0 {
		db.SetTTL(args[2], remaining)
	}
	c.event(strings.ToLower(args[4][:1]) + "push")
	c.event(strings.ToLower(args[3][:1]) + "pop")
}

func rpoplpush(c *conn, args []string) {
	lmove(c, []string{"LMOVE", args[1], args[2], "RIGHT", "LEFT"})
}

// smove is SMOVE. It announces an addition only if the destination lacks the member.
func smove(c *conn, args []string) {
	present, _ := c.database().IsMember(args[2], args[3])
	c.event(either(present, "", "sadd"))
	delegate(c, args)
}

func (c *conn) validSides(sides []string) bool {
	for _, side := range sides {
		if !strings.EqualFold(side, "LEFT") && !strings.EqualFold(side, "RIGHT") {
			c.writeError(errSyntax)
			return false
		}
	}
	return true
}

func spop(c *conn, args []string) {
	start := len(c.out)
	if seeded(c, args); c.resp3 && c.out[start] == '*' {
		c.out[start] = '~'
	}
}

// scan is SCAN, HSCAN, SSCAN and ZSCAN. The first call returns everything: the store's cursor is an index, which would
// skip elements when earlier ones are deleted.
func scan(c *conn, args []string) {
	cursor := either(strings.EqualFold(args[0], "SCAN"), 1, 2)
	if _, err := strconv.ParseUint(args[cursor], 10, 64); err != nil {
		c.writeError("ERR invalid cursor")
		return
	}
	request := append(slices.Clone(args[:cursor]), "0")
	for option := range slices.Chunk(args[cursor+1:], 2) {
		if n, _ := parseInteger(option[len(option)-1]); !strings.EqualFold(option[0], "COUNT") {
			request = append(request, option...)
		} else if n < 1 {
			c.writeError(errSyntax)
			return
		}
	}
	resp3 := c.resp3
	c.resp3 = false // scores are strings in both protocols
	c.dispatch(request...)
	c.resp3 = resp3
}
