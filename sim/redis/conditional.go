package redis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"
)

// This file has the compare-and-set and compare-and-delete commands of Redis 8.4 and Valkey.

var comparisons = []string{"IFEQ", "IFNE", "IFDEQ", "IFDNE"}

// compare evaluates one of the comparisons on a key. If ok is false, it has answered with an error.
func (c *conn) compare(key, comparison, operand string) (matches, ok bool) {
	wantsEqual := strings.HasSuffix(comparison, "EQ")
	value, err := c.database().Get(key)
	switch {
	case !c.database().Exists(key):
		return !wantsEqual, true
	case err != nil:
		c.writeError(errWrongType)
		return false, false
	case !strings.HasPrefix(comparison, "IFD"):
		return (value == operand) == wantsEqual, true
	case len(operand) != 16:
		c.writeError("ERR must be exactly 16 hexadecimal characters")
		return false, false
	}
	return strings.EqualFold(digestOf(value), operand) == wantsEqual, true
}

func digestOf(value string) string { return fmt.Sprintf("%016x", xxh3.HashString(value)) }

func digest(c *conn, args []string) {
	if value, err := c.database().Get(args[1]); err == nil {
		c.writeBulk(digestOf(value))
	} else {
		c.answerGet(args[1])
	}
}

func delex(c *conn, args []string) {
	switch kind := c.database().Type(args[1]); {
	case len(args) != 2 && len(args) != 4:
		c.writeError(errArity(args[0]))
	case len(args) == 2 || kind == "":
		c.writeFlag(c.database().Del(args[1]))
	case kind != "string":
		c.writeError("ERR Key should be of string type if conditions are specified")
	case !slices.Contains(comparisons, strings.ToUpper(args[2])):
		c.writeError("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")
	default:
		c.deleteIf(args[1], strings.ToUpper(args[2]), args[3])
	}
}

func delifeq(c *conn, args []string) { c.deleteIf(args[1], "IFEQ", args[2]) }

func (c *conn) deleteIf(key, comparison, operand string) {
	if matches, ok := c.compare(key, comparison, operand); ok {
		c.writeFlag(matches && c.database().Del(key))
	}
}
