package cause

import (
	"regexp"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Program is what is known of the code under test when a fix is chosen.
type Program struct {
	traits

	language string
	// race is set if a race between threads explains the violation.
	race *Clause
	// facts is nil for a program that is known only by its declarations.
	facts *Facts
}

// traits is a set of things that are true of a program. fix_observe.go finds those that a run shows.
type traits uint64

const (
	// What it is, and what it declares.
	isLock traits = 1 << iota
	isJob
	isLoop
	builtIn
	inGo
	inPython
	onRedis
	onZooKeeper
	severalServers
	replicas
	fair
	replicated
	renews
	notPeriodic
	unfenced

	// The request that harmed a holder.
	inScript
	readFirst
	afterRefusal
	setOnlyTTL
	ownLock
	hasTTL
	uniqueTokens
	sharedInProcess
	recreated
	sentTheirToken
	earlierAttempt
	beforeTheWork
	wasDeleted

	// What became of the cited request.
	sentNothing
	requestFailed
	waitEnded
	keptConnection
	errorReply
	wasRefused
	noRenewalCited
	renewedForeign
	sentInVain
	otherToken

	// The lease.
	zeroTTL
	shortTTL
	longTTL
	wrongUnit
	relativeTTL
	renewsTooLate
	keyExpired
	steppedDown
	failedOver
	sentWait

	// What stayed behind.
	inCollection
	ttlRemoved
	prolonged
	stillRenewed
	partlyReleased
	releasedLate
	noRelease

	// The names of two locks.
	nameHasHost
	nameHasTime

	// Signs that the behavior is intended, so that a declaration may be offered.
	knewItHadNoLock
	neverReleases
	delaysRetry
	exitsWithError
)

func (t traits) has(all traits) bool { return t&all == all }

// when is the set itself if a condition holds, and else empty.
func (t traits) when(condition bool) traits {
	if condition {
		return t
	}
	return 0
}

// Declared describes a program without the facts of a run. The name of one that is not in Go begins with its language.
func Declared(name string, s *subject.Subject, zooKeeper bool) Program {
	language, _, _ := strings.Cut(name, "/")
	guest := language == "python" || language == "node" || language == "java"
	return Program{
		subject.Table[traits]{Lock: isLock, Job: isJob, Loop: isLoop}.For(s) | inGo.when(!guest) |
			inPython.when(language == "python") | onZooKeeper.when(zooKeeper) | onRedis.when(!zooKeeper),
		language, nil, nil,
	}
}

// Observed describes a program by the cause of one of its violations.
func Observed(f Facts) Program {
	h := &f.History.Header
	p := Declared(h.Implementation, subject.Of(h), f.Log.ZooKeeper)
	p.traits |= builtIn.when(!h.Opaque) | severalServers.when(f.Log.Servers > 1) | replicas.when(f.Spread()) |
		fair.when(h.Checks != nil && h.Checks.Fair) | replicated.when(h.Replicated) | renews.when(h.Renews) |
		notPeriodic.when(h.Job != nil && h.Job.Every == 0) | unfenced.when(h.Job != nil && !h.Job.Fenced) | ofRun(f)
	for i := range f.Clauses {
		p.traits |= ofClause(f, &f.Clauses[i])
	}
	p.traits |= ofIdleLoops(f)
	p.race, p.facts = ThreadRace(f.History, f.Clauses), &f
	return p
}

var (
	option    = regexp.MustCompile(`\{\w+\}`)
	wordStart = regexp.MustCompile(`\B[A-Z]`)
)

// Option writes the name of an option, which is given as Go spells it, in the program's language.
func (p Program) Option(name string) string { return p.spell("{" + name + "}") }

// spell puts a step into the terms of the program's server, subject and language.
func (p Program) spell(text string) string {
	either := func(t traits, with, without string) string {
		if p.has(t) {
			return with
		}
		return without
	}
	finally := either(inGo, "defer", "finally block")
	if p.language == anyLanguage {
		finally = "defer or finally block"
	}
	text = strings.NewReplacer(
		"[key]", either(onZooKeeper, "node", "key"),
		"[finally]", finally,
		"[stop]", either(isLock, "end the hold", either(isJob, "stop the work", "step down")),
	).Replace(text)
	text = option.ReplaceAllStringFunc(text, func(word string) string {
		switch word = strings.Trim(word, "{}"); p.language {
		case "python":
			word = strings.ToLower(wordStart.ReplaceAllString(word, "_$0"))
		case "node", "java":
			word = strings.ToLower(word[:1]) + word[1:]
		}
		return "`" + word + "`"
	})
	reached, stalled := "one line", "another"
	if p.race != nil {
		reached, stalled = visible.Line(p.race.Stall.Meanwhile[0]), visible.Line(p.race.Stall.Line)
	}
	return strings.NewReplacer("[reached]", reached, "[stalled]", stalled).Replace(text)
}
