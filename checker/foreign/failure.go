package foreign

import (
	"fmt"
	"maps"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// In Jepsen, fail means only that a call had no effect. Whether the lock or the register refused it is in the text of
// its error, which only the history's author can interpret.
const (
	inconclusiveKey = "inconclusive"

	failedCall = "a try, a renewal or a release that fails with an error had no effect, and says nothing about " +
		"the holder; --refusal names the errors that do"
	failedCAS = "a failed cas had no effect, and says nothing about the value; " +
		"--refusal cas reads it as a comparison that failed"
	failedRenewal = "a hold ends for its client when a renewal is refused"
)

// failedWithError reports whether e would be a refusal by the lock if it had no error.
func failedWithError(e *history.Event) bool {
	return e.Type == history.Fail && e.Error != "" &&
		(e.F == history.TryAcquire || e.F == history.Release || e.F == history.Extend)
}

// isDoubtfulRenewal reports whether a renewal has returned neither a success nor a refusal.
func isDoubtfulRenewal(e *history.Event) bool {
	return e.F == history.Extend && (e.Type == history.Info || e.Type == history.Fail && e.Inconclusive)
}

// classifyFailure marks a return that failed, unless it is certainly a refusal.
func (m *importer) classifyFailure(e *entry) {
	switch {
	case e.F == history.Extend && e.Type == history.Fail && e.Error == "":
		m.assume(failedRenewal)
	case e.classified:
	case failedWithError(&e.Event):
		e.Inconclusive = true
		m.assumed.add(InconclusiveErrors, failedCall)
	case e.F == cas && e.Type == history.Fail:
		e.Inconclusive = true
		m.assumed.add(InconclusiveCAS, failedCAS)
	case e.F == cas && e.Type == history.OK && e.value.isFalse():
		e.Type = history.Fail
		m.assume(falseIsRefusal)
	}
}

// SetRefusals reads an inconclusive failure as a refusal if its error contains one of the words, or if one of them
// names its operation.
func (r *Recording) SetRefusals(words []string) {
	if len(words) == 0 {
		return
	}
	matches, left := make([]int, len(words)), map[bool]bool{} // left is by whether the call is a cas
	givenUp := map[int]bool{}
	maps.Copy(givenUp, r.givenUp)
	r.givenUp = givenUp
	for i := range r.Events {
		e := &r.Events[i]
		if (e.Type != history.Fail || !e.Inconclusive) && !isDoubtfulRenewal(e) {
			continue
		}
		for k, word := range words {
			if operationNamed(word) == e.F || strings.Contains(strings.ToLower(e.Error), strings.ToLower(word)) {
				givenUp[i] = givenUp[i] || e.Type == history.Info
				e.Type, e.Inconclusive = history.Fail, false
				matches[k]++
			}
		}
		left[e.F == cas] = left[e.F == cas] || e.Inconclusive
	}
	if !left[true] {
		r.Assumed.withdraw(InconclusiveCAS)
	}
	if !left[false] {
		r.Assumed.withdraw(InconclusiveErrors)
	}
	for k, word := range words {
		r.remark(fmt.Sprintf("--refusal %.60q makes %d of the failures refusals", word, matches[k]))
	}
}
