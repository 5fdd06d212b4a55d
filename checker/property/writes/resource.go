package writes

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckResource asks of each write whether its writer was the latest holder when it was sent. The resource is judged as
// if it checked nothing. A write that was sent in time and arrives after the lease is a limit of every lock: only a
// resource that checks tokens is safe from it.
func CheckResource(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if len(tl.Writes) == 0 {
		return findings.Undecided("no write reached a resource")
	}
	for k := range tl.Writes {
		w := &tl.Writes[k]
		e := &tl.Events[w.Fact]
		if _, known := guard(tl, e.Key); !known {
			return findings.Undecided("the history does not say which lock protects %s: name it in the header", e.Key)
		}
		if w.Client == none {
			return findings.Undecided("it is unknown who wrote to %s at %s: event %d names no client", e.Key, e.Time, e.Index)
		}
	}
	successions, claims := make([]timeline.Succession, len(tl.Locks)), 0
	for i, log := range tl.Locks {
		successions[i] = timeline.NewSuccession(log)
		n, _ := timeline.CountHolds(log.Claims)
		claims += n
	}
	late := false
	for k := range tl.Writes {
		lock, _ := guard(tl, tl.Events[tl.Writes[k].Fact].Key)
		late = checkWrite(tl, tl.Locks[lock], &successions[lock], &tl.Writes[k], f) || late
	}
	if otherwise, short := exclusion.Unexercised(tl, claims); short {
		return otherwise
	}
	v := findings.Pass("%s, each by the latest holder", quantity.Plural(len(tl.Writes), "write"))
	if f.Excused {
		v.Why += " or by one whose overlap is excused"
	}
	if late {
		v.Limit = "a write that was sent in time can arrive after the lease: only a resource that checks tokens refuses it"
	}
	return v
}

// guard finds the lock that protects a resource: the one of the same name, the one that the header names, or the only
// one there is.
func guard(tl *timeline.Timeline, resource string) (int, bool) {
	if lock, known := tl.ByKey[resource]; known {
		return lock, true
	}
	if lock, known := tl.ByKey[tl.Header.Lock]; known && (tl.Header.Resource == "" || tl.Header.Resource == resource) {
		return lock, true
	}
	return 0, len(tl.Locks) == 1
}

// checkWrite judges one write against the claims of the lock that guards it. The hold that counts is the one under
// which the write was called: what was sent under an earlier hold does not become right by a later one. It reports
// whether the write was sent in time and arrived when another had become the holder.
func checkWrite(
	tl *timeline.Timeline, log *timeline.Lock, s *timeline.Succession, w *timeline.Write, f *findings.List,
) (late bool) {
	e := &tl.Events[w.Fact]
	applied := timeline.Instant{Time: e.Time, Position: w.Fact}
	called := applied
	if w.Operation != none {
		call := tl.Operations[w.Operation].Call
		called = timeline.Instant{Time: tl.Events[call].Time, Position: call}
	}
	v := findings.Violation{Key: e.Key, From: e.Time, To: e.Time}
	mine := s.HeldBy(w.Client, 0, called)
	if mine == nil {
		v.Kind = findings.KindWriteWithoutHold
		f.Add(v, []int{w.Fact, called.Position}, []int{w.Client}, "the write of %s to %s at %s was sent without holding %s",
			tl.ClientName(w.Client), e.Key, e.Time, log.Key)
		return false
	}
	counted := called
	if !tl.Header.Excuses() { // a gate excuses a write that is late only on its way
		counted = applied
	}
	other := s.LatestOfOthers(w.Client, counted)
	superseded := other != nil && mine.Start.Before(other.Start)
	if mine.Exempted && mine.Ending == timeline.EndsExpired && mine.End.Before(called) {
		f.Excused = f.Excused || superseded
		return false // see Check
	}
	if !superseded {
		next := s.LatestOfOthers(w.Client, applied)
		return next != nil && mine.Start.Before(next.Start)
	}
	v.Kind, v.From = findings.KindStaleWrite, other.Start.Time
	if !mine.GivenUp() || applied.Before(mine.End) {
		v.Cause = exclusion.CauseOfLoss(tl, log, mine, w.Fact)
	}
	f.Add(v, []int{w.Fact, called.Position, mine.Start.Position, other.Start.Position}, []int{w.Client, other.Client},
		"%s, holder of %s since %s, wrote to %s at %s although %s had become the holder at %s", tl.ClientName(w.Client),
		log.Key,
		mine.Start.Time, e.Key, e.Time, tl.ClientName(other.Client), other.Start.Time)
	return false
}

// CheckFencing asks whether the check on tokens did its work: once a write was accepted, no write with a lower token
// is, nor one of another client with the same. A late write that arrives before the first write of the next holder
// is accepted rightly: the resource cannot know of a token that it has not seen.
func CheckFencing(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if !options.Guarantees.Fenced {
		return findings.Skip("the lock offers no fencing token")
	}
	highest := make(map[string]*timeline.Write)
	writers := make(map[int]bool)
	accepted, tokens := 0, 0
	for k := range tl.Writes {
		w := &tl.Writes[k]
		e := &tl.Events[w.Fact]
		if e.Token != 0 {
			tokens++
		}
		writers[w.Client] = true
		if !e.Accepted {
			continue
		}
		accepted++
		before := highest[e.Key]
		if before == nil || e.Token > tl.Events[before.Fact].Token {
			highest[e.Key] = w
			continue
		}
		if b := &tl.Events[before.Fact]; e.Token < b.Token || before.Client != w.Client {
			v := findings.Violation{Kind: findings.KindTokenAccepted, Key: e.Key, From: b.Time, To: e.Time}
			f.Add(v, []int{before.Fact, w.Fact}, []int{w.Client, before.Client},
				"%s accepted the write of %s %s at %s after that of %s %s at %s", e.Key, writerName(tl, w), tokenOf(e), e.Time,
				writerName(tl, before), tokenOf(b), b.Time)
		}
	}
	switch {
	case len(tl.Writes) == 0:
		return findings.Undecided("no write reached a resource")
	case tokens == 0:
		return findings.Undecided("no write carried a token")
	case len(writers) < 2:
		return findings.Undecided("fewer than two clients wrote, so the property was not exercised")
	}
	return findings.Pass("%s of %d accepted, their tokens never fell", quantity.Plural(accepted, "write"), len(tl.Writes))
}

// tokenOf says which token a write carried.
func tokenOf(e *history.Event) string {
	if e.Token == 0 {
		return "without a token"
	}
	return fmt.Sprintf("with token %d", e.Token)
}

func writerName(tl *timeline.Timeline, w *timeline.Write) string {
	switch node := tl.Events[w.Fact].Node; {
	case w.Client != none:
		return tl.ClientName(w.Client)
	case node != "":
		return node
	}
	return "an unknown client"
}
