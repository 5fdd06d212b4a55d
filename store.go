package picklock

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/base/declared"
)

// Store stands in for the database of a [Job]. It is common to all machines, empty at the start of a run, and never
// fails. Each access takes a round trip, and is a step at which other calls can come in between.
//
// A missing key has the value "". The context says which call makes the access; its end cancels nothing.
type Store struct{ standIn declared.StandIn }

// Store returns the machine's connection to the store.
func (m *Machine) Store() *Store { return &Store{m.standIn("Store", "Job")} }

// Get reads a key.
func (s *Store) Get(ctx context.Context, key string) string {
	return s.standIn.Store(ctx, declared.Access{Command: declared.Get, Key: key})
}

// GetLagging reads the value that a key had some time ago, as a replica or a search index would return it.
func (s *Store) GetLagging(ctx context.Context, key string, lag time.Duration) string {
	return s.standIn.Store(ctx, declared.Access{Command: declared.Get, Key: key, Lag: lag})
}

// Put writes a key.
func (s *Store) Put(ctx context.Context, key, value string) {
	s.standIn.Store(ctx, declared.Access{Command: declared.Put, Key: key, Value: value})
}

// CompareAndSwap writes a key if it has the old value, and reports whether it had.
func (s *Store) CompareAndSwap(ctx context.Context, key, old, value string) bool {
	return s.standIn.Store(ctx, declared.Access{Command: declared.Swap, Key: key, Value: value, Expected: old}) == old
}

// Update changes a key atomically, and returns its new value. change is called again if another call came in between.
func (s *Store) Update(ctx context.Context, key string, change func(old string) string) string {
	for {
		old := s.Get(ctx, key)
		if value := change(old); value == old || s.CompareAndSwap(ctx, key, old, value) {
			return value
		}
	}
}
