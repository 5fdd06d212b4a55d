package program

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

// lockKey names a lock for a call. stamp is the call's period.
func (a *process) lockKey(lock string, call picklock.Call, stamp string) string {
	var rest string
	for _, input := range call.Inputs {
		rest += ":" + input
	}
	switch {
	case a.Has("bug-hostkey"):
		rest += ":" + a.m.Name()
	case a.Has("bug-entrykey"):
		rest += ":" + call.Entry
	case a.Has("bug-midnightkey"):
		rest += ":" + time.Now().UTC().Format(time.DateOnly)
	}
	if a.Has("datedkey", "claim") && !a.Has("periodvalue") {
		rest += ":" + stamp
	}
	if a.Has("hashedkey") {
		rest = fmt.Sprintf(":%x", sha1.Sum([]byte(lock+rest)))
	}
	return "lock:" + lock + rest
}

// lockPatterns match the program's lock keys, and none of the keys that begin with their names.
func (a *process) lockPatterns() (patterns []string) {
	calls := job(a.Point).Calls
	if calls == nil {
		calls = []picklock.Call{{}}
	}
	for _, lock := range Locks(a.Point) {
		for _, call := range calls {
			pattern := varying.ReplaceAllStringFunc(a.lockKey(lock, call, "2000-01-01T00"), func(part string) string {
				return strings.Repeat("?", len(part))
			})
			if a.Has("zkqueue") {
				pattern += "/*"
			}
			if a.OnZooKeeper() {
				pattern = "/" + pattern
			}
			patterns = append(patterns, pattern)
		}
	}
	return patterns
}

var varying = regexp.MustCompile(`[0-9a-f]{40}|\d`)

// Use is what a program has a key or a node for.
type Use int

// The uses of keys. Only a Lock keeps the work of two calls apart.
const (
	Lock      Use = iota
	Auxiliary     // belongs to the lock, and keeps nobody out
	Data
	Harmless
	Foreign
)

// Role is what the keys of one kind have in common.
type Role struct {
	Name string
	Use  Use
}

// roles are tried in order, since some keys begin with the name of their lock.
var roles = []struct {
	pattern *regexp.Regexp
	use     Use
}{
	{regexp.MustCompile(`:(holder)$`), Harmless},
	{regexp.MustCompile(`lock:(report)`), Harmless},
	{regexp.MustCompile(`:(fence|signal|free|baton)$`), Auxiliary},
	{regexp.MustCompile(`lock:(billing|ledger|leader|mutex)`), Lock},
	{regexp.MustCompile(`(owner)-`), Auxiliary},
	{regexp.MustCompile(`(done|balance|charges):`), Data},
	{regexp.MustCompile(`(stats|cache|rate|worker|alerted|status|progress|lastrun|report|log)\b`), Harmless},
}

// RoleOf tells the role of a key or a node. One that no program writes is its own role.
func RoleOf(key string) Role {
	for _, r := range roles {
		if match := r.pattern.FindStringSubmatch(key); match != nil {
			return Role{match[1], r.use}
		}
	}
	return Role{key, Foreign}
}

// Locks names the roles of the keys under which a point's program works.
func Locks(p point.Point) []string {
	switch {
	case p.IsLibrary():
		return []string{"mutex"}
	case p.Has("loop"):
		return []string{"leader"}
	case p.Has("nested"):
		return []string{"billing", "ledger"}
	}
	return []string{"billing"}
}

// KeepsOut reports whether keys of a role keep a rival from working beside a holder. Beside the locks, that is so of a
// marker which is written before the work.
func KeepsOut(p point.Point, r Role) bool { return r.Use == Lock || r.Name == "done" && p.Has("mark") }

// IsHarmless reports whether a source file, in any of the languages, has only harmless code.
func IsHarmless(file string) bool { return strings.Contains(strings.ToLower(file), "surroundings.") }
