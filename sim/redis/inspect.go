package redis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/alicebob/miniredis/v2"
)

// Inspect visits every stored key with its value as text and its deadline in Unix milliseconds, 0 if it has none. Keys
// outside database 0 are named like "db1:job". It neither reads the clock nor expires keys, and returns the clock's
// reading at the latest command.
func (m *Machine) Inspect(visit func(key, value string, deadline int64)) (millis int64) {
	for i, db := range m.dbs[:databases] {
		if db == nil {
			continue
		}
		for _, key := range db.Keys() {
			name := key
			if i > 0 {
				name = fmt.Sprintf("db%d:%s", i, key)
			}
			deadline, _ := m.deadline(db, key)
			visit(name, valueText(db, key), deadline)
		}
	}
	return m.clock.millis
}

func valueText(db *miniredis.RedisDB, key string) string {
	var items []string
	switch kind := db.Type(key); kind {
	case "string":
		value, _ := db.Get(key)
		return value
	case "list":
		items, _ = db.List(key)
		return "[" + strings.Join(legible(items...), " ") + "]"
	case "hash":
		items, _ = db.HKeys(key)
		for i, field := range items {
			items[i] = strings.Join(legible(field, db.HGet(key, field)), "=")
		}
	case "set":
		items, _ = db.Members(key)
		items = legible(items...)
	case "zset":
		items, _ = db.ZMembers(key)
		for i, member := range items {
			score, _ := db.ZScore(key, member)
			items[i] = legible(member)[0] + "=" + strconv.FormatFloat(score, 'f', -1, 64)
		}
	case "stream":
		entries, _ := db.Stream(key)
		for _, entry := range entries {
			items = append(items, entry.ID)
		}
	default:
		return "(" + kind + ")"
	}
	return "{" + strings.Join(items, " ") + "}"
}

// legible writes binary members in hexadecimal, so that their bytes are not taken for separators.
func legible(members ...string) []string {
	members = slices.Clone(members)
	for i, member := range members {
		if !utf8.ValidString(member) || strings.ContainsFunc(member, unicode.IsControl) {
			members[i] = fmt.Sprintf("%#x", member)
		}
	}
	return members
}
