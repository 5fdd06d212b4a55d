package foreign

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

const (
	noLease         = "no lease is known: a hold lasts until it is released or reported lost"
	noTimes         = "no times are known: events are shown a millisecond apart, in the order of the file"
	ignoredKey      = "line %d: the unknown key %.60q is ignored"
	separateClients = "each process is a separate client"
	separateThreads = separateClients + ", although some name the same owner"
	oneLock         = "all operations without a key are on one lock, named " + DefaultLock
)

// newRecording adds the assumptions that do not depend on the format.
func newRecording(h history.History, format Format, assumed []string) *Recording {
	r := &Recording{History: h, Format: format, Object: objectOf(&h), Assumed: assumed}
	assume := func(text string, args ...any) { r.Assumed = append(r.Assumed, fmt.Sprintf(text, args...)) }
	for _, ignored := range h.Ignored {
		if ignored.Operation == "" {
			assume(ignoredKey, ignored.Line, ignored.Key)
		} else if r.Object == Lock {
			assume("line %d: the unknown operation %.60q does not affect a lock and is not checked", ignored.Line,
				ignored.Operation)
		}
	}
	if h.Header.ServerOnly {
		return r
	}
	open, owners := map[int]bool{}, map[string]int{}
	leased, shared := h.Header.Lease != 0, false
	for i := range h.Events {
		e := &h.Events[i]
		if leased = leased || e.Deadline != 0 || e.Lease > 0; !e.ByClient() {
			continue
		}
		if e.Owner != "" {
			first, known := owners[e.Owner]
			shared, owners[e.Owner] = shared || known && first != e.Process, e.Process
		}
		if e.Type == history.Invoke {
			open[e.Process] = true
		} else if !e.StandsAlone() || e.F == history.Crash {
			delete(open, e.Process)
		}
	}
	if len(open) > 0 {
		assume("%s without a return may take effect at any later time, or never", quantity.Plural(len(open), "call"))
	}
	if r.Object == Lock && !leased {
		assume(noLease)
	}
	if shared && !h.Header.OwnersAreClients {
		assume(separateThreads)
	} else if len(owners) == 0 {
		assume(separateClients)
	}
	return r
}
