package runner

import (
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
)

// bareExpiry reads a value of redis/getset-classic, which is nothing but an expiry time. The random tokens of the other
// built-in locks are too long to parse.
func bareExpiry(value string) (millis int64, is bool) {
	if len(value) > len("-9223372036854775808") {
		return 0, false
	}
	millis, err := strconv.ParseInt(value, 10, 64)
	return millis, err == nil
}

// decodeExpiry returns the record of a bare expiry time that a client has written, or nil for any other value.
//
// Such a value names no owner, so it belongs to the client whose write won. The GETSET of a loser replaces an unexpired
// value: it moves the winner's expiry time and leaves the owner as it was.
func (s *storedRecord) decodeExpiry(value string, by *client) *history.Record {
	expires, is := bareExpiry(value)
	owner := s.recorder.tokens[value]
	if !is || s.opaque {
		return nil
	}
	if by != nil && value != s.value {
		owner = by
		if s.clientJudges(s.value) && s.record.Expires >= by.node.Wall().UnixMilli() {
			owner = s.recorder.tokens[s.value]
		}
		s.recorder.tokens[value] = owner
	}
	if owner == nil {
		return nil
	}
	record := &history.Record{Owner: owner.identity, Count: 1, Expires: expires}
	s.readClock(record, value, by)
	return record
}

// readClock sets the reading of the clock that decides whether a record has expired when a client, or nil, touches it.
func (s *storedRecord) readClock(record *history.Record, value string, by *client) {
	judge := s.judge(value, by)
	if record.Now = judge.Wall().UnixMilli(); s.clientJudges(value) {
		record.Judge = judge.Name()
	}
}

// clientJudges reports whether clients check a value against their own clocks.
func (s *storedRecord) clientJudges(value string) bool {
	_, is := bareExpiry(value)
	return (is || s.recorder.localClocks) && !s.opaque && s.recorder.tokens[value] != nil
}
