package redis

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alicebob/miniredis/v2"
)

// Key is a stored key.
type Key struct {
	// Name is like "db1:job" outside database 0.
	Name string
	// Type is what TYPE answers.
	Type string
	// Text is a string's value, or a collection's members for display.
	Text    string
	Members []Member
	// Deadline is in Unix milliseconds, 0 if there is none. A hash also expires with its last field.
	Deadline int64
	// FieldDeadlines has the fields of a hash that have a TTL of their own.
	FieldDeadlines map[string]int64
}

// Member is an element of a list or set, a field of a hash with its value, a member of a sorted set with its score, or
// the ID of a stream's entry.
type Member struct{ Name, Value string }

// InspectKeys visits every stored key. It neither reads the clock nor expires keys, and returns the clock's reading at
// the latest command.
func (m *Machine) InspectKeys(visit func(Key)) (millis int64) {
	for i, db := range m.dbs[:databases] {
		if db == nil {
			continue
		}
		for _, key := range db.Keys() {
			k := Key{Name: keyOf{i, key}.name(), Type: db.Type(key), Members: membersOf(db, key)}
			k.Text = valueText(db, key, k.Members)
			k.Deadline = m.lastMillisecond(db, key)
			k.FieldDeadlines, _ = m.fieldDeadlines(db, key)
			visit(k)
		}
	}
	return m.clock.millis
}

// Inspect is InspectKeys for each key's Name, Text and Deadline.
func (m *Machine) Inspect(visit func(key, value string, deadline int64)) (millis int64) {
	return m.InspectKeys(func(k Key) { visit(k.Name, k.Text, k.Deadline) })
}

// PlainName is a Key.Name as commands have it, without the database. The key must exist, or a client must wait for it.
func (m *Machine) PlainName(name string) string {
	_, key, _ := strings.Cut(name, ":")
	for i, db := range m.dbs[:databases] {
		k := keyOf{i, key}
		awaits := func(w *waiter) bool { return slices.Contains(w.keys, k) }
		if db != nil && k.name() == name && (db.Exists(key) || slices.ContainsFunc(m.blocked, awaits)) {
			return key
		}
	}
	return name
}

func (k keyOf) name() string {
	if k.db > 0 {
		return fmt.Sprintf("db%d:%s", k.db, k.key)
	}
	return k.key
}

func membersOf(db *miniredis.RedisDB, key string) (members []Member) {
	var names []string
	value := func(string) string { return "" }
	switch db.Type(key) {
	case "list":
		names, _ = db.List(key)
	case "set":
		names, _ = db.Members(key)
	case "hash":
		names, _ = db.HKeys(key)
		value = func(field string) string { return db.HGet(key, field) }
	case "zset":
		names, _ = db.ZMembers(key)
		value = func(member string) string {
			score, _ := db.ZScore(key, member)
			return strconv.FormatFloat(score, 'f', -1, 64)
		}
	case "stream":
		entries, _ := db.Stream(key)
		for _, entry := range entries {
			names = append(names, entry.ID)
		}
	}
	members = slices.Grow(members, len(names))
	for _, name := range names {
		members = append(members, Member{name, value(name)})
	}
	return members
}

func valueText(db *miniredis.RedisDB, key string, members []Member) string {
	kind := db.Type(key)
	if kind == "string" {
		value, _ := db.Get(key)
		return value
	}
	return membersText(kind, members)
}

// WithoutFields is a hash as it will be once the fields have expired whose deadlines are up to the given one.
func (k Key) WithoutFields(deadline int64) Key {
	k.Members = slices.DeleteFunc(slices.Clone(k.Members), func(m Member) bool {
		own, expires := k.FieldDeadlines[m.Name]
		return expires && own <= deadline
	})
	k.Text = membersText(k.Type, k.Members)
	return k
}

func membersText(kind string, members []Member) string {
	items := make([]string, len(members))
	for i, m := range members {
		if items[i] = legible(m.Name); kind == "hash" || kind == "zset" {
			items[i] += "=" + legible(m.Value)
		}
	}
	switch kind {
	case "list":
		return "[" + strings.Join(items, " ") + "]"
	case "hash", "set", "zset", "stream":
		return "{" + strings.Join(items, " ") + "}"
	}
	return "(" + kind + ")"
}

// legible writes a binary member in hexadecimal, so that its bytes are not taken for separators.
func legible(member string) string {
	if !utf8.ValidString(member) || strings.ContainsFunc(member, unicode.IsControl) {
		return fmt.Sprintf("%#x", member)
	}
	return member
}

// ErrorCode is the first word of an error reply, such as NOSCRIPT; "" for any other reply.
func (e Executed) ErrorCode() string {
	first, _, err := cutElement(e.Raw)
	if err != nil || first.kind != '-' {
		return ""
	}
	code, _, _ := strings.Cut(string(first.text), " ")
	return cmp.Or(code, "ERR")
}

// Items yields the strings and numbers of the reply in their order on the wire. Booleans are 1 and 0, as in RESP2.
func (e Executed) Items() iter.Seq[string] {
	return func(yield func(string) bool) {
		for part, rest, err := cutElement(e.Raw); err == nil; part, rest, err = cutElement(rest) {
			item := string(part.text)
			switch {
			case part.kind == '#':
				item = either(item == "t", "1", "0")
			case !strings.ContainsRune("+:,$", rune(part.kind)), part.kind == '$' && part.n < 0:
				continue
			}
			if !yield(item) {
				return
			}
		}
	}
}
