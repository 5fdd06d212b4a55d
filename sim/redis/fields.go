package redis

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/alicebob/miniredis/v2"
)

// This file has the expiry of hash fields. The store keeps their remaining times relative to wallClock.base.

func (s *server) fieldDeadline(db *miniredis.RedisDB, key, field string) (millis int64, expires bool) {
	remaining := db.HTTL(key, field)
	return s.clock.base + int64((remaining-tick)/time.Millisecond), remaining != 0
}

// fieldDeadlines has the fields of a key that expire, and reports whether all do.
func (s *server) fieldDeadlines(db *miniredis.RedisDB, key string) (deadlines map[string]int64, all bool) {
	if !s.clock.fieldExpiry {
		return nil, false
	}
	fields, _ := db.HKeys(key)
	deadlines = map[string]int64{}
	for _, field := range fields {
		if deadline, expires := s.fieldDeadline(db, key, field); expires {
			deadlines[field] = deadline
		}
	}
	return deadlines, len(fields) > 0 && len(deadlines) == len(fields)
}

// lastMillisecond is when a key ends by itself: at its deadline, or with its last field. 0 = never.
func (s *server) lastMillisecond(db *miniredis.RedisDB, key string) int64 {
	deadline, _ := s.deadline(db, key)
	if fields, all := s.fieldDeadlines(db, key); all {
		last := slices.Max(slices.Sorted(maps.Values(fields)))
		return min(last, cmp.Or(deadline, last))
	}
	return deadline
}

// expireFields is the part of rebase for the fields of one key.
func (s *server) expireFields(k keyOf) {
	db, expired := s.db(k.db), 0
	fields, _ := db.HKeys(k.key)
	for _, field := range fields {
		switch deadline, expires := s.fieldDeadline(db, k.key, field); {
		case expires && s.clock.millis > deadline:
			expired++
		case expires:
			s.clock.earliest = min(s.clock.earliest, deadline)
		}
	}
	if expired > 0 {
		s.touch(k)
		s.expired(k, []string{"hexpired", "del"}[:either(expired == len(fields), 2, 1)]...)
	}
}

// putFieldKeeping sets a field and keeps its deadline, which the store would drop.
func putFieldKeeping(db *miniredis.RedisDB, key, field, value string) {
	remaining := db.HTTL(key, field)
	db.HSet(key, field, value)
	if remaining != 0 {
		db.HExpire(key, field, remaining)
	}
}

// fieldRequest is a parsed request of the form: key [options] FIELDS count field...
type fieldRequest struct {
	*conn
	key      string
	fields   []string // with values for HSETEX
	options  []string
	timed    bool
	deadline int64
}

// maxFieldDeadline is the latest deadline that Redis accepts for a field.
const maxFieldDeadline = 1<<46 - 1

// parseFields parses the words from args[from] on, or answers with an error and returns nil. Each field takes width
// words. The options of one family exclude each other.
func (c *conn) parseFields(args []string, from, width int, families ...string) *fieldRequest {
	r := &fieldRequest{conn: c, key: args[1]}
	fail := func(text string) *fieldRequest {
		c.writeError(text)
		return nil
	}
	kind := c.database().Type(r.key)
	wrongType := kind != "" && kind != "hash"
	for rest := args[from:]; len(rest) > 0; rest = rest[1:] {
		option := strings.ToUpper(rest[0])
		family := slices.IndexFunc(families, func(f string) bool { return slices.Contains(strings.Fields(f), option) })
		switch {
		case r.fields != nil && !c.version().has(804, never):
			return fail(errSyntax)
		case option == "FIELDS" && len(rest) > 1 && r.fields == nil:
			n, ok := parseInteger(rest[1])
			if !ok || n < 1 || n > int64((len(rest)-2)/width) {
				return fail("ERR numfields should be greater than 0 and match the provided number of fields")
			}
			r.fields, rest = rest[2:2+int(n)*width], rest[1+int(n)*width:]
			continue
		case family < 0 || slices.ContainsFunc(strings.Fields(families[family]), r.has):
			return fail(errSyntax)
		case slices.Contains(timeUnits, option):
			if rest = rest[1:]; len(rest) == 0 {
				return fail(errSyntax)
			}
			if !r.parseDeadline(option, rest[0], args[0]) {
				return nil
			}
		}
		r.options = append(r.options, option)
	}
	if r.fields == nil || wrongType {
		return fail(either(wrongType, errWrongType, errSyntax))
	}
	c.effect = unchanged
	return r
}

func (r *fieldRequest) parseDeadline(unit, amount, name string) bool {
	r.deadline, r.timed = r.deadlineOf(unit, amount, name, true)
	if r.timed && (amount[0] == '-' || r.deadline > maxFieldDeadline && !r.version().valkey) {
		r.writeError("ERR invalid expire time in '" + strings.ToLower(name) + "' command")
		return false
	}
	return r.timed
}

func (r *fieldRequest) has(option string) bool { return slices.Contains(r.options, option) }

func (r *fieldRequest) exists(field string) bool {
	return r.silently("HEXISTS", r.key, field)[1] == '1'
}

// each answers with one integer for each field: -2 if it does not exist.
func (r *fieldRequest) each(f func(field string, deadline int64, expires bool) int64) {
	r.writeLen('*', len(r.fields))
	for _, field := range r.fields {
		if deadline, expires := r.server.fieldDeadline(r.database(), r.key, field); r.exists(field) {
			r.writeInt(f(field, deadline, expires))
		} else {
			r.writeInt(-2)
		}
	}
}

func (r *fieldRequest) remove(field, event string) {
	r.silently("HDEL", r.key, field)
	r.modified(r.key, event)
}

// expire sets the deadline of a field and returns 1, or deletes the field and returns 2 if the deadline has passed.
func (r *fieldRequest) expire(field string) int64 {
	s := r.server
	if r.deadline <= s.clock.millis {
		r.remove(field, either(r.version().valkey, "hexpired", "hdel"))
		return 2
	}
	s.clock.fieldExpiry = true
	r.database().HExpire(r.key, field, s.schedule(r.deadline))
	r.modified(r.key, "hexpire")
	return 1
}

func (r *fieldRequest) persist(field string) int64 {
	if !r.database().HPersist(r.key, field) {
		return -1
	}
	r.modified(r.key, "hpersist")
	return 1
}

// hexpire makes HEXPIRE, HPEXPIRE, HEXPIREAT and HPEXPIREAT.
func hexpire(unit string) handler {
	return func(c *conn, args []string) {
		families := either(c.version().has(never, 900), []string{"NX XX", "NX GT LT"}, []string{"NX XX GT LT"})
		r := c.parseFields(args, 3, 1, families...)
		if r == nil || !r.parseDeadline(unit, args[2], args[0]) {
			return
		}
		r.each(func(field string, current int64, expires bool) int64 {
			if r.has("NX") && expires || r.has("XX") && !expires || r.has("GT") && (!expires || r.deadline <= current) ||
				r.has("LT") && expires && r.deadline >= current {
				return 0
			}
			return r.expire(field)
		})
	}
}

// httl makes HTTL, HPTTL, HEXPIRETIME and HPEXPIRETIME.
func httl(unit string) handler {
	return func(c *conn, args []string) {
		if r := c.parseFields(args, 2, 1); r != nil {
			r.each(func(_ string, millis int64, expires bool) int64 {
				if expires && millis == c.server.clock.millis && c.version().since(704, never) {
					return -2 // although HGET still finds the field
				}
				if !isAbsolute(unit) {
					millis = max(millis-c.server.clock.millis, 0)
				}
				if inSeconds(unit) {
					millis = (millis + either[int64](c.version().valkey, 500, 999)) / 1000
				}
				return either(expires, millis, -1)
			})
		}
	}
}

func hpersist(c *conn, args []string) {
	if r := c.parseFields(args, 2, 1); r != nil {
		r.each(func(field string, _ int64, _ bool) int64 { return r.persist(field) })
	}
}

// read answers with the values of the fields, and calls then for each that exists.
func (r *fieldRequest) read(then func(field string)) {
	r.writeLen('*', len(r.fields))
	for _, field := range r.fields {
		if r.dispatch("HGET", r.key, field); r.exists(field) {
			then(field)
		}
	}
}

func hgetdel(c *conn, args []string) {
	if r := c.parseFields(args, 2, 1); r != nil {
		r.read(func(field string) { r.remove(field, "hdel") })
	}
}

func hgetex(c *conn, args []string) {
	if r := c.parseFields(args, 2, 1, "EX PX EXAT PXAT PERSIST"); r != nil {
		r.read(func(field string) {
			if r.timed {
				r.expire(field)
			} else if r.has("PERSIST") {
				r.persist(field)
			}
		})
	}
}

func hsetex(c *conn, args []string) {
	r := c.parseFields(args, 2, 2, "FNX FXX", "EX PX EXAT PXAT KEEPTTL", either(c.version().has(never, 901), "NX XX", ""))
	if r == nil {
		return
	}
	db := c.database()
	for pair := range slices.Chunk(r.fields, 2) {
		if r.has(either(r.exists(pair[0]), "FNX", "FXX")) || r.has(either(db.Exists(r.key), "NX", "XX")) {
			c.writeInt(0)
			return
		}
	}
	for pair := range slices.Chunk(r.fields, 2) {
		putFieldKeeping(db, r.key, pair[0], pair[1])
	}
	c.modified(r.key, "hset")
	for pair := range slices.Chunk(r.fields, 2) {
		if r.timed {
			r.expire(pair[0])
		} else if !r.has("KEEPTTL") {
			db.HPersist(r.key, pair[0])
		}
	}
	c.writeInt(1)
}
