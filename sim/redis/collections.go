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

// lrem is LREM. To the store every one is a change, also one that finds nothing to remove.
func lrem(c *conn, args []string) {
	_, isCount := parseInteger(args[2])
	if found := c.silently("LPOS", args[1], args[3]); isCount && found[0] != ':' && found[0] != '-' {
		c.writeInt(0)
		return
	}
	delegate(c, args)
}

// paired lets the store answer with members and their scores: the newer protocol has an array for each pair where the
// store has one for all.
func paired(c *conn, args []string) {
	start := len(c.out)
	delegate(c, args)
	if indexOf(args[2:], "WITHSCORES") >= 0 {
		c.nestPairs(start)
	}
}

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

// takesAway reports whether a command takes members out of hashes or sorted sets.
func takesAway(name string) bool {
	switch strings.ToUpper(name) {
	case "HDEL", "ZREM", "ZPOPMIN", "ZPOPMAX", "ZMPOP", "ZREMRANGEBYLEX", "ZREMRANGEBYRANK", "ZREMRANGEBYSCORE":
		return true
	}
	return false
}

// takingAway runs such a command. To the store what is left with members has not changed, until one of them is added
// again as it is, or one deleted again that is gone.
func (c *conn) takingAway(args []string, run func()) {
	cmd, _ := lookup(args)
	db, keys := c.database(), keysOf(cmd, args)
	size := func(key string) string {
		return c.silently(either(db.Type(key) == "hash", "HLEN", "ZCARD"), key)
	}
	before := make([]string, len(keys))
	for i, key := range keys {
		before[i] = size(key)
	}
	run()
	for i, key := range keys {
		switch {
		case !db.Exists(key) || size(key) == before[i]:
		case db.Type(key) == "hash":
			db.HDel(key, args[2])
		default: // any member serves, and finding one that is there would sort the set
			score, _ := db.ZScore(key, "")
			if added, _ := db.ZAdd(key, score, ""); added {
				_, _ = db.ZRem(key, "")
			}
		}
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

// smove is SMOVE, which changes nothing within one set.
func smove(c *conn, args []string) {
	if args[1] == args[2] {
		c.dispatch("SISMEMBER", args[1], args[3])
		return
	}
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

// changeMembers makes SADD and SREM. To the store each is a change, also one that adds or removes nothing.
func changeMembers(add bool) handler {
	return func(c *conn, args []string) {
		if slices.ContainsFunc(args[2:], func(member string) bool {
			present, err := c.database().IsMember(args[1], member)
			return err != nil || present != add
		}) {
			delegate(c, args)
		} else {
			c.writeInt(0)
		}
	}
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
