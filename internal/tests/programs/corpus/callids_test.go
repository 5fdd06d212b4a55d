package corpus

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
)

// checkCallIDs expects a history without call IDs, as earlier releases wrote it, to get those that the run recorded.
func checkCallIDs(t *testing.T, res *result) {
	t.Helper()
	if res.crash != nil {
		return
	}
	recorded := res.Timeline.Events
	old := &history.History{Header: res.Timeline.Header, Events: slices.Clone(recorded)}
	for i := range old.Events {
		old.Events[i].CallID = 0
	}
	for i, e := range old.WithCallIDs().Events {
		// No release that lacked call IDs tied a request to ZooKeeper to its call.
		if (e.ByClient() || e.Call != 0) && e.CallID != recorded[i].CallID {
			t.Fatalf("event %d gets the call %d, and was recorded with %d", e.Index, e.CallID, recorded[i].CallID)
		}
	}
}
