package declared

import (
	"context"
	"strings"
	"time"
)

// Invocation says what a Function is called for.
type Invocation struct {
	// Words are the entry point and its inputs; nil if the job declares no calls.
	Words []string
	// Invariant asks for the job's invariant in place of a call.
	Invariant bool
	// Call is the runner's record of it.
	Call any
}

type invocationKey struct{}

// WithInvocation makes the context of a call.
func WithInvocation(ctx context.Context, i Invocation) context.Context {
	return context.WithValue(ctx, invocationKey{}, i)
}

// InvocationOf is zero for a context that derives from no call.
func InvocationOf(ctx context.Context) Invocation {
	i, _ := ctx.Value(invocationKey{}).(Invocation)
	return i
}

// Calls splits the calls of an impl.Job. A job that declares none has one, which is empty.
func Calls(list string) []string { return strings.Split(list, ",") }

// The commands of the store.
const (
	Get  = "GET"
	Put  = "PUT"
	Swap = "SWAP" // a Put if the key has the expected value
)

// Access is a request to the store.
type Access struct {
	Command, Key, Value, Expected string
	// Lag is for how long a write stays invisible to a Get.
	Lag time.Duration
}
