package cause

import (
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// In these defects, the lock's own code fails.
var (
	CodePanicAcquire = define(Kind{
		Name:         "code/panic/acquire",
		About:        "an acquire has a fatal error",
		needs:        when(has(Aborted, as(lockcode.Panic), by(ledger.Acquire))),
		FixedInPlace: true,
		Repair:       handleFatalError,
	})
	handleFatalError = &Repair{
		id: "code/panic/*",
		steps: only("Correct the code at the cited line. If its error is a failed request or an expected result, such as " +
			"a refusal, handle it there and return it to the caller. Do that in timers and background tasks too."),
		Why: "Any request can fail or find its key gone, and an error that nothing handles ends the process.",
	}

	CodePanicRelease = define(Kind{
		Name:         "code/panic/release",
		About:        "a release has a fatal error",
		needs:        when(has(Aborted, as(lockcode.Panic), by(ledger.Release))),
		FixedInPlace: true,
		Repair:       handleFatalError,
	})

	CodePanicExtend = define(Kind{
		Name:         "code/panic/extend",
		About:        "Extend has a fatal error",
		needs:        when(has(Aborted, as(lockcode.Panic), by(ledger.Renewal))),
		FixedInPlace: true,
		Repair:       handleFatalError,
	})

	CodePanicOther = define(Kind{
		Name:         "code/panic/other",
		About:        "the lock has a fatal error",
		aboutWork:    "the [subject] has a fatal error",
		needs:        when(has(Aborted, as(lockcode.Panic))),
		FixedInPlace: true,
		Repair:       handleFatalError,
	})

	CodeFailedAssertion = define(Kind{
		Name:  "code/failed/assertion",
		About: "an assertion fails",
		needs: when(has(Aborted, as(lockcode.Assertion))),
		Repair: &Repair{
			steps: only("Correct the code that the assertion checks, or let the assertion allow for a hold that a fault has " +
				"ended."),
			Why: "Assertions also run under faults, which can end any hold early.",
		},
	})

	CodeFailedExit = define(Kind{
		Name:      "code/failed/exit",
		About:     "the lock exits its process",
		aboutWork: "the [subject] exits its process",
		needs:     when(has(Aborted, as(lockcode.Exit))),
		Repair:    handleFatalError,
	})

	CodeFailedDataRace = define(Kind{
		Name:  "code/failed/data-race",
		About: "the race detector reports a data race",
		needs: when(has(Aborted, as(DataRace))),
		Repair: &Repair{
			steps: only("Guard the variable in the report with a mutex, or keep it for each hold."),
			Why:   "Renewals, timers and callers run on different threads.",
		},
	})

	CodeSpinLoopNoWait = define(Kind{
		Name:  "code/spin-loop/no-wait",
		About: "the code runs without ever waiting",
		needs: when(has(Aborted, as(lockcode.Spin))),
		Repair: &Repair{
			steps: only("Sleep or block in each round of the loop, also after an error."),
			Why:   "A loop that never waits uses a whole processor, and floods the server if it sends requests.",
		},
	})

	CodeDeadlockLocal = define(Kind{
		Name:   "code/deadlock/local",
		About:  "a call waits for ever inside its own process",
		needs:  when(has(Aborted, as(lockcode.Deadlock))),
		Repair: resetLocalState,
	})

	CodeLeakedGoroutines = define(Kind{
		Name:   "code/leaked/goroutines",
		About:  "goroutines outlive their machine",
		needs:  when(has(Aborted, as(Leak))),
		Repair: endGoroutines,
	})
	endGoroutines = &Repair{
		id:    "code/leaked/goroutines",
		steps: only("End each goroutine at the release, or when its context ends."),
		Why:   "A goroutine that waits for something that cannot come any more is never freed.",
	}

	CodeFailedProcess = define(Kind{
		Name:  "code/failed/process",
		About: "the process dies or hangs",
		needs: when(has(Aborted)),
		Repair: &Repair{
			steps: only("Remove what ends or blocks the process according to its last output, such as endless recursion or a " +
				"call into native code."),
			Why: "The process left no history, so its output is the only evidence.",
		},
	})
)
