package redis

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2"
)

// This file answers the string commands that locks live on. They read and write the store through its own handles:
// faster than by way of its command table, and with the expiry that clock.go keeps.

func get(c *conn, args []string) { c.answerGet(args[1]) }

// answerGet replies with a string key and reports whether the key is no other type.
func (c *conn) answerGet(key string) bool {
	value, err := c.database().Get(key)
	switch {
	case err == nil:
		c.writeBulk(value)
	case errors.Is(err, miniredis.ErrKeyNotFound):
		c.writeNull()
	default:
		c.writeError(errWrongType)
		return false
	}
	return true
}

// put makes key a string without expiry, whatever it was.
func put(db *miniredis.RedisDB, key, value string) {
	if err := db.Set(key, value); err != nil {
		db.Del(key)
		_ = db.Set(key, value) // refuses other types only
	}
}

// putKeeping is put without a change of the expiry.
func putKeeping(db *miniredis.RedisDB, key, value string) {
	remaining := db.TTL(key)
	put(db, key, value)
	if remaining != 0 {
		db.SetTTL(key, remaining)
	}
}

// setOptions are the options of SET and GETEX. Those of one family exclude each other.
type setOptions struct {
	condition string // NX, XX or one of the comparisons
	operand   string // of a comparison
	get       string
	expiry    string // EX, PX, EXAT, PXAT, KEEPTTL or PERSIST
	isTimed   bool   // by one of the first four
	amount    string
}

var (
	optionsOfSet   = []string{"NX", "XX", "GET", "EX", "PX", "EXAT", "PXAT", "KEEPTTL", "IFEQ", "IFNE", "IFDEQ", "IFDNE"}
	optionsOfGetEx = []string{"EX", "PX", "EXAT", "PXAT", "PERSIST"}
)

// parseSetOptions reads options as Redis does: in any order, and repeated at will.
func parseSetOptions(options, known []string) (o setOptions, ok bool) {
	for i := 0; i < len(options); i++ {
		option := strings.ToUpper(options[i])
		family := &o.expiry
		switch option {
		case "NX", "XX":
			family = &o.condition
		case "IFEQ", "IFNE", "IFDEQ", "IFDNE":
			if i++; i == len(options) {
				return o, false
			}
			family, o.operand = &o.condition, options[i]
		case "GET":
			family = &o.get
		case "EX", "PX", "EXAT", "PXAT":
			if i++; i == len(options) {
				return o, false
			}
			o.isTimed, o.amount = true, options[i]
		}
		if !slices.Contains(known, option) || *family != "" && *family != option {
			return o, false
		}
		*family = option
	}
	return o, true
}

func set(c *conn, args []string) {
	db, key, value := c.database(), args[1], args[2]
	o, ok := parseSetOptions(args[3:], optionsOfSet)
	compares := strings.HasPrefix(o.condition, "IF")
	if !ok || compares && !c.version().has(804, either(o.condition == "IFEQ", 801, never)) {
		c.writeError(errSyntax)
		return
	}
	var deadline int64
	if o.isTimed {
		if deadline, ok = c.deadlineOf(o.expiry, o.amount, args[0], false); !ok {
			return
		}
	}
	applies := true
	if compares {
		if applies, ok = c.compare(key, o.condition, o.operand); !ok {
			return
		}
	} else if o.condition != "" {
		applies = db.Exists(key) == (o.condition == "XX")
	}
	if o.get != "" && !c.answerGet(key) {
		return
	}
	if c.effect = either(applies, changed, unchanged); !applies {
		if o.get == "" {
			c.writeNull()
		}
		return
	}
	switch {
	case o.isTimed:
		c.putUntil(key, value, deadline)
	case o.expiry == "KEEPTTL":
		putKeeping(db, key, value)
	default:
		put(db, key, value)
	}
	if o.get == "" {
		c.writeOK()
	}
}

// putUntil is put with a deadline. If that has passed, Redis 7.0 writes the key and lets it expire, while later servers
// only delete the old value.
func (c *conn) putUntil(key, value string, deadline int64) {
	s, db := c.server, c.database()
	if deadline <= s.clock.millis && c.version().since(808, 800) && !s.follows() {
		c.effect = either(db.Exists(key), changed, unchanged)
		c.expireNow(key)
		return
	}
	put(db, key, value)
	c.event("set")
	c.event("expire")
	s.setDeadline(db, key, deadline)
	if !db.Exists(key) {
		c.event("expired")
	}
}

// setWithExpiry makes SETEX and PSETEX.
func setWithExpiry(unit string) handler {
	return func(c *conn, args []string) { set(c, []string{args[0], args[1], args[3], unit, args[2]}) }
}

func setnx(c *conn, args []string) {
	db := c.database()
	if db.Exists(args[1]) {
		c.writeInt(0)
		return
	}
	put(db, args[1], args[2])
	c.writeInt(1)
}

func getex(c *conn, args []string) {
	db, key := c.database(), args[1]
	o, ok := parseSetOptions(args[2:], optionsOfGetEx)
	if !ok {
		c.writeError(errSyntax)
		return
	}
	if db.Type(key) != "string" {
		c.answerGet(key)
		return
	}
	var deadline int64
	if o.isTimed {
		if deadline, ok = c.deadlineOf(o.expiry, o.amount, args[0], false); !ok {
			return
		}
	}
	c.answerGet(key)
	switch {
	case o.expiry == "PERSIST":
		c.event("persist")
		c.silently("PERSIST", key)
	case o.isTimed && deadline <= c.server.clock.millis:
		c.expireNow(key)
	case o.isTimed:
		c.server.setDeadline(db, key, deadline)
	}
}

// mset is MSET and MSETNX, with the refusal of Redis for a key without a value.
func mset(c *conn, args []string) {
	if len(args)%2 == 0 {
		c.writeError(errArity(args[0]))
		return
	}
	delegate(c, args)
}

// increment makes INCR and INCRBY, or DECR and DECRBY. The expiry stays.
func increment(sign int64) handler {
	return func(c *conn, args []string) {
		by, isInteger := int64(1), true
		if len(args) == 3 {
			by, isInteger = parseInteger(args[2])
		}
		db := c.database()
		text, err := db.Get(args[1])
		if errors.Is(err, miniredis.ErrKeyNotFound) {
			text, err = "0", nil
		}
		n, refusal := add(text, sign*by, errNotInteger)
		switch {
		case !isInteger:
			c.writeError(errNotInteger)
		case sign < 0 && by == math.MinInt64:
			c.writeError("ERR decrement would overflow")
		case err != nil:
			c.writeError(errWrongType)
		case refusal != "":
			c.writeError(refusal)
		default:
			putKeeping(db, args[1], strconv.FormatInt(n, 10))
			c.writeInt(n)
		}
	}
}

// add adds to an integer that is kept as text.
func add(text string, by int64, notInteger string) (sum int64, refusal string) {
	n, ok := parseInteger(text)
	switch {
	case !ok:
		return 0, notInteger
	case by < 0 && n < math.MinInt64-by || by > 0 && n > math.MaxInt64-by:
		return 0, errOverflow
	}
	return n + by, ""
}

func getrange(c *conn, args []string) {
	first, _ := parseInteger(args[2])
	if last, _ := parseInteger(args[3]); first < 0 && last < first {
		args = []string{args[0], args[1], "1", "0"} // empty, although both ends are clamped to 0
	}
	c.dispatch("GETRANGE", args[1], args[2], args[3])
}

// setrange bounds the string, which the store would allocate at any size.
func setrange(c *conn, args []string) {
	if offset, _ := parseInteger(args[2]); offset > maxBulk {
		c.refuseUnsupported("strings above 64 MiB")
		return
	}
	delegate(c, args)
}
