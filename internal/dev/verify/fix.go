package verify

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Fix reports where the printed text of a fix contradicts a run or its declarations. It reads the words and the record,
// and shares nothing with the code that chose them.
func Fix(tl *timeline.Timeline, log *evidence.Log, clauses []cause.Clause, text string) error {
	all := []error{Vocabulary(&tl.Header, log.ZooKeeper, text)}
	for _, clause := range clauses {
		for _, rule := range contradictions {
			if slices.Contains(rule.facts, clause.Fact) && rule.says.MatchString(text) &&
				rule.shown(newClaim(tl, log, clause)) {
				all = append(all, fmt.Errorf("the run contradicts %q in the fix %q", rule.says.FindString(text), text))
			}
		}
	}
	return errors.Join(all...)
}

var (
	ofRedis     = regexp.MustCompile(`\b(TTL|script|SET|GETSET|P?EXPIRE|WAIT|INCR|Redis)\b|[Ss]ubscri`)
	ofZooKeeper = regexp.MustCompile(`\b(nodes?|session|ZooKeeper|watch|ephemeral|ensemble|listing)\b`)
	option      = regexp.MustCompile("(do not declare|declare(?: that period as)?)? `(\\w+)`")
)

// Vocabulary reports the words of another server in a fix, and the options that do not apply.
func Vocabulary(h *history.Header, zooKeeper bool, text string) error {
	foreign := ofZooKeeper
	if zooKeeper {
		foreign = ofRedis
	}
	if word := foreign.FindString(text); word != "" {
		return fmt.Errorf("%q belongs to another server, in the fix %q", word, text)
	}
	for _, m := range option.FindAllStringSubmatch(text, -1) {
		declared, exists := optionsOf(h)[strings.ToLower(strings.ReplaceAll(m[2], "_", ""))]
		if !exists || m[1] != "" && declared != strings.HasPrefix(m[1], "do not") {
			return fmt.Errorf("%q does not fit the declarations, in the fix %q", m[0], text)
		}
	}
	return nil
}

// optionsOf says of each option of the subject whether it is declared.
func optionsOf(h *history.Header) map[string]bool {
	switch {
	case !h.Opaque:
		return nil
	case h.Job != nil:
		return map[string]bool{
			"lease": true, "every": h.Job.Every > 0, "failsopen": h.Checks.FailsOpen, "stops": h.Job.Stops,
			"fenced": h.Job.Fenced, "recovery": false,
		}
	case h.Loop != nil:
		return map[string]bool{"lease": true, "within": true, "restarts": h.Loop.Restarts > 0}
	}
	return map[string]bool{
		"lease": true, "fair": h.Checks.Fair, "renews": h.Renews, "replicated": h.Replicated,
		"until": false, "lost": false, "trylock": false,
	}
}

type contradiction struct {
	says  *regexp.Regexp
	shown func(claim) bool
	facts []cause.Fact
}

func never(says string, shown func(claim) bool, facts ...cause.Fact) contradiction {
	return contradiction{regexp.MustCompile(says), shown, facts}
}

// contradictions has what a fix must not say if a clause shows that the code does it, or does the opposite.
var contradictions = []contradiction{
	never(`(with|in|or) one script|(with|in) a script`, claim.isScript, cause.Deleted, cause.Changed),
	never(`the script`, func(c claim) bool { return !c.isScript() }, cause.Deleted, cause.Changed),
	never(`give it a TTL`, func(c claim) bool { return c.made.Before.Deadline != 0 }, cause.Deleted),
	never(`not in two requests`, claim.readReplacedValue, cause.Read),
	never(`compares the value that it reads|the holder's value for expired`,
		func(c claim) bool { return !c.readReplacedValue() }, cause.Read),
	never(`once the subscription is set`, claim.nobodyListens, cause.Silent),
	never(`Keep trying in a loop, with pauses|Shorten the waiter's pause`,
		func(c claim) bool { return !c.nobodyListens() }, cause.Silent),
	never(`meant to run without the lock`, claim.releasedAfterWork, cause.Unlocked),
	never(`^Reset the handle's state`, claim.lostConnection, cause.Silent),
	never(`Renew with one script`, func(c claim) bool { return c.Role == ledger.Reentry }, cause.Changed),
	never(`Store a random token`, claim.valuesDiffer, cause.Deleted),
	never(`Set the TTL in the request`, claim.createdWithTTL, cause.Stayed),
	never(`Make the node ephemeral`, func(c claim) bool { return c.made.After.Ephemeral }, cause.Stayed),
	never(`Release after the work|Release in a|meant to stay`, claim.triedToRelease, cause.Stayed),
	never(`Check how the release compares the owner`, func(c claim) bool { return !c.triedToRelease() }, cause.Stayed),
	never(`Check the result of (the|each) acquire`, claim.granted, cause.Replied),
	never(`Keep trying in a loop|look for its error`, func(claim) bool { return true }, cause.Hung, cause.Disconnected,
		cause.WroteInVain, cause.Starved),
	never(`the test in the script`, claim.hasNoScript, cause.Acquired),
	never(`await it\b`, func(claim) bool { return true }, cause.Unsuccessful),
	never(`Confirm the write with WAIT`, claim.waitsForReplicas, cause.Wrote),
	never(`Send the declared lease`, claim.hasDeclaredTTL, cause.TTLSet, cause.Renewed),
}

func (c claim) isScript() bool { return strings.HasPrefix(strings.ToUpper(c.request.Args[0]), "EVAL") }

// readReplacedValue reports whether a read had already seen the value that its call then deleted or replaced.
func (c claim) readReplacedValue() bool {
	seen := c.valueAfter(c.request, c.key)
	return seen != nil && seen.Data == c.made.Before.Data && slices.Contains(c.request.Items, seen.Data) &&
		!slices.ContainsFunc(c.entries()[c.position(c.request):c.position(c.other)], func(e *evidence.Entry) bool {
			return change(e, c.key).Key != ""
		})
}

func (c claim) hasNoScript() bool {
	return !slices.ContainsFunc(c.requests(c.Event), func(e *evidence.Entry) bool {
		return len(e.Nested) > 0 && !strings.EqualFold(e.Args[0], "EXEC")
	})
}

func (c claim) nobodyListens() bool {
	return !c.any(func(e *evidence.Entry) bool { return isRequest(e) && len(e.Topics) > 0 })
}

// lostConnection reports whether a thread's request was reset, and its machine has had no reply since.
func (c claim) lostConnection() bool {
	return c.any(func(e *evidence.Entry) bool {
		reconnected := func(p evidence.Period) bool { return p.Machine == e.Client && e.Reset <= p.To && p.To <= c.To }
		return c.Event != nil && c.sentBy(e) && e.Reset != 0 && e.Reset <= c.To && c.log.Servers <= 1 &&
			!slices.ContainsFunc(c.log.Outages, reconnected)
	})
}

func (c claim) faultBy(at time.Duration) bool {
	return c.event(func(e *history.Event) bool { return e.F == history.FaultApplied && e.Time <= at }) != nil
}

func (c claim) granted() bool { return c.request.Reply == "OK" && c.request.Writes }

func (c claim) hasDeclaredTTL() bool {
	return c.made.After.TTL == c.Header.Lease && (c.Event == nil || c.Event.Lease == 0)
}

func (c claim) waitsForReplicas() bool {
	return c.any(func(e *evidence.Entry) bool { return isRequest(e) && strings.EqualFold(e.Args[0], "WAIT") })
}

func (c claim) valuesDiffer() bool {
	return c.any(func(e *evidence.Entry) bool {
		return change(e, c.key).After != nil && change(e, c.key).After.Data != c.made.Before.Data
	})
}

func (c claim) createdWithTTL() bool {
	return !c.any(func(e *evidence.Entry) bool {
		x := change(e, c.key)
		return x.Before == nil && x.After != nil && x.After.Deadline == 0
	})
}

// triedToRelease reports whether the call that wrote the key asked for it after its work, and not to renew it.
func (c claim) triedToRelease() bool {
	writer, _ := c.call(c.request)
	return writer != nil && c.any(func(e *evidence.Entry) bool {
		call, _ := c.call(e)
		return call != nil && call.F == history.Release && call.CallID == writer.CallID && e.Server == c.request.Server &&
			slices.Contains(words(e), c.key) && change(e, c.key).After == nil
	})
}

// releasedAfterWork reports whether the call of some work then named a lock key.
func (c claim) releasedAfterWork() bool {
	return c.any(func(e *evidence.Entry) bool {
		call, _ := c.call(e)
		return call != nil && call.F == history.Release && call.CallID == c.Event.CallID &&
			slices.ContainsFunc(words(e), func(word string) bool { return slices.Contains(c.Header.LockKeys, word) })
	})
}
