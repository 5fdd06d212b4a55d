package session

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestTrackerFollowsTheWire(t *testing.T) {
	clock := clockwork.NewFakeClock()
	start, l := clock.Now(), NewTracker(clock)
	frame := func(fields ...int32) []byte {
		data, _ := binary.Append(nil, binary.BigEndian, append([]int32{int32(4 * len(fields))}, fields...))
		return data
	}
	ask := func(c *conn, op int32) { // takes a second
		eachFrame(frame(1, op), c.request)
		clock.Advance(time.Second)
	}
	answer := func(c *conn, fields ...int32) {
		for _, b := range frame(fields...) {
			c.in = eachFrame(append(c.in, b), c.reply)
		}
	}
	connect := func(timeout, session int32) *conn {
		c := &conn{tracker: l}
		ask(c, 0)
		answer(c, 0, timeout, 0, session)
		return c
	}
	half := func(timeout time.Duration) time.Duration { return timeout / 2 }
	want := func(second time.Duration, why string) {
		t.Helper()
		if until := l.Until(half); until.Sub(start) != (second+2)*time.Second {
			t.Errorf("%s: the session lasts until %v", why, until.Sub(start))
		}
	}
	first := connect(4000, 1)
	want(0, "the granted timeout counts from the request")
	ask(first, 11)
	ask(first, 11)
	answer(first, -1, 0, 0, 0)
	want(0, "a watch event answers nothing")
	answer(first, 1, 0, 0, 0)
	want(1, "the oldest request is answered")
	second := connect(4000, 2)
	want(1, "the earlier of two sessions counts")
	first.closed = true
	connect(0, 0)
	want(1, "a refused handshake renews nothing")
	connect(4000, 3)
	want(3, "a new session replaces the disconnected one")
	ask(second, -11)
	want(5, "a closed session no longer counts")
	if l.Unused(3) {
		t.Error("a session is unused although none has created a node")
	}
	ask(connect(4000, 4), 1)
	if !l.Unused(3) || l.Unused(4) || l.Unused(1) {
		t.Errorf("unused: idle %t, creating %t, forgotten %t", l.Unused(3), l.Unused(4), l.Unused(1))
	}
	want(7, "a session that creates nodes is the lock's, and the idle one is not")
}
