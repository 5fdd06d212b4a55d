package corpus

import (
	"context"
	"sync"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// sharedMap is a handler whose calls note their locks in a map of the process. Its bug is a missing mutex.
var sharedMap = &design{name: "job-shared-map", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{
		Lease: jobLease, Longest: jobLease / 10, Concurrent: true,
		Calls: []picklock.Call{{Entry: "pay", Inputs: []string{"A-1"}}, {Entry: "pay", Inputs: []string{"A-2"}}},
	}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		s, holds := &shop{m: m, db: m.Redis()}, map[string]bool{}
		var mu sync.Mutex
		note := func(order string, held bool) {
			if bug != "unguarded" {
				mu.Lock()
				defer mu.Unlock()
			}
			holds[order] = held
		}
		return func(ctx context.Context) error {
			order := picklock.CallOf(ctx).Inputs[0]
			return s.locked(ctx, order, func() error {
				note(order, true)
				defer note(order, false)
				return m.Work(ctx)
			})
		}, nil
	}
	return job.Entry(name)
}}
