package redis

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file has the commands on sorted sets that the store answers differently from Redis.

// zadd is ZADD. It has the refusals of Redis, and announces INCR as zincr.
func zadd(c *conn, args []string) {
	db, key, pairs := c.database(), args[1], args[2:]
	for len(pairs) > 0 && indexOf([]string{"NX", "XX", "GT", "LT", "CH", "INCR"}, pairs[0]) >= 0 {
		pairs = pairs[1:]
	}
	has := func(option string) bool { return indexOf(args[2:len(args)-len(pairs)], option) >= 0 }
	if refusal := zaddRefusal(db.Type(key), pairs, has); refusal != "" {
		c.writeError(refusal)
		return
	}
	count, applied := int64(0), false
	c.effect = unchanged
	for pair := range slices.Chunk(pairs, 2) {
		score, _ := strconv.ParseFloat(pair[0], 64)
		old, _ := db.ZScore(key, pair[1])
		exists := decode([]byte(c.silently("ZSCORE", key, pair[1]))) != nil
		if score += either(has("INCR"), old, 0); math.IsNaN(score) {
			c.writeError("ERR resulting score is not a number (NaN)")
			return
		}
		applied = !has(either(exists, "NX", "XX")) && !(exists && (has("GT") && score <= old || has("LT") && score >= old))
		if applied && (!exists || score != old) {
			_, _ = db.ZAdd(key, score, pair[1]) // the type is checked above
			c.effect, count = changed, count+either[int64](!exists || has("CH"), 1, 0)
		}
	}
	switch {
	case !has("INCR"):
		c.writeInt(count)
	case applied:
		c.event("zincr")
		c.dispatch("ZSCORE", key, pairs[1])
	default:
		c.writeNull()
	}
}

func zaddRefusal(kind string, pairs []string, has func(option string) bool) string {
	switch {
	case len(pairs) == 0 || len(pairs)%2 != 0:
		return errSyntax
	case has("NX") && has("XX"):
		return "ERR XX and NX options at the same time are not compatible"
	case has("GT") && has("LT"), has("NX") && (has("GT") || has("LT")):
		return "ERR GT, LT, and/or NX options at the same time are not compatible"
	case has("INCR") && len(pairs) > 2:
		return "ERR INCR option supports a single increment-element pair"
	}
	for pair := range slices.Chunk(pairs, 2) {
		if score, err := strconv.ParseFloat(pair[0], 64); err != nil || math.IsNaN(score) {
			return errNotFloat
		}
	}
	return either(kind == "" || kind == "zset", "", errWrongType)
}

func zincrby(c *conn, args []string) { zadd(c, []string{"ZADD", args[1], "INCR", args[2], args[3]}) }

// zpop is ZPOPMIN and ZPOPMAX.
func zpop(c *conn, args []string) {
	start := len(c.out)
	pop(c, args)
	if len(args) == 3 {
		c.nestPairs(start)
	}
}

// rewriteScores converts a RESP3 reply of the store, which marks the scores, to the connection's protocol and the
// version's number format. The store writes a round timestamp as 1.79e+12.
func (c *conn) rewriteScores(start int, args []string) {
	raw := slices.Clone(c.out[start:])
	c.out = c.out[:start]
	// Only a range with scores begins with an array in an array. RESP2 has one flat array for it.
	outer, elements, _ := cutElement(raw)
	isFlattened := !c.resp3 && outer.kind == '*' && bytes.HasPrefix(elements, []byte("*"))
	if isFlattened {
		c.writeLen('*', 2*int(outer.n))
		raw = elements
	}
	for len(raw) > 0 {
		e, rest, _ := cutElement(raw)
		switch {
		case e.kind == '*' && isFlattened:
		case e.kind == '_' && repliesWithArray(args):
			c.writeNullArray()
		case e.kind == '_':
			c.writeNull()
		case e.kind == ',':
			score, _ := strconv.ParseFloat(string(e.text), 64)
			c.writeScore(score)
		default:
			c.out = append(c.out, raw[:len(raw)-len(rest)]...)
		}
		raw = rest
	}
}

// repliesWithArray reports whether the null of a command on sorted sets is that of an array in RESP2.
func repliesWithArray(args []string) bool {
	name := strings.ToUpper(args[0])
	return name == "ZMPOP" || strings.HasSuffix(name, "RANK") && len(args) == 4
}

func (c *conn) writeScore(score float64) {
	if text := c.version().formatDouble(score); c.resp3 {
		c.writeLine(',', text)
	} else {
		c.writeBulk(text)
	}
}

// zrank is ZRANK and ZREVRANK.
func zrank(c *conn, args []string) {
	if len(args) > either(c.version().has(702, 702), 4, 3) {
		c.writeError(errArity(args[0]))
		return
	}
	delegate(c, args)
}
