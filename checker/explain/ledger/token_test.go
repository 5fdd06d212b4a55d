package ledger

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestOwner(t *testing.T) {
	request := func(client, token, written string) evidence.Entry {
		e := evidence.Entry{Kind: evidence.Executed, Client: client}
		if e.Args = []string{"EVAL", "script", "1", "job", token}; written != "" {
			e.Changes = []evidence.Change{{Store: "redis", Key: "job", After: &evidence.Value{Data: written}}}
		}
		return e
	}
	for _, c := range []struct {
		name          string
		first, second evidence.Entry
		want          string
	}{
		{"handed over to a waiter", request("c1", "waiter", ""), request("c2", "holder", "waiter"), "c1"},
		{"a token that all clients use", request("c1", "locked", ""), request("c2", "locked", "locked"), "c2"},
		{"a value that the script made", request("c1", "waiter", ""), request("c2", "holder", "holder:7"), "c2"},
		{"a count", request("c1", "2", ""), request("c2", "holder", "2"), "c2"},
	} {
		l := Join(&history.History{}, []call{}, "job", true, &evidence.Log{Entries: []evidence.Entry{c.first, c.second}})
		if got := l.Owner(l.Entries[1].Written("job")).Client; got != c.want {
			t.Errorf("%s: the owner is %s, want %s", c.name, got, c.want)
		}
	}
}
