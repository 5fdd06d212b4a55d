package runner

import (
	"errors"
	"runtime"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/sim"
)

// Misused implements declared.ErrorSink. After a fault a client library may report a broken connection in this way, so
// the error is then only the result of its call.
func (s standIn) Misused(message, stack string) {
	if !s.run.faulted.Load() && !s.stopped() {
		sim.Proxy{Process: s.process}.Abort(lockcode.Panic, message, stack)
	}
}

// noteRuntimeError does the same for Go code that has recovered from a programming error, and returns it.
func (c *client) noteRuntimeError(err error) {
	if _, isBug := errors.AsType[runtime.Error](err); isBug {
		standIn{c}.Misused(oneLineText(err), "")
	}
}
