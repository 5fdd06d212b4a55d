package histories

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/recorded"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// parseReading validates the flags that say how to read a file.
func (c *checkCommand) parseReading() error {
	r := &c.reading
	for _, meaning := range c.values {
		switch strings.ToLower(meaning) {
		case "lock":
			r.ValueIsLock = true
		case "token":
			r.ValueIsToken = true
		case "ignore":
			r.IgnoreValues = true
		default:
			return cli.Usage("--value %q: want lock, token or ignore", meaning)
		}
	}
	r.Client, r.Renewal = strings.ToLower(r.Client), strings.ToLower(r.Renewal)
	if !slices.Contains([]string{"", foreign.ByProcess, foreign.ByOwner, foreign.ByWorker}, r.Client) {
		return cli.Usage("--client %q: want process, owner or worker", r.Client)
	}
	if !slices.Contains([]string{"", foreign.RenewsOwn, foreign.RenewsSession, foreign.RenewsHolder}, r.Renewal) {
		return cli.Usage("--renewal %q: want own, session or holder", r.Renewal)
	}
	r.NilRead = strings.ToLower(r.NilRead)
	if !slices.Contains([]string{"", foreign.NilIsEmpty, foreign.NilIsUnknown}, r.NilRead) {
		return cli.Usage("--nil-read %q: want empty or unknown", r.NilRead)
	}
	return nil
}

// checkReadings checks a file, and refuses it if the result depends on a question that the file and the flags leave
// open. A violation must show in every reading. A pass must survive each reading that uses what was left out.
func (c *checkCommand) checkReadings(name string, file *foreign.Recording, with recorded.Checker) (*checked, error) {
	reading := c.reading
	reading.Lease, reading.Leased, reading.AnyoneReleases = c.lease, c.Guarantees.Leased, c.Model.Name == "mutex"
	reading.Reentrant = with.Guarantees.Reentrant
	check := func(reading foreign.Reading) (*checked, []foreign.Question, error) {
		r, questions, err := file.Interpret(reading)
		if err != nil {
			return nil, nil, err
		}
		with := with
		with.Guarantees.Leased = with.Guarantees.Leased || r.Assumed.Has(foreign.DerivedDeadlines)
		with.Register.NilIsUnknown = reading.NilRead == foreign.NilIsUnknown
		if reading.Initial != foreign.Nil {
			with.Register.Initial = reading.Initial
		}
		result := newChecked(name, file, r, with)
		if c.Guarantees.Fenced {
			result.requireTokens(r.MissingToken(reading.Reentrant))
		}
		return result, questions, nil
	}
	result, questions, err := check(reading)
	if err != nil {
		return nil, err
	}
	code := result.code()
	if code != cli.ExitExpected && code != cli.ExitViolation {
		return result, nil
	}
	others := otherReadings{check, code == cli.ExitViolation, map[foreign.Reading]bool{reading: true}}
	if q := others.decisiveQuestion(reading, questions); q != nil {
		return nil, errors.New(q.Text)
	}
	return result, nil
}

// otherReadings searches for a reading of a file that contradicts the first result.
type otherReadings struct {
	check    func(foreign.Reading) (*checked, []foreign.Question, error)
	violated bool // the first result
	tried    map[foreign.Reading]bool
}

// decisiveQuestion returns the question whose other answer changes the result, or nil. It tries single answers before
// their combinations. An answer can raise further questions.
func (o otherReadings) decisiveQuestion(first foreign.Reading, questions []foreign.Question) *foreign.Question {
	type candidate struct {
		reading foreign.Reading
		cause   *foreign.Question // of the first reading
	}
	var queue []candidate
	enqueue := func(from candidate, questions []foreign.Question) {
		for _, q := range questions {
			if other := q.Otherwise(from.reading); !o.tried[other] && (o.violated || q.LeftOut) {
				o.tried[other] = true
				queue = append(queue, candidate{other, cmp.Or(from.cause, &q)})
			}
		}
	}
	enqueue(candidate{reading: first}, questions)
	for ; len(queue) > 0; queue = queue[1:] {
		result, further, err := o.check(queue[0].reading)
		if err != nil { // the file cannot be read in this way
			continue
		}
		if violated := result.code() == cli.ExitViolation; violated != o.violated {
			return queue[0].cause
		}
		enqueue(queue[0], further)
	}
	return nil
}

// requireTokens keeps the verdicts that depend on tokens from passing if one is missing.
func (c *checked) requireTokens(missing string) {
	for i, v := range c.Verdicts {
		needsTokens := v.Property == checker.TokenOrder ||
			v.Property == checker.Linearizability && c.with.Model.Guarantees.Fenced
		if missing != "" && needsTokens && v.Result != checker.Violated && !v.GaveUp {
			c.Verdicts[i] = checker.Verdict{Property: v.Property, Result: checker.Unknown, GaveUp: true, Why: missing}
		}
	}
}
