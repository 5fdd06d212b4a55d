package redis

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"
)

// journal keeps the recent writes one by one, as an append-only file does. Its size is bounded: when the current
// generation is full, a checkpoint starts a new one and the previous one is dropped.
type journal struct {
	previous, current *generation
	began             time.Time // the first write
	synced            time.Time // WAITAOF has confirmed the writes up to here
}

type generation struct {
	checkpoint []byte    // the dump that it starts from; nil for an empty server
	at         time.Time // of the checkpoint
	writes     []byte    // each is the wall time in 8 bytes, the database in 1, and the request
}

// generationSize is the least amount of writes, in bytes, that a server can roll back.
const generationSize = 4 << 20

// KeepJournal makes RollBack possible. It is to be called while the server is empty.
func (s *server) KeepJournal() { s.journal = &journal{current: &generation{}} }

// record adds a write to the journal, if there is one.
func (c *conn) record(args []string) {
	j := c.server.journal
	if j == nil {
		return
	}
	now, replies := c.server.config.now(), c.out
	if j.began.IsZero() {
		j.began = now
	}
	c.out = append(binary.BigEndian.AppendUint64(j.current.writes, uint64(now.UnixNano())), byte(c.db))
	c.writeRequest(args...)
	j.current.writes, c.out = c.out, replies
}

// checkpoint starts a new generation if the current one is full. It is called between commands.
func (s *server) checkpoint() {
	j := s.journal
	if j == nil || len(j.current.writes) < max(generationSize, len(j.current.checkpoint)) {
		return
	}
	j.previous, j.current = j.current, &generation{checkpoint: s.dump(), at: s.config.now()}
	s.isSeeded = false // a replay from here draws the same
	if len(s.streams.byHandle) > 0 || slices.ContainsFunc(s.conns, func(c *conn) bool { return len(c.watched) > 0 }) {
		return
	}
	// The store keeps a version for every key that ever existed. Only a new store frees them.
	fresh := newServer(config{now: s.config.now, version: s.config.version})
	fresh.restore(j.current.checkpoint)
	s.store, s.table, s.dbs, s.clock = fresh.store, fresh.table, fresh.dbs, fresh.clock
}

// RollBack restarts the server as it was so long ago: later writes are lost, as when a machine fails whose file is
// flushed now and then, unless WAITAOF has confirmed them. Earlier writes are executed again, each at its time, so that
// keys expire when they would have. It reports whether the journal reaches back that far.
func (s *server) RollBack(d time.Duration) bool {
	j := s.journal
	if j == nil {
		return false
	}
	now, hook := s.config.now, s.config.onCommand
	lost := now().Add(-d)
	if j.synced.After(lost) {
		lost = j.synced
	}
	switch {
	case !j.current.at.After(lost):
	case j.previous != nil && !j.previous.at.After(lost):
		j.previous, j.current = nil, j.previous
	case j.began.After(lost):
		*j = journal{current: &generation{}}
	default:
		s.unsupported(fmt.Sprintf("a rollback by %v: it keeps the last %d MiB of writes", d, generationSize>>20))
		return false
	}
	s.journal, s.config.onCommand = nil, nil
	s.Restart(true)
	s.replay(j.current, lost)
	s.journal, s.config.now, s.config.onCommand = j, now, hook
	s.tick()
	return true
}

// replay executes a generation up to a time and removes the later writes from it.
func (s *server) replay(g *generation, until time.Time) {
	s.restore(g.checkpoint)
	c := s.newConn(0, nil)
	c.executing = true // a blocking command is recorded again when it is served
	s.isSeeded = false
	rest := g.writes
	for g.writes = nil; len(rest) > 0; {
		entry, at := rest, time.Unix(0, int64(binary.BigEndian.Uint64(rest)))
		c.db, c.out, rest = int(rest[8]), c.out[:0], rest[9:]
		args, err := nextRequest(&rest)
		if err != nil {
			s.unsupported("a rollback over a write that exceeds the size of a request")
			return
		}
		if cmd, _ := lookup(args); !at.After(until) {
			g.writes = append(g.writes, entry[:len(entry)-len(rest)]...)
			s.config.now = func() time.Time { return at }
			s.tick()
			c.perform(cmd, args)
		}
	}
}
