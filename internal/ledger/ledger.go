// Package ledger says who changed each lock key, member and node in a run.
package ledger

import "github.com/picklock-dev/picklock/internal/cause"

// The parts of a ledger.
type (
	Entry   = cause.Entry
	Version = cause.Version
	Slot    = cause.Slot
)

// Functions on requests and calls.
var (
	Verb         = cause.Verb
	Digest       = cause.Digest
	SameClient   = cause.SameClient
	Method       = cause.Method
	Waits        = cause.Waits
	FunctionName = cause.FunctionName
)
