package redis

import (
	"slices"
	"strings"
)

// transaction is what a connection has queued since MULTI. The store's own transactions are not used: they would bypass
// the commands that this package answers itself, and they check syntax at a time when Redis does not.
type transaction struct {
	queue   []queuedCommand
	spoiled bool // a request was refused while queueing, so that EXEC will not run
}

type queuedCommand struct {
	cmd  *command
	args []string
}

// runsInsideMulti are the commands that are executed at once where others are queued.
var runsInsideMulti = map[string]bool{
	"exec": true, "discard": true, "multi": true, "watch": true, "quit": true, "reset": true,
}

// queue keeps a request for EXEC.
func (c *conn) queue(cmd *command, args []string) {
	c.transaction.queue = append(c.transaction.queue, queuedCommand{cmd, slices.Clone(args)})
	c.writeStatus("QUEUED")
}

func multi(c *conn, _ []string) {
	if c.transaction != nil {
		c.writeError("ERR MULTI calls can not be nested")
		return
	}
	c.transaction = &transaction{}
	c.writeOK()
}

func discard(c *conn, _ []string) {
	if c.transaction == nil {
		c.writeError("ERR DISCARD without MULTI")
		return
	}
	c.endTransaction()
	c.writeOK()
}

func exec(c *conn, args []string) {
	if c.transaction == nil {
		c.writeError("ERR EXEC without MULTI")
		return
	}
	changed := c.watchedChanged()
	t := c.endTransaction()
	switch {
	case t.spoiled:
		c.writeError("EXECABORT Transaction discarded because of previous errors.")
		return
	case changed:
		c.writeNullArray()
		return
	}
	c.executing = true
	c.writeLen('*', len(t.queue))
	for _, queued := range t.queue {
		start := len(c.out)
		c.performCall(queued.cmd, queued.args)
		c.observe(queued.args, start)
	}
	c.executing = false
	c.server.show(c, args)
}

// abort answers an EXEC that is wrong by its form: the transaction is over.
func (c *conn) abort(refusal string) {
	c.endTransaction()
	c.writeError("EXECABORT Transaction discarded because of: " + strings.TrimPrefix(refusal, "ERR "))
}

// endTransaction forgets what was queued, if anything was, and what is watched.
func (c *conn) endTransaction() *transaction {
	t := c.transaction
	c.transaction = nil
	if len(c.watched) > 0 {
		c.silently("UNWATCH")
	}
	c.watched = nil
	return t
}

func watch(c *conn, args []string) {
	if c.transaction != nil {
		c.writeError("ERR WATCH inside MULTI is not allowed")
		return
	}
	for _, key := range args[1:] {
		c.watch(keyOf{c.db, key})
	}
	c.writeOK()
}

// watch makes the store remember the version that a key has now.
func (c *conn) watch(key keyOf) {
	if slices.Contains(c.watched, key) {
		return
	}
	c.watched = append(c.watched, key)
	selected := c.db
	c.db = key.db
	c.silently("WATCH", key.key)
	c.db = selected
}

func unwatch(c *conn, _ []string) {
	c.endTransaction() // there is none: inside MULTI this is queued
	c.writeOK()
}

// watchedChanged reports whether a watched key was changed since WATCH. The store tells only by the outcome of an
// EXEC, so it gets an empty one.
func (c *conn) watchedChanged() bool {
	if len(c.watched) == 0 {
		return false
	}
	c.silently("MULTI")
	reply := c.silently("EXEC")
	return reply == "*-1\r\n" || reply == "_\r\n"
}
