package redis

import (
	"math"
	"slices"
	"strings"

	"github.com/alicebob/miniredis/v2"
)

// The four ways to tell a time are named as the options of SET: EX and PX count seconds and milliseconds from now, EXAT
// and PXAT count them from 1970.

var timeUnits = []string{"EX", "PX", "EXAT", "PXAT"}

func inSeconds(unit string) bool { return strings.HasPrefix(unit, "EX") }

func isAbsolute(unit string) bool { return strings.HasSuffix(unit, "AT") }

// deadlineOf turns an option such as EX 10 into wall-clock milliseconds, or answers with the refusal.
func (c *conn) deadlineOf(unit, amount, commandName string, mayBePast bool) (millis int64, ok bool) {
	n, ok := parseInteger(amount)
	if !ok {
		c.writeError(errNotInteger)
		return 0, false
	}
	scale, from := int64(1), c.server.clock.millis
	if inSeconds(unit) {
		scale = 1000
	}
	if isAbsolute(unit) {
		from = 0
	}
	if n > (math.MaxInt64-max(from, 0))/scale || n < math.MinInt64/scale || n <= 0 && !mayBePast {
		c.writeError("ERR invalid expire time in '" + strings.ToLower(commandName) + "' command")
		return 0, false
	}
	return from + n*scale, true
}

// expire makes EXPIRE, PEXPIRE, EXPIREAT and PEXPIREAT.
func expire(unit string) handler {
	return func(c *conn, args []string) {
		options := args[3:]
		has := func(option string) bool {
			return slices.ContainsFunc(options, func(other string) bool { return strings.EqualFold(other, option) })
		}
		onlyNew, onlyOld, greater, less := has("NX"), has("XX"), has("GT"), has("LT")
		for _, option := range options {
			if !slices.Contains([]string{"NX", "XX", "GT", "LT"}, strings.ToUpper(option)) {
				c.writeError("ERR Unsupported option " + option)
				return
			}
		}
		switch {
		case onlyNew && (onlyOld || greater || less):
			c.writeError("ERR NX and XX, GT or LT options at the same time are not compatible")
			return
		case greater && less:
			c.writeError("ERR GT and LT options at the same time are not compatible")
			return
		}
		when, ok := c.deadlineOf(unit, args[2], args[0], true)
		if !ok {
			return
		}
		db, key := c.database(), args[1]
		current, expires := c.server.deadline(db, key)
		switch {
		case !db.Exists(key), onlyNew && expires, onlyOld && !expires,
			greater && (!expires || when <= current), less && expires && when >= current:
			c.writeInt(0)
			return
		case when <= c.server.clock.millis:
			c.expireNow(key)
		default:
			c.server.setDeadline(db, key, when)
		}
		c.writeInt(1)
	}
}

// expireNow deletes a key that was given a deadline in the past.
func (c *conn) expireNow(key string) {
	c.database().Del(key)
	c.event(either(c.version().since(never, 801), "expired", "del"))
}

// timeLeft makes TTL, PTTL, EXPIRETIME and PEXPIRETIME.
func timeLeft(unit string) handler {
	return func(c *conn, args []string) {
		db := c.database()
		millis, expires := c.server.deadline(db, args[1])
		if !isAbsolute(unit) {
			millis = max(millis-c.server.clock.millis, 0)
		}
		if inSeconds(unit) {
			millis = (millis + 500) / 1000
		}
		switch {
		case !db.Exists(args[1]):
			millis = -2
		case !expires:
			millis = -1
		}
		c.writeInt(millis)
	}
}

// forEachKey makes the commands that tell of how many keys something is true.
func forEachKey(f func(db *miniredis.RedisDB, key string) bool) handler {
	return func(c *conn, args []string) {
		n := int64(0)
		for _, key := range args[1:] {
			if f(c.database(), key) {
				n++
			}
		}
		c.writeInt(n)
	}
}

func selectDB(c *conn, args []string) {
	n, ok := parseInteger(args[1])
	switch {
	case !ok:
		c.writeError(errNotInteger)
	case n != 0 && c.server.shard != nil:
		c.writeError("ERR SELECT is not allowed in cluster mode")
	case n < 0 || n >= databases:
		c.writeError("ERR DB index is out of range")
	default:
		c.db = int(n)
		c.writeOK()
	}
}

// flush is FLUSHALL and FLUSHDB.
func flush(c *conn, args []string) {
	if len(args) > 2 || len(args) == 2 && !isSyncOrAsync(args[1]) {
		c.writeError(errSyntax)
		return
	}
	for i, db := range c.server.dbs {
		if db == nil || i != c.db && strings.EqualFold(args[0], "FLUSHDB") {
			continue
		}
		for _, key := range db.Keys() { // one by one: otherwise the store tells nobody who watches a key
			db.Del(key)
			c.server.tell(keyOf{i, key})
		}
	}
	c.server.allChanged()
	c.writeOK()
}

func isSyncOrAsync(word string) bool {
	return strings.EqualFold(word, "SYNC") || strings.EqualFold(word, "ASYNC")
}
