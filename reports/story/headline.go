package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// labels say in a few words what each kind of violation is.
var labels = map[string]string{
	findings.KindOverlap:            "Two holders at once",
	findings.KindTwoLeaders:         "Two leaders at once",
	findings.KindGrantOverlap:       "Granted twice by the server",
	findings.KindUngranted:          "Acquired without a grant",
	findings.KindIllegalAcquire:     "Acquired while it was held",
	findings.KindIllegalRefusal:     "Refused while it was free",
	findings.KindIllegalQuery:       "A query gave a wrong answer",
	findings.KindIllegalRelease:     "Released by a client that did not hold it",
	findings.KindIllegalDenial:      "The owner's release was refused",
	findings.KindForeignRelease:     "A release freed another client's lock",
	findings.KindReleaseWithoutHold: "A release without a hold succeeded",
	findings.KindHolderRefused:      "A holder could not release",
	findings.KindLossUntold:         "A lost lock was not reported",
	findings.KindNeedlessError:      "An unprovoked error",
	findings.KindNotRenewed:         "A hold ended early",
	findings.KindWrongCount:         "Client and server disagree on the hold count",
	findings.KindFreedInside:        "An inner release freed the lock",
	findings.KindEarlyGrant:         "Granted before the lease expired",
	findings.KindLateWrite:          "A write after the lease expired",
	findings.KindStaleWrite:         "A write by a former holder",
	findings.KindWriteWithoutHold:   "A write without the lock",
	findings.KindTokenAccepted:      "A write with a stale token was accepted",
	findings.KindTokenFell:          "A fencing token decreased",
	findings.KindTokenReused:        "A fencing token was issued twice",
	findings.KindTokenChanged:       "A token changed inside one hold",
	findings.KindTokenUnknown:       "A write with a token that was never issued",
	findings.KindFalseRefusal:       "Refused without contention",
	findings.KindPhantomEffect:      "A refused acquire took effect",
	findings.KindClobbered:          "An unexpired lock was overwritten",
	findings.KindOvertaken:          "A waiter was overtaken",
	findings.KindStuck:              "The lock is stuck",
	findings.KindOrphan:             "A lock was leaked",
	findings.KindRemains:            "An expired lock is never deleted",
	findings.KindPending:            "A call takes too long",
	findings.KindStarvation:         "A waiter starves",
	findings.KindErrors:             "A client gets nothing but errors",
	findings.KindSessionRemains:     "A lock outlived its session",

	findings.KindNotExtended:     "A hold was not extended",
	findings.KindUnrecovered:     "The lock has not recovered",
	findings.KindLossUnsignalled: "A loss was not signalled",
	findings.KindForeignRenewal:  "A former holder renewed its successor's key",
	findings.KindLostExtended:    "A lost hold was extended",
	findings.KindBlocked:         "A waiter was kept out without a conflict",
	findings.KindKeyOrder:        "Keys were acquired in opposite orders",

	findings.KindReleasedEarly:   "The work ran without the lock",
	findings.KindLeftBehind:      "The lock was left behind",
	findings.KindSkippedPeriod:   "A period had no work",
	findings.KindRepeated:        "The work was done twice in one period",
	findings.KindBrokenInvariant: "The invariant does not hold",
	findings.KindNoWork:          "The work is not done any more",
	findings.KindTurns:           "Two leaders take turns",
	findings.KindLeaderChanged:   "The leader changed without a fault",
	findings.KindDutyAfterStop:   "A stopped loop did the duty",
	findings.KindNoDuty:          "Nobody leads",

	findings.KindLeftover:       "Something was left behind",
	findings.KindEndlessRenewal: "A renewal does not end",
	findings.KindNeedlessWait:   "A needless wait",
	findings.KindStoppedWork:    "Long work can never finish",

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
	if v.Kind == findings.KindOverlap && len(v.Processes) > 2 {
		label = "Too many holders"
	}
	if v.Kind == findings.KindLeaderChanged && slices.ContainsFunc(h.Events, func(e history.Event) bool {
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
