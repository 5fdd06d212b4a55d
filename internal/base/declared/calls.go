package declared

import (
	"context"
	"time"
)

// Request is what an acquire states for itself. Zero values leave that to the machine.
type Request struct {
	Keys    []string
	Lease   time.Duration
	Permits int
}

// Querier is a handle with queries. With mine it is asked whether it holds the lock, and otherwise whether
// that is taken.
type Querier interface {
	Query(ctx context.Context, mine bool) (bool, error)
}

type callerKey struct{}

// AsCaller marks the context of the code that uses a lock. The contexts of its calls derive from the result.
func AsCaller(ctx context.Context) context.Context { return context.WithValue(ctx, callerKey{}, ctx) }

// Caller returns the context of the code that makes a call, which outlasts the call; nil if it is never cancelled.
func Caller(call context.Context) context.Context {
	caller, _ := call.Value(callerKey{}).(context.Context)
	return caller
}
