package redis

import (
	"slices"
	"strings"
	"time"
)

// Condition is a state in which a server answers some commands with an error.
type Condition int

// The conditions, by the error that clients get.
const (
	Loading     Condition = iota // LOADING: it reads its data set
	OutOfMemory                  // OOM: it has reached maxmemory and cannot evict
	Busy                         // BUSY: another client's script has run too long
	NoReplicas                   // NOREPLICAS: it has fewer replicas than min-replicas-to-write
	Misconf                      // MISCONF: its last snapshot has failed
	ClusterDown                  // CLUSTERDOWN: some slot of its cluster has no primary

	conditionCount
)

// pressure is what faults have done to a server. It outlasts a restart.
type pressure struct {
	conditions  [conditionCount]int // how many faults keep up each
	expiryDelay time.Duration
}

// Refuse puts the server in a condition for a time.
func (m *Machine) Refuse(condition Condition, d time.Duration) {
	m.pressure.conditions[condition]++
	m.world.At(m.world.Now()+d, func() { m.pressure.conditions[condition]-- })
}

func (s *server) under(condition Condition) bool { return s.pressure.conditions[condition] > 0 }

const errOutOfMemory = "OOM command not allowed when used memory > 'maxmemory'."

var valkeyAllowsBusy = strings.Fields(`select client|caching client|getname client|id client|no-evict client|no-touch
	client|setinfo client|setname`)

// underPressure returns the error with which a condition refuses a command, or "".
func (c *conn) underPressure(cmd *command) string {
	s := c.server
	if c.port == nil || cmd.name == "psync" || cmd.name == "sentinel" {
		return ""
	}
	grows, needsData := cmd.grows(c.version()), !cmd.spec.flagged("loading")
	writes := cmd.is(flagWrite)
	if t := c.transaction; t != nil && cmd.name == "exec" {
		for _, q := range t.queue {
			writes = writes || q.cmd.is(flagWrite)
			grows, needsData = grows || q.cmd.grows(c.version()), needsData || !q.cmd.spec.flagged("loading")
		}
	} else if t != nil && !runsInsideMulti[cmd.name] && !c.version().since(702, 702) {
		grows = true // the queue itself takes memory
	}
	switch name := either(c.version().since(never, 800), "Valkey", "Redis"); {
	case s.under(OutOfMemory) && grows:
		return errOutOfMemory
	case writes && c.writeRefusal() != "", cmd.name == "ping" && s.under(Misconf):
		return c.writeRefusal()
	case s.under(Loading) && needsData:
		return "LOADING " + name + " is loading the dataset in memory"
	case s.under(Busy) && !cmd.spec.flagged("allow_busy") &&
		!(c.version().since(never, 901) && slices.Contains(valkeyAllowsBusy, cmd.name)):
		return "BUSY " + name + " is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
	}
	return ""
}

// writeRefusal returns the error with which a condition refuses every write, or "".
func (c *conn) writeRefusal() string {
	switch name := either(c.version().since(never, 800), "Valkey", "Redis"); {
	case c.server.under(Misconf):
		return "MISCONF " + name + " is configured to save RDB snapshots, but it's currently unable to persist to disk."
	case c.server.under(NoReplicas):
		return "NOREPLICAS Not enough good replicas to write."
	}
	return ""
}

// grows reports whether a command is refused when memory is full.
func (cmd *command) grows(v Version) bool {
	return cmd.spec.flagged("denyoom") && (cmd.is(flagWrite) || v.since(808, never)) // SUBSCRIBE is the latter
}

// Evict deletes the keys that match a glob pattern and have a time to live, as the volatile-* policies do under memory
// pressure. It reports whether there was one. Each is observed as a DEL of connection 0.
func (m *Machine) Evict(pattern string) bool {
	if m.node.Crashed() || m.follows() {
		return false
	}
	return m.evict(pattern)
}

func (s *server) evict(pattern string) (evicted bool) {
	s.tick()
	c := s.newConn(0, nil)
	for _, k := range s.allKeys() {
		if s.db(k.db).TTL(k.key) != 0 && globMatches(pattern, k.key) {
			c.db, evicted = k.db, true
			s.life.evictions++
			c.event("evicted")
			c.execute([]string{"DEL", k.key})
		}
	}
	s.settle()
	return evicted
}

// DelayExpiry makes the background expiry cycle lag from now on, as it does among many keys with a time to live.
// Expired keys still read as missing, but their notifications and invalidations come so much later, or when a command
// names the key.
func (m *Machine) DelayExpiry(by time.Duration) { m.pressure.expiryDelay = by }

// unnoticed is an expiry that the server has not announced yet.
type unnoticed struct {
	key    keyOf
	events []string
}

// expired announces that a key, or some of its fields, has expired.
func (s *server) expired(k keyOf, events ...string) {
	if !s.tracked {
		return
	}
	s.tell(k)
	u := &unnoticed{k, slices.Clone(events)}
	s.unnoticed = append(s.unnoticed, u)
	if s.pressure.expiryDelay == 0 {
		s.notice(u)
		return
	}
	s.config.after(s.pressure.expiryDelay, func() {
		s.notice(u)
		s.settle()
	})
}

func (s *server) notice(u *unnoticed) {
	if !slices.Contains(s.unnoticed, u) {
		return
	}
	s.unnoticed = without(s.unnoticed, u)
	for _, event := range u.events {
		s.tellEvent(u.key, event)
	}
	s.changed(u.key, nil)
}

// noticeExpiry announces the expiry of the keys that a command is about to access.
func (c *conn) noticeExpiry(cmd *command, args []string) {
	for _, u := range slices.Clone(c.server.unnoticed) {
		if u.key.db == c.db && !cmd.runsScript() && slices.Contains(keysOf(cmd, args), u.key.key) {
			c.server.notice(u)
		}
	}
}
