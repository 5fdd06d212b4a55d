package redis

import (
	"slices"
	"strings"
)

// This file has the commands that make a set or a sorted set from others. The store clears a destination before it has
// checked or read the sources, keeps an empty result, and answers some of these commands in map order. So each result
// is built in a scratch key, and then stored, listed or counted.

const scratch = "\x00scratch"

// producer puts a result into the scratch key. It consumes the rest of the request.
type producer func(r *request)

// byStore has the store build the result with a command whose destination comes first.
func byStore(name string) producer {
	return func(r *request) {
		r.relay(slices.Concat([]string{name, scratch}, r.rest)...)
		r.rest = nil
	}
}

// relay returns the strings of the store's reply to a command, whose error becomes that of the request.
func (r *request) relay(args ...string) []string {
	if r.refusal != "" {
		return nil
	}
	reply := Executed{Raw: []byte(r.silently(args...))}
	r.require(reply.Raw[0] != '-', strings.TrimSpace(string(reply.Raw[1:])))
	return slices.Collect(reply.Items())
}

// countedKeys reads a number and so many keys.
func (r *request) countedKeys() []string {
	n := r.integer()
	r.require(n > 0, "ERR at least 1 input key is needed for '"+strings.ToLower(r.args[0])+"' command")
	if r.require(n <= int64(len(r.rest)), errSyntax); r.refusal != "" {
		return nil
	}
	keys := r.rest[:n]
	r.rest = r.rest[n:]
	return keys
}

func zdiff(r *request) {
	db, keys := r.database(), r.countedKeys()
	for i, key := range keys {
		if db.Type(key) != "set" {
			r.exists(key, "zset")
		}
		if i == 0 {
			r.relay("ZUNIONSTORE", scratch, "1", key)
			continue
		}
		for _, m := range membersOf(db, key) {
			r.relay("ZREM", scratch, m.Name)
		}
	}
}

// zrangeInto builds the result of ZRANGESTORE.
func zrangeInto(r *request) {
	db, key := r.database(), r.args[2]
	r.require(indexOf(r.args[5:], "WITHSCORES") < 0, errSyntax)
	members := r.relay(slices.Concat([]string{"ZRANGE"}, r.rest)...)
	if r.rest = nil; r.valid() {
		for _, member := range members {
			score, _ := db.ZScore(key, member)
			_, _ = db.ZAdd(scratch, score, member) // the key is new
		}
	}
}

func (c *conn) scratchSize() int64 {
	reply := c.silently(either(c.database().Type(scratch) == "set", "SCARD", "ZCARD"), scratch)
	n, _ := decode([]byte(reply)).(int64)
	return n
}

// stored makes a command that replaces its first key with the result.
func stored(build producer) handler {
	return parsed(2, func(r *request) {
		defer r.database().Del(scratch)
		if build(r); !r.valid() {
			return
		}
		size := r.scratchSize()
		if r.writeInt(size); size == 0 {
			r.discard(r.args[1])
			return
		}
		r.silently("RENAME", scratch, r.args[1])
		r.effect = changed
	})
}

// discard deletes the destination of an empty result.
func (r *request) discard(key string) {
	r.event("del")
	r.effect = either(r.database().Del(key), changed, unchanged)
}

// listedSet makes a command that answers with the members of a set.
func listedSet(build producer) handler {
	return parsed(1, func(r *request) {
		defer r.database().Del(scratch)
		if build(r); r.valid() {
			r.dispatch("SMEMBERS", scratch)
		}
	})
}

// listedSorted makes a command that answers with the members of a sorted set, and perhaps their scores.
func listedSorted(build producer) handler {
	return parsed(1, func(r *request) {
		defer r.database().Del(scratch)
		list := []string{"ZRANGE", scratch, "0", "-1"}
		options := 1 + len(counted(r.rest))
		if i := indexOf(r.rest[options:], "WITHSCORES"); i >= 0 {
			r.rest, list = slices.Concat(r.rest[:options+i], r.rest[options+i+1:]), append(list, "WITHSCORES")
		}
		if build(r); r.valid() {
			r.dispatch(list...)
		}
	})
}

// intercard is SINTERCARD and ZINTERCARD.
func intercard(r *request) {
	defer r.database().Del(scratch)
	keys, limit := r.countedKeys(), int64(0)
	for r.accept("LIMIT") {
		limit = r.integer()
		r.require(limit >= 0, "ERR LIMIT can't be negative")
	}
	if strings.EqualFold(r.args[0], "SINTERCARD") {
		r.relay(slices.Concat([]string{"SINTERSTORE", scratch}, keys)...)
	} else {
		r.relay(slices.Concat([]string{"ZINTERSTORE", scratch, r.args[1]}, keys)...)
	}
	if size := r.scratchSize(); r.valid() {
		r.writeInt(either(limit > 0, min(size, limit), size))
	}
}
