package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// subject is what the scenario tests.
func (l fitting) subject() *subject.Subject { return subject.Declared(l.Guarantees) }

// units are the durations in which the scenarios of a job or a loop can be written; nil for a lock.
func (l fitting) units() map[string]time.Duration {
	job := l.Guarantees.Job
	return l.subject().Units(subject.Times{
		Lease: l.lease, Longest: job.Longest, Every: job.Every, Within: l.Guarantees.Loop.Within,
		Recovery: (&Scenario{Server: l.Backend, Lease: l.lease}).RecoveryBound() + l.Recovery,
	})
}

const termPattern = `(\d+(?:\.\d+)?)(?:\.\.(\d+(?:\.\d+)?))?[ \t]+(lease|bound|short|longest|long)s?\b`

var (
	term = regexp.MustCompile(termPattern)
	// sum needs what precedes it, to leave signed durations to the grammar of faults.
	sum = regexp.MustCompile(`(?:^|\s)` + termPattern + `(?:[ \t]*\+[ \t]*` + termPattern + `)*`)
)

// inUnits evaluates the durations in one value, such as "0.5..1 longest + 2 leases".
func (s *Scenario) inUnits(value string) string {
	if s.units == nil {
		return value
	}
	return sum.ReplaceAllStringFunc(value, func(text string) string {
		var low, high float64
		for _, t := range term.FindAllStringSubmatch(text, -1) {
			unit, known := s.units[t[3]]
			if !known {
				return text // the parser reports it
			}
			from, _ := strconv.ParseFloat(t[1], 64)
			to, err := strconv.ParseFloat(t[2], 64)
			if err != nil {
				to = from
			}
			// float: each product is rounded before it is added, so all processors agree
			low, high = low+float64(from*float64(unit)), high+float64(to*float64(unit))
		}
		ends := []string{literal(low)}
		if low != high { // float: both sums are made in the same way
			ends = append(ends, literal(high))
		}
		return text[:strings.IndexFunc(text, unicode.IsDigit)] + strings.Join(ends, "..")
	})
}

func literal(nanoseconds float64) string {
	return quantity.Literal(time.Duration(min(nanoseconds, float64(quantity.LongestSpan))).Round(time.Microsecond))
}

// The kinds of subjects, as what a verb needs.
var (
	ofJob  = guarantee{"Longest, as a job does", impl.Guarantees.IsJob}
	ofLoop = guarantee{"Within, as a leader loop does", impl.Guarantees.IsLoop}
)

// andFail is "[and fail]".
var andFail = phrase("and fail", func(s *Step) *bool { return &s.Fails })

// untilItWorks is "[until it works]".
var untilItWorks = phrase("until it works", func(s *Step) *bool { return &s.Retry })

// andExit is "[and exit]".
var andExit = phrase("and exit", func(s *Step) *bool { return &s.Exits })

// asCall is "[as ENTRY INPUT...]".
var asCall = operand{
	read: func(s *Step, words []string) ([]string, error) {
		if len(words) < 2 || words[0] != "as" {
			return words, nil
		}
		s.Call = strings.Join(words[1:], " ")
		return nil, nil
	},
	write: func(s Step) string {
		if s.Call == "" {
			return ""
		}
		return "as " + s.Call
	},
}

// eachWork is "D", before other operands.
var eachWork = operand{
	read: func(s *Step, words []string) ([]string, error) {
		first := min(len(words), 1)
		_, err := howLong.read(s, words[:first])
		return words[first:], err
	},
	write: howLong.write,
}

// Misfit says why a job or a loop cannot run the scenario; "" if it can, or if the guarantees are those of a lock.
func (s *Scenario) Misfit(g impl.Guarantees) string {
	tested := subject.Declared(g)
	own, noun := Verb(tested.Verb), tested.Noun
	if own == "" {
		return ""
	}
	for _, name := range ProgramNames(s.Programs) {
		p := s.Programs[name]
		machine, _, isThread := strings.Cut(name, "/")
		if isThread && !g.Job.Concurrent {
			return "a " + noun + " has one thread on each machine, unless it is a concurrent job: remove the program of " + name
		}
		for i, step := range p.Steps {
			switch {
			case step.Verb != Wait && step.Verb != own:
				return "the steps of a " + noun + " are wait and " + string(own) + ", and " + name + " has " + step.String()
			case step.Call != "" && !slices.Contains(declared.Calls(strings.ToLower(g.Job.Calls)), step.Call):
				return fmt.Sprintf("the job declares no call %q, which %s makes: add it to its calls", step.Call, name)
			case step.Exits && (!step.Retry || i < len(p.Steps)-1 || p.Rounds != 1 || len(s.ThreadsOf(machine)) > 1):
				return `"and exit" ends the process of ` + name + `: write "until it works and exit" as the last step of a ` +
					"machine with one thread, without repeat"
			case step.Verb == Loop && (i < len(p.Steps)-1 || p.Rounds != 1):
				return "a loop is started once: make it the last step of " + name + ", without repeat"
			}
		}
	}
	return ""
}

// Template returns the file that the scenario was read from, before it was fitted to a lock, a job or a loop.
func (s *Scenario) Template() []byte {
	if s.origin == nil {
		return s.Text
	}
	return s.origin.source
}
