package cause

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestEarlierSession(t *testing.T) {
	request := func(client string, session int64, at time.Duration) evidence.Entry {
		return evidence.Entry{Kind: evidence.Executed, Client: client, Session: session, Time: at * time.Second}
	}
	expiry := func(session int64, at time.Duration, nodes ...string) evidence.Entry {
		e := evidence.Entry{Kind: evidence.Expired, Client: "c1", Session: session, Time: at * time.Second}
		for _, node := range nodes {
			e.Changes = append(e.Changes, evidence.Change{Key: node, Before: &evidence.Value{Ephemeral: true}})
		}
		return e
	}
	grant := &history.Event{Node: "c1", Time: 5 * time.Second}
	for name, c := range map[string]struct {
		entries   []evidence.Entry
		explained bool
	}{
		"adopted node":          {[]evidence.Entry{request("c1", 1, 1), request("c1", 2, 4), expiry(1, 8, "/job/a")}, true},
		"one session":           {[]evidence.Entry{request("c1", 1, 1), request("c2", 2, 4), expiry(1, 8, "/job/a")}, false},
		"new during the hold":   {[]evidence.Entry{request("c1", 1, 1), request("c1", 2, 6), expiry(1, 8, "/job/a")}, false},
		"gone before the grant": {[]evidence.Entry{request("c1", 2, 2), expiry(1, 3, "/job/a"), request("c1", 2, 4)}, false},
		"a later session":       {[]evidence.Entry{request("c1", 1, 1), request("c1", 2, 6), expiry(2, 8, "/job/a")}, false},
		"without a node":        {[]evidence.Entry{request("c1", 1, 1), request("c1", 2, 4), expiry(1, 8)}, false},
		"after the overlap":     {[]evidence.Entry{request("c1", 1, 1), request("c1", 2, 4), expiry(1, 10, "/job/a")}, false},
	} {
		var entries []*ledger.Entry
		for i := range c.entries {
			entries = append(entries, &ledger.Entry{Entry: &c.entries[i]})
		}
		expiry, node := earlierSession(entries, grant, 9*time.Second)
		if (node == "/job/a") != c.explained || (expiry != nil) != c.explained {
			t.Errorf("%s: the node is %q", name, node)
		}
	}
}
