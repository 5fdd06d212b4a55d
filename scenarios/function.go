package scenarios

import (
	"embed"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// The suites of jobs and of leader loops.
//
//go:embed jobs/*.yaml loops/*.yaml
var functionSuites embed.FS

// suite returns the files of the subject's suite, and their directory.
func (l subject) suite() (embed.FS, string) {
	switch {
	case l.Guarantees.IsJob():
		return functionSuites, "jobs"
	case l.Guarantees.IsLoop():
		return functionSuites, "loops"
	}
	return suite, "suite"
}

// units are the durations in which the scenarios of a job or a loop can be written; nil for a lock.
func (l subject) units() map[string]time.Duration {
	job, loop := l.Guarantees.Job, l.Guarantees.Loop
	switch {
	case l.Guarantees.IsJob():
		// A job that runs once a day would have to be called for days to show that it recovers.
		bound := (&Scenario{Server: l.Backend, Lease: l.lease}).RecoveryBound() + l.Recovery + min(job.Every, 10*l.lease)
		return map[string]time.Duration{
			"lease": l.lease, "bound": bound,
			"short": min(job.Longest, l.lease/10), "long": min(job.Longest, 3*l.lease), "longest": job.Longest,
		}
	case l.Guarantees.IsLoop():
		return map[string]time.Duration{"lease": l.lease, "bound": loop.Within}
	}
	return nil
}

const termPattern = `(\d+(?:\.\d+)?)(?:\.\.(\d+(?:\.\d+)?))?[ \t]+(lease|bound|short|longest|long)s?\b`

var (
	term = regexp.MustCompile(termPattern)
	// sum needs what precedes it, to leave signed durations to the grammar of faults.
	sum = regexp.MustCompile(`[\s\[,"']` + termPattern + `(?:[ \t]*\+[ \t]*` + termPattern + `)*`)
)

// inUnits writes durations such as "0.5..1 longest + 2 leases" as plain ones, of MaxSpan at most.
func (l subject) inUnits(source []byte) []byte {
	units := l.units()
	if units == nil {
		return source
	}
	return sum.ReplaceAllFunc(source, func(text []byte) []byte {
		var low, high float64
		for _, t := range term.FindAllStringSubmatch(string(text), -1) {
			unit, known := units[t[3]]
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
		return append(text[:1:1], strings.Join(ends, "..")...)
	})
}

func literal(nanoseconds float64) string {
	return quantity.Literal(time.Duration(min(nanoseconds, float64(MaxSpan))).Round(time.Microsecond))
}

// The kinds of subjects, as what a verb needs.
var (
	ofJob  = guarantee{"Longest, as a job does", impl.Guarantees.IsJob}
	ofLoop = guarantee{"Within, as a leader loop does", impl.Guarantees.IsLoop}
)

// andFail is "[and fail]".
var andFail = phrase("and fail", func(s *Step) *bool { return &s.Fails })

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
	own, subject := Run, "job"
	if g.IsLoop() {
		own, subject = Loop, "leader loop"
	} else if !g.IsJob() {
		return ""
	}
	for _, name := range ProgramNames(s.Programs) {
		p := s.Programs[name]
		if strings.Contains(name, "/") {
			return "a " + subject + " has one thread on each machine: remove the program of " + name
		}
		for i, step := range p.Steps {
			switch {
			case step.Verb != Wait && step.Verb != own:
				return "the steps of a " + subject + " are wait and " + string(own) + ", and " + name + " has " + step.String()
			case step.Verb == Loop && (i < len(p.Steps)-1 || p.Rounds != 1):
				return "a loop is started once: make it the last step of " + name + ", without repeat"
			}
		}
	}
	return ""
}
