package cause

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// explainer is how the violations of one subject are explained.
type explainer struct {
	find func(*analysis) []Clause
	// fallback lists the facts to report when find has none.
	fallback func(*analysis) []Clause
	// lasting says that a call is meant to run until it is stopped.
	lasting bool
	// exclusive says that one key has one holder, even if calls name several inputs.
	exclusive bool
	// abouts has the meanings of names that differ from those in the table.
	abouts map[string]string
}

func explainerOf(h *history.Header) explainer {
	nothing := func(*analysis) []Clause { return nil }
	return subject.Table[explainer]{
		Lock: explainer{find: (*analysis).ofLock, fallback: (*analysis).lastReplies},
		Job:  explainer{find: (*analysis).ofFunction, fallback: nothing, abouts: jobAbouts, exclusive: true},
		Loop: explainer{find: (*analysis).ofFunction, fallback: nothing, abouts: loopAbouts, lasting: true},
	}.For(subject.Of(h))
}

// worded returns a kind in the subject's words.
func (e explainer) worded(k *Kind) *Kind {
	if k == nil {
		return nil
	}
	worded := *k
	worded.About = cmp.Or(e.abouts[k.Name], k.About)
	return &worded
}

var jobAbouts, loopAbouts = applicationAbouts(subject.Job), applicationAbouts(subject.Loop)

// applicationAbouts words the names that an application shares with a lock. It has calls, and no holds or methods.
func applicationAbouts(s *subject.Subject) map[string]string {
	return map[string]string{
		"code/panic/other":               "the " + s.Name + " fails with an error that nothing handles",
		"overlap/outlived/no-deadline":   "the work goes on although a fault has let its lease run out",
		"code/failed/exit":               "the " + s.Name + " exits its process",
		"stuck/leaked/renewed":           "renewal keeps or recreates the key after the " + s.Name + " is done with it",
		"stuck/deadlock/key-order":       "two calls each have a lock that the other waits for",
		"overlap/identity/shared":        "two calls use one owner token",
		"overlap/identity/reused":        "a client reuses its owner token, so a late request matches its next lock",
		"overlap/deleted/release":        "a release deletes another call's lock",
		"overlap/deleted/clean-up":       "the cleanup of a failed attempt deletes another call's lock",
		"overlap/deleted/acquire":        "an acquire deletes another call's lock",
		"overlap/deleted/renewal":        "a renewal deletes another call's lock",
		"overlap/deleted/background":     "a request that no call waits for deletes another call's lock",
		"overlap/expired/shortened":      "another client shortens the TTL of another call's lock",
		"overlap/overwritten/renewal":    "a renewal writes to another call's lock",
		"overlap/overwritten/acquire":    "an acquire writes to another call's lock",
		"overlap/overwritten/release":    "a release or cleanup writes to another call's lock",
		"overlap/overwritten/background": "a request that no call waits for writes to another call's lock",
		"overlap/lost/server":            "another call's lock is lost on the server, as in a restart",
	}
}
