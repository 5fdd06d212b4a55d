package redis

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// waiter is a connection whose blocking command found nothing. Nothing runs while it waits: later commands that
// create one of its keys serve it, in the order in which the waiters came, or its timer does.
type waiter struct {
	conn *conn
	args []string // the command as it was sent
	keys []keyOf
	// kind is the type of key that can serve the waiter, "" for a waiter that only waits for time.
	kind string
	// ready replaces kind for a waiter that needs more than a key of some type.
	ready func(key string) bool
	// serve answers from a key that has something.
	serve func(c *conn, key string)
	// onTimeout answers when the time is over.
	onTimeout func(c *conn)
	copies    int64         // of WAIT: how many replicas have to have heard
	due       time.Duration // when the timeout has passed, by config.elapsed
	cancel    func()        // the timer, nil without one
}

func (w *waiter) canServe(k keyOf) bool {
	if w.ready != nil {
		return w.ready(k.key)
	}
	return w.conn.server.db(k.db).Type(k.key) == w.kind
}

func (w *waiter) stopTimer() {
	if w.cancel != nil {
		w.cancel()
		w.cancel = nil
	}
}

// mayWait reports whether a command may block now: inside a transaction or a script it answers at once.
func (c *conn) mayWait() bool { return !c.executing && !c.scripted }

// wait parks the connection. timeout 0 means for ever.
func (c *conn) wait(w *waiter, timeout time.Duration) {
	s := c.server
	w.conn = c
	w.args = slices.Clone(w.args)
	c.waiting = w
	s.blocked = append(s.blocked, w)
	if s.config.onBlock != nil {
		var names []string
		for _, k := range w.keys {
			names = append(names, k.name())
		}
		s.config.onBlock(c.id, names)
	}
	if timeout > 0 && s.config.after != nil {
		// Redis counts whole milliseconds, and the last one has to be over.
		now := s.config.elapsed()
		w.due = now.Truncate(time.Millisecond) + timeout + time.Millisecond
		w.cancel = s.config.after(s.nextCron(w.due)-now, func() {
			s.tick()
			s.timeOut(max(s.config.elapsed(), w.due))
			s.settle()
		})
	}
}

// cronPeriod is how often the event loop of an idle Redis wakes, with the default hz 10.
const cronPeriod = 100 * time.Millisecond

// nextCron is the first time, from at on, at which an idle event loop wakes. The seed decides the phase.
func (s *server) nextCron(at time.Duration) time.Duration {
	phase := time.Duration(rand.NewPCG(s.config.seed, 0xc404).Uint64() % uint64(cronPeriod))
	return at + (phase-at%cronPeriod+cronPeriod)%cronPeriod
}

// endIteration times out the overdue waiters after the event loop has served a connection. Redis has no timer for a
// blocked client, so a BLPOP of 10 ms ends with the first request after that, or else with the next cron.
func (c *conn) endIteration() {
	if s := c.server; len(s.blocked) > 0 && c.port != nil && s.config.after != nil {
		s.timeOut(s.config.elapsed())
	}
}

// timeOut ends the waits that are due, the earliest first.
func (s *server) timeOut(now time.Duration) {
	var overdue []*waiter
	for _, w := range s.blocked {
		if w.cancel != nil && w.due <= now {
			overdue = append(overdue, w)
		}
	}
	slices.SortStableFunc(overdue, func(a, b *waiter) int { return cmp.Compare(a.due, b.due) })
	for _, w := range overdue {
		if w.conn.waiting == w { // a fault that an earlier reply triggers can close the connection
			s.finish(w, w.onTimeout)
		}
	}
}

// unblock takes a waiter out of the queue.
func (s *server) unblock(w *waiter) {
	w.stopTimer()
	w.conn.waiting = nil
	s.blocked = without(s.blocked, w)
}

// finish ends a wait with the given answer.
func (s *server) finish(w *waiter, answer func(c *conn)) {
	c := w.conn
	start := len(c.out)
	answer(c)
	s.unblock(w)
	c.observe(w.args, start)
	s.resumed = append(s.resumed, c)
	if c.direct {
		c.replyLate()
		c.out = c.out[:0]
		return
	}
	c.markDirty()
}

// collectReady notes, after a command that may have written, which keys that somebody waits for exist now. Keys
// that a transaction or a script creates one after the other are served in that order.
func (s *server) collectReady() {
	for _, w := range s.blocked {
		for _, key := range w.keys {
			if w.canServe(key) && !slices.Contains(s.ready, key) {
				s.ready = append(s.ready, key)
			}
		}
	}
}

// serveReady answers those who wait for keys that came to be, key by key, the longest waiting first. Serving may
// create other keys, which are then ready too.
func (s *server) serveReady() {
	for len(s.ready) > 0 {
		key := s.ready[0]
		s.ready = s.ready[1:]
		for _, w := range slices.Clone(s.blocked) {
			if !w.canServe(key) || !slices.Contains(w.keys, key) || w.conn.waiting != w {
				continue
			}
			cmd, _ := lookup(w.args)
			s.woken++
			s.finish(w, func(c *conn) {
				c.record(w.args)
				s.noteChanges(c, cmd, w.args, func() { w.serve(c, key.key) })
			})
			s.collectReady()
		}
	}
	s.ready = nil
}

// blockOn answers from the first of the keys that has something, or waits until one has.
func (c *conn) blockOn(names []string, w waiter, timeout time.Duration, whenDenied func(*conn)) {
	for _, name := range names {
		w.keys = append(w.keys, keyOf{c.db, name})
		switch c.database().Type(name) {
		case "":
		case w.kind:
			w.serve(c, name)
			return
		default:
			c.writeError(errWrongType)
			return
		}
	}
	if !c.mayWait() {
		whenDenied(c)
		return
	}
	w.onTimeout = (*conn).writeNullArray
	c.wait(&w, timeout)
}

// maxMillis bounds a timeout at 146 years, so that its end fits a time.Duration.
const maxMillis = math.MaxInt64 / 2_000_000

// parseTimeout reads a time-out in seconds with a fraction. Redis rounds it up to milliseconds.
func (c *conn) parseTimeout(text string) (timeout time.Duration, ok bool) {
	seconds, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(seconds) || strings.ContainsAny(text, "xX_") {
		c.writeError("ERR timeout is not a float or out of range")
		return 0, false
	}
	millis := math.Ceil(seconds * 1000)
	if millis < 0 || millis >= math.MaxInt64 { // the conversion to an integer overflows in Redis
		c.writeError("ERR timeout is negative")
		return 0, false
	}
	return time.Duration(min(int64(millis), maxMillis)) * time.Millisecond, true
}

// blockingPop makes BLPOP, BRPOP, BZPOPMIN and BZPOPMAX out of the command that pops one element.
func blockingPop(kind, pop string) handler {
	return func(c *conn, args []string) {
		last := len(args) - 1
		timeout, ok := c.parseTimeout(args[last])
		if !ok {
			return
		}
		serve := func(c *conn, key string) {
			element := c.silently(pop, key)
			if kind == "list" {
				c.writeLen('*', 2)
			} else {
				c.writeLen('*', 3)
				element = strings.TrimPrefix(element, "*2\r\n") // member and score
			}
			c.writeBulk(key)
			c.out = append(c.out, element...)
		}
		c.blockOn(args[1:last], waiter{args: args, kind: kind, serve: serve}, timeout, (*conn).writeNullArray)
	}
}

func blmove(c *conn, args []string) {
	if c.validSides(args[3:5]) {
		c.blockingMove(args, args[3], args[4], args[5])
	}
}

func brpoplpush(c *conn, args []string) { c.blockingMove(args, "RIGHT", "LEFT", args[3]) }

func (c *conn) blockingMove(args []string, from, to, seconds string) {
	timeout, ok := c.parseTimeout(seconds)
	if !ok {
		return
	}
	destination := args[2]
	serve := func(c *conn, key string) { lmove(c, []string{"LMOVE", key, destination, from, to}) }
	c.blockOn(args[1:2], waiter{args: args, kind: "list", serve: serve}, timeout, (*conn).writeNull)
}

// blockingMultiPop makes BLMPOP and BZMPOP: timeout numkeys key [key ...] <where> [COUNT count].
func blockingMultiPop(kind, pop string) handler {
	return func(c *conn, args []string) {
		timeout, ok := c.parseTimeout(args[1])
		if !ok {
			return
		}
		count, ok := parseInteger(args[2])
		switch {
		case !ok || count <= 0:
			c.writeError("ERR numkeys should be greater than 0")
			return
		case count > int64(len(args)-4):
			c.writeError(errSyntax)
			return
		}
		rest := slices.Clone(args[3+count:])
		serve := func(c *conn, key string) { c.dispatch(append([]string{pop, "1", key}, rest...)...) }
		// The form of the rest is checked by the command itself, on a key that does not exist.
		if refusal := c.silently(append([]string{pop, "1", ""}, rest...)...); refusal[0] == '-' {
			c.out = append(c.out, refusal...)
			return
		}
		c.blockOn(args[3:3+count], waiter{args: args, kind: kind, serve: serve}, timeout, (*conn).writeNullArray)
	}
}
