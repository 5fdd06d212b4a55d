package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// labels say in a few words what each kind of violation is.
var labels = map[string]string{
	checker.KindOverlap:            "Two holders at once",
	checker.KindTwoLeaders:         "Two leaders at once",
	checker.KindGrantOverlap:       "Granted twice by the server",
	checker.KindUngranted:          "Acquired without a grant",
	checker.KindIllegalAcquire:     "Acquired while it was held",
	checker.KindIllegalRefusal:     "Refused while it was free",
	checker.KindIllegalQuery:       "A query gave a wrong answer",
	checker.KindIllegalRelease:     "Released by a client that did not hold it",
	checker.KindIllegalDenial:      "The owner's release was refused",
	checker.KindForeignRelease:     "A release freed another client's lock",
	checker.KindReleaseWithoutHold: "A release without a hold succeeded",
	checker.KindHolderRefused:      "A holder could not release",
	checker.KindLossUntold:         "A lost lock was not reported",
	checker.KindNeedlessError:      "An unprovoked error",
	checker.KindNotRenewed:         "A hold was not renewed",
	checker.KindWrongCount:         "Client and server disagree on the hold count",
	checker.KindFreedInside:        "An inner release freed the lock",
	checker.KindEarlyGrant:         "Granted before the lease expired",
	checker.KindLateWrite:          "A write after the lease expired",
	checker.KindStaleWrite:         "A write by a former holder",
	checker.KindWriteWithoutHold:   "A write without the lock",
	checker.KindTokenAccepted:      "A write with a stale token was accepted",
	checker.KindTokenFell:          "A fencing token decreased",
	checker.KindTokenReused:        "A fencing token was issued twice",
	checker.KindTokenChanged:       "A token changed inside one hold",
	checker.KindTokenUnknown:       "A write with a token that was never issued",
	checker.KindFalseRefusal:       "Refused without contention",
	checker.KindPhantomEffect:      "A refused acquire took effect",
	checker.KindClobbered:          "An unexpired lock was overwritten",
	checker.KindOvertaken:          "A waiter was overtaken",
	checker.KindStuck:              "The lock is stuck",
	checker.KindOrphan:             "A lock was leaked",
	checker.KindRemains:            "An expired lock is never deleted",
	checker.KindPending:            "A call takes too long",
	checker.KindStarvation:         "A waiter starves",
	checker.KindErrors:             "A client gets nothing but errors",
	checker.KindSessionRemains:     "A lock outlived its session",

	checker.KindNotExtended:     "A hold was not extended",
	checker.KindUnrecovered:     "The lock has not recovered",
	checker.KindLossUnsignalled: "A loss was not signalled",
	checker.KindForeignRenewal:  "A former holder renewed its successor's key",
	checker.KindLostExtended:    "A lost hold was extended",
	checker.KindBlocked:         "A waiter was kept out without a conflict",
	checker.KindKeyOrder:        "Keys were acquired in opposite orders",

	checker.KindReleasedEarly:   "The work ran without the lock",
	checker.KindLeftBehind:      "The lock was left behind",
	checker.KindSkippedPeriod:   "A period had no work",
	checker.KindRepeated:        "The work was done twice in one period",
	checker.KindBrokenInvariant: "The invariant does not hold",
	checker.KindNoWork:          "The work is not done any more",
	checker.KindTurns:           "Two leaders take turns",
	checker.KindLeaderChanged:   "The leader changed without a fault",
	checker.KindDutyAfterStop:   "A stopped loop did the duty",
	checker.KindNoDuty:          "Nobody leads",

	checker.KindLeftover:     "Something was left behind",
	checker.KindNeedlessWait: "A needless wait",
	checker.KindStoppedWork:  "Long work can never finish",

	lockcode.Panic:     "The lock's code failed",
	lockcode.Exit:      "The lock's code failed",
	lockcode.Assertion: "An assertion failed",
	lockcode.Deadlock:  "A call never returns",
	lockcode.Spin:      "The lock's code failed",
}

// Label says in a few words what a kind of violation is.
func Label(kind string) string { return cmp.Or(labels[kind], "Violated") }

// headline says what was violated.
func headline(h *history.History, v checker.Violation) string {
	label := cmp.Or(voiceOf(&h.Header).labels[v.Kind], Label(v.Kind))
	if v.Kind == checker.KindOverlap && len(v.Processes) > 2 {
		label = "Too many holders"
	}
	if v.Kind == checker.KindLeaderChanged && slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.F == history.FaultApplied && e.Time < v.From
	}) {
		label = "The machines do not settle on one leader after a fault"
	}
	return label + ": " + strings.TrimSuffix(v.Text, ".") + "."
}

// inSeconds writes the durations in a text as the steps do.
func inSeconds(text string) string {
	words := strings.Fields(text)
	for i, word := range words {
		bare := strings.TrimRight(word, ".,;:)")
		if d, err := time.ParseDuration(bare); err == nil && strings.HasSuffix(bare, "s") {
			words[i] = quantity.Length(d) + word[len(bare):]
		}
	}
	return strings.Join(words, " ")
}
