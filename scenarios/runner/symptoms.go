package runner

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
)

// symptom is a way to fail a probe. Its text continues a sentence that begins with the client's name.
type symptom struct{ probe, text string }

const inTheWay = "the next client waited %s for what was left behind"

var (
	neverReturned     = symptom{history.ProbeReturn, "made a call that never returned"}
	failedToAcquire   = symptom{history.ProbeAcquire, "could not acquire the free lock"}
	emptyHold         = symptom{history.ProbeAcquire, "acquired a hold that was over at once"}
	failedToGetPermit = symptom{history.ProbeAcquire, "could not acquire a free permit"}
	failedToQuery     = symptom{history.ProbeAcquire, "could not query the lock"}
	refusedFreeLock   = symptom{history.ProbeTry, "was refused although nobody else wanted the lock"}
	failedToRelease   = symptom{history.ProbeRelease, "could not release a valid hold"}
	leftByRelease     = symptom{history.ProbeLeftover, "released without an error, but " + inTheWay}
	leftByRefusal     = symptom{history.ProbeRefusal, "was refused, but " + inTheWay}
	replacedByRefusal = symptom{history.ProbeClobber, "was refused and overwrote the holder's data, so " + inTheWay}
	wrongDuringHold   = symptom{history.ProbeQuery, "was told %t by %s during its hold"}
	wrongAfterRelease = symptom{history.ProbeQuery, "was told %t by %s after its release"}
	heldAfterFailure  = symptom{history.ProbeQuery, "was told true by IsHeld after its acquire had failed"}
	failedToExtend    = symptom{history.ProbeExtend, "could not extend a valid hold"}
	notExtended       = symptom{history.ProbeExtend, "extended its hold without an error, but the deadline did not move"}
	permitMissing     = symptom{history.ProbePermits, "could not get a permit while %d of %d were held"}
	overlapped        = symptom{history.ProbeExclusion, "held the lock, and another client acquired it too"}
	overlappedLate    = symptom{history.ProbeRenewal, overlapped.text}
	notRenewed        = symptom{history.ProbeRenewal, "lost its hold for want of renewal"}
	tokenFell         = symptom{history.ProbeToken, "got token %d and, after the lock had been unused for %s, token %d"}
)

// describe is nil if there is no failure.
func (f *failure) describe(recorded bool) *judge.Failure {
	if f == nil {
		return nil
	}
	described := &judge.Failure{Node: f.by.node.Name(), Probe: f.symptom.probe, Text: f.String()}
	if recorded {
		described.Call = f.call.Index
	}
	return described
}

func (f *failure) String() string {
	var words []any
	for _, detail := range f.details {
		if length, is := detail.(time.Duration); is {
			detail = quantity.Length(length)
		}
		words = append(words, detail)
	}
	text := fmt.Sprintf(f.symptom.text, words...)
	if f.err != nil {
		text += ": " + oneLineText(f.err)
	}
	return text
}
