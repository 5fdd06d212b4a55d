package stepped

import (
	"slices"
	"strings"
	"sync"
	"testing/synctest"
)

// Inbox collects the requests that the goroutines of a lock send.
type Inbox[R any] struct {
	mutex    sync.Mutex
	requests []R
}

// Add can be called from any goroutine.
func (in *Inbox[R]) Add(request R) {
	in.mutex.Lock()
	defer in.mutex.Unlock()
	in.requests = append(in.requests, request)
}

// Take waits until all other goroutines are blocked, and removes their requests. Goroutines that wake in the same
// instant send in any order, so it sorts the requests by their text.
func (in *Inbox[R]) Take(text func(R) string) []R {
	synctest.Wait()
	in.mutex.Lock()
	defer in.mutex.Unlock()
	taken := in.requests
	in.requests = nil
	slices.SortStableFunc(taken, func(a, b R) int { return strings.Compare(text(a), text(b)) })
	return taken
}
