package redis

import (
	"fmt"
	"math"
	"slices"
	"strconv"
)

// This file turns data into the requests that recreate it, for replicas, checkpoints and slot migrations.

func (s *server) allKeys() (keys []keyOf) {
	for i, db := range s.dbs[:databases] {
		if db != nil {
			for _, key := range db.Keys() {
				keys = append(keys, keyOf{i, key})
			}
		}
	}
	return keys
}

// dump returns the requests that recreate all keys and functions.
func (s *server) dump() []byte {
	c := s.newConn(0, nil)
	c.writeRequest("FLUSHALL")
	for _, key := range s.allKeys() {
		c.writeState(key, 0)
	}
	for _, l := range s.libraries {
		c.writeRequest("FUNCTION", "LOAD", "REPLACE", l.source)
	}
	return c.out
}

// restore executes such requests.
func (s *server) restore(requests []byte) {
	c := s.newConn(0, nil)
	for words, _ := nextRequest(&requests); words != nil; words, _ = nextRequest(&requests) {
		c.apply(words)
	}
}

// apply executes one of them. No deadline counts as passed, whatever the clock says.
func (c *conn) apply(words []string) {
	if cmd, _ := lookup(words); cmd != nil {
		s := c.server
		now := s.clock.millis
		s.clock.millis, c.out = math.MinInt64, c.out[:0]
		c.perform(cmd, words)
		s.clock.millis = now
	}
}

// writeState appends the requests that give a key its present state, with deadlines later by shift milliseconds.
func (c *conn) writeState(key keyOf, shift int64) {
	if key.db != 0 {
		c.writeRequest("SELECT", strconv.Itoa(key.db))
		defer c.writeRequest("SELECT", "0")
	}
	c.db = key.db
	db, name := c.database(), key.key
	deadline, expires := c.server.deadline(db, name)
	at := strconv.FormatInt(deadline+shift, 10)
	if value, err := db.Get(name); err == nil {
		c.writeRequest([]string{"SET", name, value, "PXAT", at}[:either(expires, 5, 3)]...)
		return
	}
	c.writeRequest("DEL", name)
	switch db.Type(name) {
	case "":
		return
	case "list":
		c.writeRequest(c.items("RPUSH", "LRANGE", name, "0", "-1")...)
	case "set":
		c.writeRequest(c.items("SADD", "SMEMBERS", name)...)
	case "zset":
		words := c.items("ZADD", "ZRANGE", name, "0", "-1", "WITHSCORES")
		for pair := range slices.Chunk(words[2:], 2) { // ZADD wants the score first
			slices.Reverse(pair)
		}
		c.writeRequest(words...)
	case "hash":
		words := c.items("HSET", "HGETALL", name)
		c.writeRequest(words...)
		for pair := range slices.Chunk(words[2:], 2) {
			if deadline, expires := c.server.fieldDeadline(db, name, pair[0]); expires {
				c.writeRequest("HPEXPIREAT", name, strconv.FormatInt(deadline+shift, 10), "FIELDS", "1", pair[0])
			}
		}
	case "stream":
		c.writeStream(name, c.server.streamAt(key))
	}
	if expires {
		c.writeRequest("PEXPIREAT", name, at)
	}
}

// items returns the request that writes what another one reads.
func (c *conn) items(write string, read ...string) []string {
	items, _ := decode([]byte(c.silently(read...))).([]any)
	words := []string{write, read[1]}
	for _, item := range items {
		words = append(words, fmt.Sprint(item))
	}
	return words
}

func (c *conn) writeStream(key string, s *stream) {
	if len(s.entries) == 0 {
		c.writeRequest("XADD", key, "MAXLEN", "0", "0-1", "", "")
	}
	for _, e := range s.entries {
		c.writeRequest(append([]string{"XADD", key, e.id.String()}, e.values...)...)
	}
	c.writeRequest("XSETID", key, s.last.String())
	for _, name := range sortedKeys(s.groups) {
		g := s.groups[name]
		c.writeRequest("XGROUP", "CREATE", key, name, g.last.String())
		for _, consumer := range sortedKeys(g.seen) {
			c.writeRequest("XGROUP", "CREATECONSUMER", key, name, consumer)
		}
		for _, p := range g.pending {
			c.writeRequest("XCLAIM", key, name, p.consumer, "0", p.id.String(), "TIME", fmt.Sprint(p.at),
				"RETRYCOUNT", fmt.Sprint(p.count), "FORCE", "JUSTID")
		}
	}
}
