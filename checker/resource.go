package checker

import (
	"fmt"
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeResource asks of each write whether its writer was the latest holder when it was sent. The resource is judged as
// if it checked nothing. A write that was sent in time and arrives after the lease is a limit of every lock: only a
// resource that checks tokens is safe from it.
func (tl *Timeline) judgeResource(options Options, f *findings) Verdict {
	if len(tl.writes) == 0 {
		return unknown("no write reached a resource")
	}
	for k := range tl.writes {
		w := &tl.writes[k]
		e := &tl.Events[w.fact]
		if _, known := tl.guard(e.Key); !known {
			return unknown("the history does not say which lock protects %s: name it in the header", e.Key)
		}
		if w.client == none {
			return unknown("it is unknown who wrote to %s at %s: event %d names no client", e.Key, e.Time, e.Index)
		}
	}
	successions, claims := make([]succession, len(tl.locks)), 0
	for i, log := range tl.locks {
		successions[i] = newSuccession(log)
		n, _ := countHolds(log.claims)
		claims += n
	}
	late := false
	for k := range tl.writes {
		lock, _ := tl.guard(tl.Events[tl.writes[k].fact].Key)
		late = tl.judgeWrite(tl.locks[lock], &successions[lock], &tl.writes[k], f) || late
	}
	if otherwise, short := tl.unexercised(claims); short {
		return otherwise
	}
	v := holds("%s, each by the latest holder", quantity.Plural(len(tl.writes), "write"))
	if f.excused {
		v.Why += " or by one whose overlap is excused"
	}
	if late {
		v.Limit = "a write that was sent in time can arrive after the lease: only a resource that checks tokens refuses it"
	}
	return v
}

// guard finds the lock that protects a resource: the one of the same name, the one that the header names, or the only
// one there is.
func (tl *Timeline) guard(resource string) (int, bool) {
	if lock, known := tl.byKey[resource]; known {
		return lock, true
	}
	if lock, known := tl.byKey[tl.Header.Lock]; known && (tl.Header.Resource == "" || tl.Header.Resource == resource) {
		return lock, true
	}
	return 0, len(tl.locks) == 1
}

// succession answers who held a lock in what order.
type succession struct {
	claims []claim
	// different holds, for each claim, the latest earlier one of another client, none if there is none.
	different []int
	// own lists the claims in order, by client and number of the hold.
	own map[[2]int][]int
}

// reliedOn lists the holds of a lock without those that were over before their holders were told of them: these succeed
// nobody.
func (log *lockLog) reliedOn() []claim {
	return slices.DeleteFunc(slices.Clone(log.claims), func(c claim) bool {
		return c.ending.byItself() && c.empty() && !c.exempted
	})
}

func newSuccession(log *lockLog) succession {
	claims := log.reliedOn()
	s := succession{claims: claims, different: make([]int, len(claims)), own: make(map[[2]int][]int)}
	for i := range claims {
		c := claims[i].client
		of := [2]int{c, claims[i].number}
		s.own[of] = append(s.own[of], i)
		s.different[i] = none
		if i > 0 {
			s.different[i] = i - 1
			if claims[i-1].client == c {
				s.different[i] = s.different[i-1]
			}
		}
	}
	return s
}

// latest finds the last claim that started before now, none if there is none.
func (s *succession) latest(now instant) int {
	return sort.Search(len(s.claims), func(i int) bool { return !s.claims[i].start.before(now) }) - 1
}

// heldBy finds the hold under which client c acts: the last that started before now, nil if there is none, or if it was
// given up by then.
func (s *succession) heldBy(c, number int, now instant) *claim {
	own := s.own[[2]int{c, number}]
	k := sort.Search(len(own), func(i int) bool { return !s.claims[own[i]].start.before(now) })
	if k == 0 {
		return nil
	}
	if held := &s.claims[own[k-1]]; !held.givenUp() || !held.end.before(now) {
		return held
	}
	return nil
}

// latestOfOthers finds the last claim of anybody but client c that started before now, and was not over by then; nil if
// there is none.
func (s *succession) latestOfOthers(c int, now instant) *claim {
	i := s.latest(now)
	for i != none {
		switch x := &s.claims[i]; {
		case x.client == c:
			i = s.different[i]
		case x.ending.byItself() && x.empty():
			i--
		default:
			return x
		}
	}
	return nil
}

// judgeWrite judges one write against the claims of the lock that guards it. The hold that counts is the one under
// which the write was called: what was sent under an earlier hold does not become right by a later one. It reports
// whether the write was sent in time and arrived when another had become the holder.
func (tl *Timeline) judgeWrite(log *lockLog, s *succession, w *write, f *findings) (late bool) {
	e := &tl.Events[w.fact]
	applied := instant{e.Time, w.fact}
	called := applied
	if w.operation != none {
		call := tl.operations[w.operation].call
		called = instant{tl.Events[call].Time, call}
	}
	v := Violation{Key: e.Key, From: e.Time, To: e.Time}
	mine := s.heldBy(w.client, 0, called)
	if mine == nil {
		v.Kind = KindWriteWithoutHold
		f.add(v, []int{w.fact, called.position}, []int{w.client}, "the write of %s to %s at %s was sent without holding %s",
			tl.name(w.client), e.Key, e.Time, log.key)
		return false
	}
	counted := called
	if !tl.Header.Excuses() { // a gate excuses a write that is late only on its way
		counted = applied
	}
	other := s.latestOfOthers(w.client, counted)
	superseded := other != nil && mine.start.before(other.start)
	if mine.exempted && mine.ending == EndsExpired && mine.end.before(called) {
		f.excused = f.excused || superseded
		return false // see judgeExclusion
	}
	if !superseded {
		next := s.latestOfOthers(w.client, applied)
		return next != nil && mine.start.before(next.start)
	}
	v.Kind, v.From = KindStaleWrite, other.start.time
	if !mine.givenUp() || applied.before(mine.end) {
		v.Cause = tl.causeOfLoss(log, mine, w.fact)
	}
	f.add(v, []int{w.fact, called.position, mine.start.position, other.start.position}, []int{w.client, other.client},
		"%s, holder of %s since %s, wrote to %s at %s although %s had become the holder at %s", tl.name(w.client), log.key,
		mine.start.time, e.Key, e.Time, tl.name(other.client), other.start.time)
	return false
}

// judgeFencing asks whether the check on tokens did its work: once a write was accepted, no write with a lower token
// is, nor one of another client with the same. A late write that arrives before the first write of the next holder
// is accepted rightly: the resource cannot know of a token that it has not seen.
func (tl *Timeline) judgeFencing(options Options, f *findings) Verdict {
	if !options.Guarantees.Fenced {
		return skipped("the lock offers no fencing token")
	}
	highest := make(map[string]*write)
	writers := make(map[int]bool)
	accepted, tokens := 0, 0
	for k := range tl.writes {
		w := &tl.writes[k]
		e := &tl.Events[w.fact]
		if e.Token != 0 {
			tokens++
		}
		writers[w.client] = true
		if !e.Accepted {
			continue
		}
		accepted++
		before := highest[e.Key]
		if before == nil || e.Token > tl.Events[before.fact].Token {
			highest[e.Key] = w
			continue
		}
		if b := &tl.Events[before.fact]; e.Token < b.Token || before.client != w.client {
			v := Violation{Kind: KindTokenAccepted, Key: e.Key, From: b.Time, To: e.Time}
			f.add(v, []int{before.fact, w.fact}, []int{w.client, before.client},
				"%s accepted the write of %s %s at %s after that of %s %s at %s", e.Key, tl.writerName(w), tokenOf(e), e.Time,
				tl.writerName(before), tokenOf(b), b.Time)
		}
	}
	switch {
	case len(tl.writes) == 0:
		return unknown("no write reached a resource")
	case tokens == 0:
		return unknown("no write carried a token")
	case len(writers) < 2:
		return unknown("fewer than two clients wrote, so the property was not exercised")
	}
	return holds("%s of %d accepted, their tokens never fell", quantity.Plural(accepted, "write"), len(tl.writes))
}

// tokenOf says which token a write carried.
func tokenOf(e *history.Event) string {
	if e.Token == 0 {
		return "without a token"
	}
	return fmt.Sprintf("with token %d", e.Token)
}

func (tl *Timeline) writerName(w *write) string {
	switch node := tl.Events[w.fact].Node; {
	case w.client != none:
		return tl.name(w.client)
	case node != "":
		return node
	}
	return "an unknown client"
}
