package redis

import (
	"strings"
	"testing"
	"time"
)

// TestRollBack goes back over plain writes, a script, a transaction and a key that expires.
func TestRollBack(t *testing.T) {
	b := newBench(t, config{})
	if b.server.RollBack(0) {
		t.Error("rolled back without a journal")
	}
	b.conn = b.server.connect(2, &recorder{})
	b.server.KeepJournal()
	b.want("SET a 1", "OK")
	b.want("SET short x PX 500", "OK")
	b.clock.move(300 * time.Millisecond)
	b.want(`EVAL "redis.call('INCR', 'a'); redis.call('HSET', 'h', 'f', 'v'); return redis.call('RPUSH', 'l', 'x')" 0`, 1)
	b.want("SET stay y PX 1000", "OK")
	b.clock.move(400 * time.Millisecond) // short is over by now
	b.want("MULTI", "OK")
	b.want("INCR a", "QUEUED")
	b.want("DEL h", "QUEUED")
	b.do("EXEC")
	b.want("GET a", "3")
	b.clock.move(100 * time.Millisecond)

	for _, test := range []struct {
		by   time.Duration
		a, h any
	}{
		{by: 50 * time.Millisecond, a: "3", h: nil},
		{by: 200 * time.Millisecond, a: "2", h: "v"}, // before the transaction
		{by: 100 * time.Millisecond, a: "2", h: "v"}, // what is lost stays lost
		{by: 600 * time.Millisecond, a: "1", h: nil}, // before the script
		{by: time.Hour, a: nil, h: nil},
	} {
		if !b.server.RollBack(test.by) {
			t.Fatal("not rolled back")
		}
		b.conn = b.server.connect(3, &recorder{})
		b.want("GET a", test.a)
		b.want("HGET h f", test.h)
		b.want("GET short", nil)
		if test.a == "2" {
			b.want("PTTL stay", 500)
			b.want("LLEN l", 1)
		}
	}
}

// TestRollBackIsSilent tells nobody of the writes that are executed once more.
func TestRollBackIsSilent(t *testing.T) {
	told := 0
	b := newBench(t, config{onCommand: func(Executed) { told++ }})
	b.server.KeepJournal()
	b.want("INCR n", 1)
	b.server.RollBack(0)
	if told != 1 {
		t.Errorf("told of %d commands, want 1", told)
	}
	b.conn = b.server.connect(2, &recorder{})
	b.want("INCR n", 2)
	if told != 2 {
		t.Errorf("told of %d commands, want 2", told)
	}
}

// TestRollBackOfWait goes back over a client that waited for a list, and over what was drawn at random. The list must
// not give again what it gave then, and nobody waits any more.
func TestRollBackOfWait(t *testing.T) {
	b := newBench(t, config{})
	b.server.KeepJournal()
	b.conn.Command([]string{"BLPOP", "l", "0"})
	b.conn = b.server.connect(2, &recorder{})
	b.want("RPUSH l x", 1)
	b.want("SADD s a b c d e f g h", 8)
	b.do("SPOP s 6")
	left := b.do("SMEMBERS s")
	b.do("MULTI")
	b.do("BLPOP l 0")
	b.do("EXEC")

	b.server.RollBack(0)
	b.conn = b.server.connect(3, &recorder{})
	b.want("LLEN l", 0)
	b.want("SMEMBERS s", left)
	b.want("RPUSH l y", 1)
	b.want("LLEN l", 1)
}

// TestJournalIsBounded writes three generations, and rolls back within, beyond and to the start.
func TestJournalIsBounded(t *testing.T) {
	var reported []string
	b := newBench(t, config{onUnsupported: func(feature string) { reported = append(reported, feature) }})
	b.server.KeepJournal()
	b.want("SET lock a EX 1000", "OK")
	b.want("HSETEX h EX 500 FIELDS 1 f v", 1)
	b.want(`FUNCTION LOAD "#!lua name=l\nredis.register_function('f', function() return 7 end)"`, "l")
	filler := strings.Repeat("x", generationSize/100)
	for range 350 {
		b.clock.move(time.Second)
		b.conn.Command([]string{"SET", "filler", filler})
		b.do("INCR n")
	}
	if j := b.server.journal; len(j.previous.writes)+len(j.current.writes) > 2*generationSize {
		t.Error("the journal holds more than two generations")
	}
	b.want("TTL lock", 650)
	if b.server.RollBack(200*time.Second) || len(reported) != 1 {
		t.Errorf("a rollback beyond the journal was reported as %q", reported)
	}
	b.server.RollBack(100 * time.Second)
	b.conn = b.server.connect(2, &recorder{})
	b.want("GET n", "250")
	b.want("TTL lock", 650)
	b.want("HTTL h FIELDS 1 f", []any{int64(150)})
	b.want("FCALL f 0", 7)
	b.server.RollBack(time.Hour)
	b.conn = b.server.connect(3, &recorder{})
	b.want("DBSIZE", 0)
}

func TestRollBackKeepsFlushedWrites(t *testing.T) {
	b := newBench(t, config{})
	b.server.KeepJournal()
	b.want("INCR n", 1)
	b.want("WAITAOF 1 0 0", []any{int64(1), int64(0)})
	b.clock.move(time.Millisecond)
	b.want("INCR n", 2)
	b.server.RollBack(time.Second)
	b.conn = b.server.connect(2, &recorder{})
	b.want("GET n", "1")
}
