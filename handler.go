package picklock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Call is one way to call a [Job].
type Call struct {
	// Entry names the entry point, such as "pay". The default is "run".
	Entry string
	// Inputs are what the call works on, such as an order or two accounts. A call without any excludes all others.
	Inputs []string
}

// CallOf tells the function of a [Job] which of its Calls it is to make.
func CallOf(ctx context.Context) Call {
	words := declared.InvocationOf(ctx).Words
	if len(words) == 0 {
		return Call{Entry: defaultEntry}
	}
	return Call{words[0], slices.Clone(words[1:])}
}

const (
	defaultEntry = "run"
	// Each call is a rival at every step, so the cases grow with their number.
	mostCalls, mostInputs = 8, 4
)

// callWord is what a scenario can write without quotes.
var callWord = regexp.MustCompile(`^\w([\w.:@/-]{0,62}\w)?$`)

func (j Job) guarantees() (impl.Job, error) {
	job := impl.Job{
		Longest: j.Longest, Every: j.Every, Stops: j.Stops, FailsOpen: j.FailsOpen,
		Concurrent: j.Concurrent, Invariant: j.Invariant != nil, Fenced: j.Fenced,
	}
	switch {
	case j.Fenced && j.Invariant == nil:
		return job, errors.New("the job is declared as fenced and has no invariant: add one that a stale write breaks")
	case len(j.Calls) > mostCalls:
		return job, fmt.Errorf("the job declares %d calls: want at most %d", len(j.Calls), mostCalls)
	}
	var calls []string
	for i, c := range j.Calls {
		words := append([]string{cmp.Or(c.Entry, defaultEntry)}, c.Inputs...)
		text := strings.Join(words, " ")
		switch bad := slices.IndexFunc(words, func(word string) bool { return !callWord.MatchString(word) }); {
		case bad >= 0:
			return job, fmt.Errorf("call %d of the job has %q: want a name of up to 64 characters such as order-1", i+1,
				visible.Short(words[bad]))
		case len(c.Inputs) > mostInputs:
			return job, fmt.Errorf("call %d of the job has %d inputs: want at most %d", i+1, len(c.Inputs), mostInputs)
		case slices.ContainsFunc(calls, func(other string) bool { return strings.EqualFold(other, text) }):
			return job, fmt.Errorf("the job declares the call %q twice: remove one, since each also meets itself", text)
		}
		calls = append(calls, text)
	}
	job.Calls = strings.Join(calls, ",")
	return job, nil
}

// prepare is New, with a function that also serves the invariant.
func (j Job) prepare() func(*Machine) (func(context.Context) error, error) {
	if j.New == nil || j.Invariant == nil {
		return j.New
	}
	return func(m *Machine) (func(context.Context) error, error) {
		run, err := j.New(m)
		if run == nil || err != nil {
			return nil, err
		}
		return func(ctx context.Context) error {
			if declared.InvocationOf(ctx).Invariant {
				return j.Invariant(ctx, m)
			}
			return run(ctx)
		}, nil
	}
}
