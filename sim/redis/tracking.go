package redis

import (
	"math"
	"slices"
	"strings"
	"time"
)

// This file is the server's side of client-side caching: it tells connections which of the keys that they have read, or
// that begin with a prefix, are no longer as they were.

// tracking is what a connection has asked for with CLIENT TRACKING.
type tracking struct {
	on            bool
	optIn, optOut bool
	noLoop        bool
	broadcast     bool
	prefixes      []prefix // with broadcast, sorted
}

// prefix is what a connection wants to hear of by broadcast.
type prefix struct {
	name    string
	changed []string // keys to tell of
}

const errOtherMode = "before disabling tracking for this client, and then re-enabling it with a different mode."

// clientTracking is CLIENT TRACKING ON|OFF [PREFIX prefix ...] [BCAST] [OPTIN] [OPTOUT] [NOLOOP].
func clientTracking(c *conn, args []string) {
	wanted := tracking{on: strings.EqualFold(args[2], "ON")}
	for i := 3; i < len(args); i++ {
		switch option := strings.ToUpper(args[i]); {
		case option == "PREFIX" && i+1 < len(args):
			i++
			wanted.prefixes = append(wanted.prefixes, prefix{name: args[i]})
		case option == "BCAST":
			wanted.broadcast = true
		case option == "OPTIN":
			wanted.optIn = true
		case option == "OPTOUT":
			wanted.optOut = true
		case option == "NOLOOP":
			wanted.noLoop = true
		default:
			c.writeError(errSyntax)
			return
		}
	}
	refusal := c.tracking.refusal(wanted)
	switch {
	case !wanted.on && !strings.EqualFold(args[2], "OFF"):
		c.writeError(errSyntax)
		return
	case !wanted.on:
		c.tracking = tracking{}
		c.writeOK()
		return
	case refusal != "":
		c.writeError(refusal)
		return
	}
	if wanted.broadcast && len(wanted.prefixes) == 0 {
		wanted.prefixes = []prefix{{}}
	}
	wanted.prefixes = append(c.tracking.prefixes, wanted.prefixes...)
	slices.SortStableFunc(wanted.prefixes, func(a, b prefix) int { return strings.Compare(a.name, b.name) })
	wanted.prefixes = slices.CompactFunc(wanted.prefixes, func(a, b prefix) bool { return a.name == b.name })
	c.tracking = wanted
	c.server.tracked = true
	c.server.cycle()
	c.writeOK()
}

// refusal says why tracking cannot be turned on as wanted, "" if it can.
func (t *tracking) refusal(wanted tracking) string {
	switch {
	case !wanted.broadcast && len(wanted.prefixes) > 0:
		return "ERR PREFIX option requires BCAST mode to be enabled"
	case t.on && t.broadcast != wanted.broadcast:
		return "ERR You can't switch BCAST mode on/off " + errOtherMode
	case wanted.broadcast && (wanted.optIn || wanted.optOut):
		return "ERR OPTIN and OPTOUT are not compatible with BCAST"
	case wanted.optIn && wanted.optOut:
		return "ERR You can't specify both OPTIN mode and OPTOUT mode"
	case wanted.optIn && t.optOut || wanted.optOut && t.optIn:
		return "ERR You can't switch OPTIN/OPTOUT mode " + errOtherMode
	}
	for i, p := range wanted.prefixes {
		overlaps := func(other prefix) bool {
			return strings.HasPrefix(p.name, other.name) || strings.HasPrefix(other.name, p.name)
		}
		which, others := "an existing", t.prefixes
		if !slices.ContainsFunc(others, overlaps) {
			which, others = "another provided", wanted.prefixes[i+1:]
		}
		if at := slices.IndexFunc(others, overlaps); at >= 0 {
			return "ERR Prefix '" + p.name + "' overlaps with " + which + " prefix '" + others[at].name +
				"'. Prefixes for a single client must not overlap."
		}
	}
	return ""
}

// clientCaching is CLIENT CACHING YES|NO: whether the keys of the next command are tracked.
func clientCaching(c *conn, args []string) {
	switch answer := strings.ToUpper(args[2]); {
	case !c.tracking.on:
		c.writeError("ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT " +
			"mode enabled")
	case answer != "YES" && answer != "NO":
		c.writeError(errSyntax)
	case answer == "YES" && !c.tracking.optIn:
		c.writeError("ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.")
	case answer == "NO" && !c.tracking.optOut:
		c.writeError("ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.")
	default:
		c.caching = true
		c.writeOK()
	}
}

// remember notes that the connection has read keys.
func (c *conn) remember(keys []string) {
	t := &c.tracking
	if !t.on || t.broadcast || t.optIn && !c.caching || t.optOut && c.caching {
		return
	}
	if c.cached == nil {
		c.cached = map[string]bool{}
	}
	for _, key := range keys {
		c.cached[key] = true
	}
}

// runTracked runs a command where somebody wants to know which keys change.
func (c *conn) runTracked(cmd *command, args []string) {
	s := c.server
	c.noticeExpiry(cmd, args)
	if !cmd.is(flagWrite) {
		s.hiding(cmd, func() { cmd.run(c, args) })
	} else {
		s.noteChanges(c, cmd, args, func() { cmd.run(c, args) })
	}
	switch {
	case !cmd.is(flagReadOnly) || cmd.runsScript():
	case c.scripted:
		s.caller.remember(s.keys)
	default:
		c.remember(keysOf(cmd, args))
	}
}

// noteChanges runs f for a connection, and then tells of those keys that it has changed. The store counts changes, and
// says of a watched key only whether there was one.
func (s *server) noteChanges(by *conn, cmd *command, args []string, f func()) {
	if !s.tracked || s.follows() && !s.hasListeners() {
		f()
		s.events.named = nil
		return
	}
	keys := keysOf(cmd, args)
	watchers := make([]*conn, len(keys))
	for i, key := range keys {
		watchers[i] = s.newConn(0, nil)
		watchers[i].watch(keyOf{by.db, key})
	}
	f()
	var changed []string
	for i, w := range watchers {
		if w.watchedChanged() && (cmd.spec.step == 2 || !slices.Contains(changed, keys[i])) { // MSET can set a key twice
			changed = append(changed, keys[i])
		}
	}
	by.notify(cmd, args, changed)
	for _, key := range changed {
		s.changed(keyOf{by.db, key}, by)
	}
}

// changed tells whoever has read a key that it is no longer as it was. by is the connection that changed it, that of
// all scripts for a script, and nil for a key that expired.
func (s *server) changed(k keyOf, by *conn) {
	s.tell(k)
	key := k.key
	for _, c := range s.conns {
		t := &c.tracking
		for i := range t.prefixes {
			if p := &t.prefixes[i]; strings.HasPrefix(key, p.name) && !(t.noLoop && c == by) {
				p.changed = append(p.changed, key)
				s.untold = true
			}
		}
		if !c.cached[key] {
			continue
		}
		delete(c.cached, key)
		if t.on && !t.broadcast && !(t.noLoop && c == s.current) {
			c.invalidate([]string{key})
		}
	}
}

// allChanged tells everybody that a database was emptied.
func (s *server) allChanged() {
	for _, c := range s.conns {
		c.cached = nil
		if c.tracking.on {
			c.invalidate(nil)
		}
	}
}

// invalidate tells a connection to forget keys, nil for all. The one whose command runs hears of it after the reply.
func (c *conn) invalidate(keys []string) {
	switch {
	case !c.resp3: // the older protocol has no place for it
	case c == c.server.current:
		c.invalid = append(c.invalid, keys)
	default:
		c.announce(func() {
			c.writeLen('>', 2)
			c.writeBulk("invalidate")
			if keys == nil {
				c.writeNull()
				return
			}
			c.writeLen('*', len(keys))
			c.writeBulk(keys...)
		})
	}
}

// finishTracked is called after the reply to a command, which may be nil: its own connection hears of what it changed.
func (c *conn) finishTracked(cmd *command) {
	for _, keys := range c.invalid {
		c.invalidate(keys)
	}
	c.invalid = nil
	c.caching = c.caching && (c.transaction != nil || cmd != nil && strings.HasPrefix(cmd.name, "client"))
}

// broadcast tells of all changes since the last time, one message for each prefix.
func (s *server) broadcast() {
	if !s.untold {
		return
	}
	s.untold = false
	for _, c := range s.conns {
		for i := range c.tracking.prefixes {
			p := &c.tracking.prefixes[i]
			if keys := slices.Compact(slices.Sorted(slices.Values(p.changed))); len(keys) > 0 {
				c.invalidate(keys)
			}
			p.changed = nil
		}
	}
}

// expiryCycle is how often Redis looks for keys that are over and that nobody has touched.
const expiryCycle = 100 * time.Millisecond

// longestIdle is as long as a run can be.
const longestIdle = 1000 * 24 * time.Hour

// cycle looks for keys that are over, for as long as there are keys that expire and somebody to be told of it.
func (s *server) cycle() {
	if !s.tracked || s.follows() || s.config.after == nil || s.clock.earliest == math.MaxInt64 {
		return
	}
	round := func() {
		s.stopCycle = nil
		s.tick()
		s.settle()
		s.cycle()
	}
	switch running := s.stopCycle != nil; {
	case running && s.machine != nil:
		s.machine.expiries.Wake() // a key may now expire sooner
	case s.machine != nil:
		idle := time.Duration(min(s.clock.earliest-s.clock.millis, horizon)) * time.Millisecond
		s.stopCycle = s.machine.expiries.Next(min(idle, longestIdle), round)
	case !running:
		s.stopCycle = s.config.after(expiryCycle, round)
	}
}

// hasListeners reports whether a client is told of changed keys.
func (s *server) hasListeners() bool {
	return s.events.wanted != "" || slices.ContainsFunc(s.conns, func(c *conn) bool {
		return c.tracking.on || len(c.cached) > 0
	})
}
