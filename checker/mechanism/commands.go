package mechanism

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// This file interprets the Redis commands that a history records as having changed data.

func keyOf(r *history.Event) string {
	key, _, _ := strings.Cut(r.Value, " ")
	return key
}

func touches(r *history.Event, key string) bool {
	return keyOf(r) == key ||
		(r.Command == "DEL" || r.Command == "UNLINK") && slices.Contains(strings.Fields(r.Value), key)
}

// frees reports whether a command removes a key, or an owner from it.
func frees(r *history.Event) bool {
	switch r.Command {
	case "DEL", "UNLINK", "GETDEL", "DELEX", "DELIFEQ", "HDEL", "SREM", "ZREM", "LREM":
		return true
	}
	return false
}

func isExpire(r *history.Event) bool { return strings.Contains(r.Command, "EXPIRE") }

// needsAbsence reports whether a command succeeds only where its key does not exist.
func needsAbsence(r *history.Event) bool {
	return r.Command == "SETNX" || r.Command == "SET" && slices.Contains(strings.Fields(strings.ToUpper(r.Value)), "NX")
}

// ttlOf is the TTL that a command sets, 0 if it is given as a point in time.
func ttlOf(r *history.Event) (ttl time.Duration, sets bool) {
	words := strings.Fields(strings.ToUpper(r.Value))
	unit, at := r.Command, 1
	if r.Command == "SET" || r.Command == "GETEX" {
		at = 1 + slices.IndexFunc(words, func(w string) bool { return w == "EX" || w == "PX" || w == "EXAT" || w == "PXAT" })
		if at == 0 {
			return 0, false
		}
		unit = words[at-1]
	} else if !isExpire(r) && !strings.HasSuffix(r.Command, "SETEX") {
		return 0, false
	}
	if at >= len(words) || strings.HasSuffix(unit, "AT") {
		return 0, true
	}
	n, _ := strconv.ParseInt(words[at], 10, 32)
	if unit[0] == 'P' {
		return time.Duration(n) * time.Millisecond, true
	}
	return time.Duration(n) * time.Second, true
}
