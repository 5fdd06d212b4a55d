package cause

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// afterTimeout cites a request without a reply. An earlier acquire has timed out on connection 1.
func afterTimeout(conn uint64, closed time.Duration) Facts {
	h := &history.History{Header: history.Header{Opaque: true}}
	for i := range 4 {
		e := history.Event{Index: int64(i + 1), Time: time.Duration(i), Node: "c1", F: history.Acquire, Type: history.Invoke}
		if i%2 == 1 {
			e.Type = history.Fail
		}
		h.Events = append(h.Events, e)
	}
	log := &evidence.Log{Entries: []evidence.Entry{
		{Kind: evidence.Unanswered, Client: "c1", Call: 1, SentAfter: 1, Conn: 1},
		{Kind: evidence.Unanswered, Client: "c1", Call: 3, SentAfter: 3, Conn: conn, Sent: 2, Closed: closed},
	}}
	l := ledger.Join(h, []struct{ Begin, End int }{{0, 1}, {2, 3}}, "job", true, log)
	return Facts{
		Data: &Data{Ledger: l}, Clauses: []Clause{{Fact: Replied, Request: l.Entries[1], To: 3}},
	}
}

func TestFixFollowsTheFateOfTheRequest(t *testing.T) {
	for _, test := range []struct {
		name          string
		facts         Facts
		says, refused string
	}{
		{"errors/needless/acquire", afterTimeout(1, 0), "no late reply", "rival"},
		{"errors/needless/acquire", afterTimeout(2, 0), "fails or gets no reply", "rival"},
		{"stuck/asleep/no-reply", afterTimeout(2, 0), "timeout", "gives a request up"},
		{"stuck/asleep/no-reply", afterTimeout(2, 3), "gives a request up", "timeout"},
		{"overlap/unrenewed/gave-up", afterTimeout(2, 3), "Keep renewing", "timeout"},
	} {
		fix := Observed(test.facts).Fix(test.name)
		if !strings.Contains(fix, test.says) || strings.Contains(fix, test.refused) {
			t.Errorf("%s: got %q, want %q without %q", test.name, fix, test.says, test.refused)
		}
	}
}

func TestOnlyTheLeasesNumberIsInAnotherUnit(t *testing.T) {
	for ttl, want := range map[time.Duration]bool{
		30 * time.Millisecond: true, 30_000 * time.Second: true, 30_000_000 * time.Second: true,
		30 * time.Second: false, 12 * time.Hour: false, 24 * time.Hour: false,
	} {
		if got := isInOtherUnit(ttl, 30*time.Second); got != want {
			t.Errorf("a TTL of %v for a lease of 30s: %t", ttl, got)
		}
	}
}
