package goredis

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/picklock-dev/picklock/impl"
)

// resender is a client that may resend a request, and can say whether it has. The simulator's direct client is one too.
type resender interface {
	DoReportingResend(ctx context.Context, args ...any) (reply any, resent bool, err error)
}

// DoReportingResend counts how often go-redis encodes the last argument, which must be a string and not a key.
func (g Adapter) DoReportingResend(ctx context.Context, args ...any) (any, bool, error) {
	last := len(args) - 1
	counted := &countedArgument{text: args[last].(string)}
	args = slices.Clone(args)
	args[last] = counted
	reply, err := g.Do(ctx, args...)
	return reply, counted.encodings.Load() > 1, err
}

type countedArgument struct {
	text      string
	encodings atomic.Int32
}

func (a *countedArgument) String() string { return a.text }

func (a *countedArgument) MarshalBinary() ([]byte, error) {
	a.encodings.Add(1)
	return []byte(a.text), nil
}

// ResendWatcher notes whether its client has resent a request.
type ResendWatcher struct {
	Client impl.Redis
	Resent bool
}

// Do implements impl.Redis.
func (w *ResendWatcher) Do(ctx context.Context, args ...any) (any, error) {
	client, is := w.Client.(resender)
	if !is {
		return w.Client.Do(ctx, args...)
	}
	reply, resent, err := client.DoReportingResend(ctx, args...)
	w.Resent = w.Resent || resent
	return reply, err
}
