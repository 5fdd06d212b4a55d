package runner

import (
	"cmp"
	"context"

	"github.com/picklock-dev/picklock/sim"
)

// workRelay does the first work of a concurrent call on another goroutine, for the sake of the race detector.
//
// Say a call notes its token in a map and then works, while a second call of its process writes to that map. To enter
// the work, the first would synchronize with the engine, and the engine later wakes the second. That would order the
// two writes, and hide the race.
type workRelay struct {
	request  chan (<-chan struct{}) // takes the Done of the work's context
	finished chan struct{}
	result   error
}

// startWorkRelay gives a call its relay, if that is of use. stop must be called when the call returns.
func (c *client) startWorkRelay(ctx context.Context, call *functionCall) (stop func()) {
	r := c.run
	if !sim.DetectsRaces || !r.policy.options.Concurrent || r.entry.Guest || r.setup.Trace == sim.Full {
		return func() {} // a full trace needs the caller's own stack
	}
	relay := &workRelay{request: make(chan (<-chan struct{})), finished: make(chan struct{}), result: context.Canceled}
	returned := make(chan struct{})
	call.relay = relay
	go func() {
		defer close(relay.finished)
		// ranked: a request is sent only while this waits
		select {
		case done := <-relay.request:
			relay.result = standIn{c}.doWork(relayedContext{context.WithoutCancel(ctx), done}, call)
		case <-returned:
		case <-c.process.Context().Done():
		}
	}()
	return func() { close(returned) }
}

// try waits for the work. It reports false if there is no relay, or that has been used.
func (w *workRelay) try(ctx context.Context, on *sim.Process) (taken bool, result error) {
	if w == nil {
		return false, nil
	}
	done := ctx.Done()
	sim.Proxy{Process: on}.Unordered(func() {
		select {
		case w.request <- done:
			taken = true
			<-w.finished
		default:
		}
	})
	if !taken {
		return false, nil
	}
	<-w.finished                      // again, so that the race detector sees it
	if w.result == context.Canceled { //nolint:errorlint // it is that of relayedContext
		return true, cmp.Or(ctx.Err(), w.result)
	}
	return true, w.result
}

// relayedContext ends with the caller's context, whose memory the relay must not read.
type relayedContext struct {
	context.Context

	done <-chan struct{}
}

func (c relayedContext) Done() <-chan struct{} { return c.done }

func (c relayedContext) Err() error {
	select {
	case <-c.done:
		return context.Canceled
	default:
		return nil
	}
}
