package story

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// Limits on the length of a story. Once there are more than comfortableSteps, all steps beside the matter go, and then
// as many as it takes of those that only round it off.
const (
	maxSteps         = 15
	comfortableSteps = 12
)

// Story is a violation told in words: what was broken, by which known mechanism if by one, and how it came to it, step
// by step.
type Story struct {
	Title    string // the run: property, scenario, implementation, seed
	Headline string // what was violated, in one sentence
	// Mechanism names the known way in which it happened, empty where none is known.
	Mechanism  string
	Steps      []Step
	Omitted    int    // how many steps that matter less were left out
	Conclusion string // the cause; empty without evidence, and if the violation says it all
	// Unexplained says that no cause is known. Flaw then says so, and names the decisive steps.
	Unexplained bool
	// Flaw and Facts are the parts of Conclusion: its headline, if it has one, and what was recorded. Both are empty
	// if it has no parts.
	Flaw  string
	Facts []Fact
	// Source is the line of the lock to look at first; zero if none is known.
	Source Source
	// Sections follow the steps verbatim: the data on the servers, call stacks, the lock's output.
	Sections []Section
	// Violation is what the story explains.
	Violation checker.Violation
}

// Section is a block of lines under a title.
type Section struct {
	Title string
	Lines []string
}

// Source is a line in the code of a lock.
type Source struct {
	File     string // as it was compiled, which is an absolute path without -trimpath
	Line     int
	Function string
}

// String renders the position as "lock.go:45", and an unknown one as "".
func (s Source) String() string {
	if s.File == "" {
		return ""
	}
	return visible.Line(fmt.Sprintf("%s:%d", lockcode.FileName(s.File), s.Line))
}

// Step is one thing that happened.
type Step struct {
	Number int
	Time   time.Duration // simulated time since the start of the run
	Who    string        // the machine that did it or to which it happened
	Clock  string        // what a clock showed that matters and that was wrong, such as "own clock 12.003 s"
	Text   string        // what it did or believed
	Event  int64         // index of the event in the history, 0 for the end of a lease or of a fault

	Machine string // Who without thread or incarnation
	Source  Source // where the request was sent from, or where the call is blocked
	// Of a request, whose Time is that of its execution:
	Server, Command, Reply string
	Sent                   time.Duration
	Detail                 string // the commands of its script or transaction
	Notes                  string // what Text says of it in parentheses

	// Acquired is the index of the event by which an acquire succeeded, if the step shows that; otherwise 0.
	Acquired int64
	// PollsUntil is the time of the last repetition, if the step is a request of an acquire that was repeated and
	// changed nothing; otherwise 0.
	PollsUntil time.Duration
	// Stale says that it is a read whose value another call changed before it was used.
	Stale bool
}

// Tell explains a violation from the history alone. The finding names its bug pattern and may be nil. Equal arguments
// give equal stories.
func Tell(
	tl *timeline.Timeline, property checker.Property, violation checker.Violation, finding *mechanism.Finding,
) Story {
	return Explain(tl, property, violation, finding, nil)
}

// Explain is Tell with the Evidence of a simulated run's outcome, which may be nil. With it, steps show commands,
// replies and source lines, and a cause is derived from the changes to the servers' data.
func Explain(
	tl *timeline.Timeline, property checker.Property, violation checker.Violation, finding *mechanism.Finding,
	log *evidence.Log,
) Story {
	// The finding of a user-supplied lock is inferred from its commands. It is printed only if the data confirms it.
	opaque := tl.Header.Opaque || len(chronicle.Of(tl, chronicle.LockOf(tl, violation)).Facts) == 0
	trusted := finding
	if log != nil && opaque {
		trusted = nil
	}
	t := newTeller(tl, violation, trusted)
	var c cause.Cause
	var clauses []cause.Clause
	story := Story{Headline: headline(tl.History, violation), Violation: violation}
	if log != nil && len(tl.Events) > 0 {
		t.data = newDataLog(t, log)
		c = t.data.Explain(violation)
		c = t.data.withAccesses(c)
		t.data.focus(c)
		story.Source = Source(c.Source)
		story.Flaw, clauses = partsOf(tl.History, c)
	}
	if trusted != nil || finding != nil && c.Shows(finding.Mechanism) {
		story.Mechanism = fmt.Sprintf("%s: %s", finding.Mechanism, finding.Mechanism.About)
	}
	if property == checker.LostWakeUp && opaque && log != nil && !c.Shows(mechanism.NotWoken) {
		property = checker.Liveness // calls alone cannot tell a lost wake-up from a leaked key
	}
	story.Title = title(&tl.Header, property)
	candidates := t.candidates()
	kept := trim(candidates)
	markStaleRead(kept, c)
	story.Omitted = len(candidates) - len(kept)
	for i := range kept {
		kept[i].Number = i + 1
		story.Steps = append(story.Steps, kept[i].finished())
	}
	story.Facts = t.data.facts(clauses, kept)
	if t.data != nil && c.Kind == nil && story.Flaw == "" && (trusted == nil || story.Facts != nil) {
		story.Flaw, story.Unexplained = story.unknownCause(), true
	}
	story.Conclusion = story.joinedCause()
	if trusted != nil && trusted.Text != violation.Text &&
		(c.Kind == nil || trusted.Mechanism != mechanism.ForeignDelete) {
		story.Conclusion, story.Flaw, story.Facts = t.data.short(inSeconds(trusted.Text)), "", nil
		story.Unexplained = false
	}
	story.Sections = t.sections(kept)
	story.Source = cmp.Or(t.abortSource(), story.Source, lastSource(kept))
	return story.visible()
}

// visible renders what others have named, such as locks and scenarios, so that it does nothing where a story is shown.
func (s Story) visible() Story {
	texts := []*string{&s.Title, &s.Headline, &s.Mechanism, &s.Conclusion, &s.Flaw}
	for i := range s.Facts {
		texts = append(texts, &s.Facts[i].Text)
	}
	for i := range s.Steps {
		step := &s.Steps[i]
		texts = append(texts, &step.Who, &step.Clock, &step.Text, &step.Command, &step.Reply, &step.Detail, &step.Notes)
	}
	for _, section := range s.Sections {
		for i := range section.Lines {
			texts = append(texts, &section.Lines[i])
		}
	}
	for _, text := range texts {
		*text = visible.Line(*text)
	}
	return s
}

// title names the run without its seed. That of a shrunk run is not the one that found the violation, so whoever
// prints the story adds the seed that replays.
func title(header *history.Header, property checker.Property) string {
	var run []string
	if header.Scenario != "" {
		run = append(run, "scenario "+header.Scenario)
	}
	if header.Implementation != "" {
		run = append(run, header.Implementation)
	}
	name := string(property)
	if measure.IsResult(property) {
		return strings.TrimSuffix(verdict.Name(verdict.KindOf(property))+": "+strings.Join(run, ", "), ": ")
	}
	if property == checker.Linearizability && header.HasTableResults() {
		name += " of the grants"
	} else if property == checker.Linearizability {
		name += " of all calls"
	}
	return strings.TrimSuffix(name+" violated: "+strings.Join(run, ", "), ": ")
}
